package search

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// withQueue is swallowingController with one work queue, whose state at the failure depends on the time of that failure.
// The controller repairs the state if a resync of the scope reaches its key.
func withQueue(scope wire.ResyncScope, stateAt func(end time.Duration) wire.QueueState) func(*play) {
	return func(p *play) {
		write, reply := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
		isResynced := p.plan.ResyncAt > reply && (p.plan.ResyncScope == scope || p.plan.ResyncScope == wire.ResyncAllQueues)
		isReconciledAgain := scope == wire.ResyncWaitingKeys && p.plan.ResyncAt > reply
		if write.Status != http.StatusOK && (isResynced || isReconciledAgain) {
			write, _ = p.ensure("Service", p.plan.ResyncAt)
		}
		p.expect(write, 5*time.Second)
		if p.Failure != nil {
			write.Worker = "orders web"
			q := stateAt(p.End)
			q.Name = "orders"
			q.LastUsed = reply
			q.OfControllerRuntime = scope != wire.ResyncAllQueues
			p.Failure.Queues = []wire.QueueState{q}
			p.Failure.ResyncedKeys = 1
		}
	}
}

func always(q wire.QueueState) func(time.Duration) wire.QueueState {
	return func(time.Duration) wire.QueueState { return q }
}

func pending(k wire.PendingKey) wire.QueueState {
	k.Key = "web"
	return wire.QueueState{Pending: []wire.PendingKey{k}}
}

func TestOnlyAControllerAtRestIsBlamed(t *testing.T) {
	mock := wire.StackLine{File: "mock_test.go", Line: 7}
	inAnHour := always(pending(wire.PendingKey{State: wire.KeyWaiting, Due: time.Hour}))
	backsOff := pending(wire.PendingKey{State: wire.KeyWaiting, Due: time.Hour, IsRetry: true, Reconciled: []time.Duration{1, 2, 3}})
	stopped := pending(wire.PendingKey{State: wire.KeyWaiting, Due: time.Hour, IsRetry: true})
	stopped.IsStopped = true
	retriesForEver := func(end time.Duration) wire.QueueState {
		last := []time.Duration{end - 3*time.Second, end - 2*time.Second, end - time.Second}
		return pending(wire.PendingKey{State: wire.KeyWaiting, Due: end + time.Second, IsRetry: true, Reconciled: last})
	}
	pollsFor := func(key string) func(time.Duration) wire.QueueState {
		return func(end time.Duration) wire.QueueState {
			q := retriesForEver(end)
			q.Pending[0].Key = key
			q.Pending[0].IsRetry = false
			return q
		}
	}
	const usual = wire.ResyncControllerRuntime
	released := newModel(t, modelSpec{"spec", swallowingController}).onlyRace()
	for name, c := range map[string]struct {
		spec     func(*play)
		class    races.RaceClass
		evidence string
	}{
		"no pending key":                {withQueue(usual, always(wire.QueueState{})), races.ControllerBug, "nothing makes the controller look again"},
		"a queue of client-go":          {withQueue(wire.ResyncAllQueues, always(wire.QueueState{})), races.ControllerBug, "nothing makes the controller look again"},
		"a requeue of other work":       {withQueue(usual, inAnHour), races.ControllerBug, "still wrong"},
		"a long back-off of other work": {withQueue(usual, always(backsOff)), races.ControllerBug, "still wrong"},
		"a key that repeats itself":     {withQueue(usual, retriesForEver), races.ControllerBug, "still wrong"},
		"a poll for another test":       {withQueue(usual, pollsFor("other")), races.ControllerBug, "still wrong"},
		"a poll for the test's object":  {withQueue(usual, pollsFor("web")), races.Undecided, "keeps polling"},
		"a requeue that would repair":   {withQueue(wire.ResyncWaitingKeys, inAnHour), races.Undecided, "is due to requeue web"},
		"a reconcile that still runs":   {withQueue(usual, always(pending(wire.PendingKey{State: wire.KeyRunning}))), races.Undecided, "still reconciling web"},
		"a retry that is not yet due":   {withQueue(usual, always(pending(wire.PendingKey{State: wire.KeyWaiting, Due: time.Hour, IsRetry: true}))), races.Undecided, "is due to retry web"},
		"a controller that has stopped": {withQueue(usual, always(stopped)), races.Undecided, "stops before"},
		"a worker that a mock has ended": {
			withQueue(usual, always(wire.QueueState{EndedWorkers: []wire.EndedWorker{{Key: "web", Message: "unexpected\ncall", Place: mock}}})),
			races.Undecided, "`unexpected call` at mock_test.go:7",
		},
	} {
		m := newModel(t, modelSpec{"spec", c.spec})
		race := m.onlyRace()
		racestest.ExpectEqual(t, name+": the class", race.Class, c.class)
		racestest.ExpectEqual(t, name+": the ID", race.ID, released.ID)
		if evidence := strings.Join(race.Evidence, "; "); !strings.Contains(evidence, c.evidence) {
			t.Errorf("%s: want the evidence %q, got %q", name, c.evidence, evidence)
		}
		racestest.ExpectEqual(t, name+": the replay", m.replay(race, m.run).Outcome, similar.Fails)
		racestest.ExpectEqual(t, name+": the replay of the released finding", m.replay(released, m.run).Outcome, similar.Fails)
	}
}

func TestAWaitThatWasCutShortDoesNotCount(t *testing.T) {
	m := newModel(t, modelSpec{"spec", brokenSpec})
	run := func(pause, end time.Duration, readsAt ...time.Duration) *suite.TestRun {
		p := &play{model: m, plan: &suite.FaultPlan{}, counts: map[engine.Point]int{}, TestRun: &suite.TestRun{}}
		p.order()
		p.Operations[0].Fault.Effect = fault.LateReply(pause)
		for _, at := range readsAt {
			p.request(wire.ActorTest, "get", "Order", "expectCalls", at)
		}
		p.End = end
		p.fail("expectCalls")
		return p.TestRun
	}
	const second = time.Second
	failing := run(0, 2*second, second)
	racestest.ExpectEqual(t, "a test that reads after the pause", runquery.WaitsInFull(run(analysis.Patience, 32*second, 31*second), failing), true)
	racestest.ExpectEqual(t, "a deadline that ends the pause", runquery.WaitsInFull(run(analysis.Patience, 20*second), failing), false)
	racestest.ExpectEqual(t, "a test that gives up the request and polls", runquery.WaitsInFull(run(analysis.Patience, 40*second, 21*second), failing), false)
	racestest.ExpectEqual(t, "a deadline that prevents the reads", runquery.WaitsInFull(run(analysis.Patience, 35*second), failing), false)
	racestest.ExpectEqual(t, "a run that was abandoned", runquery.WaitsInFull(&suite.TestRun{State: wire.Running}, failing), false)
}

// The test expects a Service before the Secret exists. After a failed write, both come together, and the end is the same.
func TestATransientStateIsNoBugOfTheController(t *testing.T) {
	transient := func(p *play) {
		write, reply := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
		secret, _ := p.ensure("Secret", reply+5*time.Second)
		if write.Status != http.StatusOK {
			p.ensure("Service", secret.At)
		}
		if p.End > secret.At {
			write = &suite.Operation{Object: write.Object}
		}
		p.expect(write, 3*time.Second)
	}
	r := newModel(t, modelSpec{"spec", transient}).search(Options{Budget: ampleBudget})
	if len(r.Races) > 0 || len(r.Excused) != 1 {
		t.Errorf("want only an excused failure, got %+v", r)
	}
}

// The test polls several assertions. After a failed write it stops at line 10 for good. Without a fault, one more reconcile fails it too.
func TestOnlyTheFailedAssertionOfAPollCanBeTransient(t *testing.T) {
	stoppingAt := func(lineAfterResync int) func(*play) {
		return func(p *play) {
			write, _ := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
			line := 10
			if write.Status == http.StatusOK && p.plan.ResyncAt > 0 {
				write = &suite.Operation{Object: write.Object}
				line = lineAfterResync
			}
			p.expect(write, 5*time.Second)
			if p.Failure != nil {
				p.Failure.Message = fmt.Sprintf("Timed out after 5s.\nThe function passed to Eventually failed at /src/model.go:%d with:\nExpected", line)
				p.Failure.Queues = []wire.QueueState{{Name: "orders", OfControllerRuntime: true}}
				p.Failure.ResyncedKeys = 1
			}
		}
	}
	for line, want := range map[int]races.RaceClass{9: races.Undecided, 10: races.Undecided, 11: races.ControllerBug} {
		race := newModel(t, modelSpec{"spec", stoppingAt(line)}).onlyRace()
		racestest.ExpectEqual(t, fmt.Sprint("the class if a reconcile fails line ", line), race.Class, want)
	}
}

func TestAPanicAfterAFaultGetsItsCauseAndStaysAdvice(t *testing.T) {
	line := wire.StackLine{File: "model.go", Line: 2}
	panics := func(p *play) {
		soundSpec(p)
		if slices.ContainsFunc(p.Faults, suite.IsError) {
			p.earlier.Panics = []suite.RecoveredPanic{{Value: "nil map", Place: line.String(), Stack: []wire.StackLine{line}, At: p.End}}
		}
	}
	r := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"spec", panics}).search(Options{Budget: ampleBudget})
	if len(r.Advice) != 1 || len(r.Races) > 0 {
		t.Fatalf("want only advice, got %+v", r)
	}
	race := r.Advice[0].Race
	racestest.ExpectEqual(t, "is unfinished", race.IsUnfinished, false)
	racestest.ExpectEqual(t, "the cause", race.Cause, line)
	racestest.ExpectEqual(t, "the tests", race.Schedule.Plan().Tests, []string{"spec"})
	racestest.ExpectEqual(t, "the last side", race.Sides[1].String(), "a controller recovers from the panic `nil map` at model.go:2")
}

// givingUp is a controller that creates an object of some kind, and gives up the Service for good after one failed write.
// podsHelp says that a running pod would make it try again. q is its queue at the failure, given the time of that failure.
func givingUp(kind string, podsHelp bool, q func(end time.Duration) wire.QueueState) func(*play) {
	return func(p *play) {
		_, reply := p.ensure(kind, p.order())
		write, reply := p.request(wire.ActorController, "create", "Service", "tryService", reply)
		if write.Status != http.StatusOK && p.hasPods && podsHelp {
			write, _ = p.ensure("Service", reply+time.Second)
		}
		p.expect(write, 5*time.Second)
		if p.Failure != nil {
			write.Worker = "orders web"
			state := q(p.End)
			state.Name = "orders"
			state.OfControllerRuntime = true
			p.Failure.Queues = []wire.QueueState{state}
			p.Failure.ResyncedKeys = 1
		}
	}
}

func TestAStateThatNoReconcileRepairsNeedsMoreEvidence(t *testing.T) {
	idle := always(wire.QueueState{})
	retries := func(end time.Duration) wire.QueueState {
		last := []time.Duration{end - 3*time.Second, end - 2*time.Second, end - time.Second}
		return pending(wire.PendingKey{State: wire.KeyWaiting, Due: end + time.Second, IsRetry: true, Reconciled: last})
	}
	released := newModel(t, modelSpec{"spec", givingUp("Secret", false, idle)}).onlyRace()
	for name, c := range map[string]struct {
		spec     func(*play)
		class    races.RaceClass
		evidence string
	}{
		"no workload":           {givingUp("Secret", true, idle), races.ControllerBug, "does not repair it"},
		"pods that do not help": {givingUp("Deployment", false, idle), races.ControllerBug, "does not repair it"},
		"pods that help":        {givingUp("Deployment", true, idle), races.Undecided, "passes in a cluster that starts pods"},
		"a wait through errors": {givingUp("Secret", false, retries), races.Undecided, "may be waiting for something"},
	} {
		m := newModel(t, modelSpec{"spec", c.spec})
		race := m.onlyRace()
		racestest.ExpectEqual(t, name+": the class", race.Class, c.class)
		racestest.ExpectEqual(t, name+": the ID", race.ID, released.ID)
		if evidence := strings.Join(race.Evidence, "; "); !strings.Contains(evidence, c.evidence) {
			t.Errorf("%s: want the evidence %q, got %q", name, c.evidence, evidence)
		}
		racestest.ExpectEqual(t, name+": the replay", m.replay(race, m.run).Outcome, similar.Fails)
	}
}
