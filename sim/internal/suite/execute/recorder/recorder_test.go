package recorder

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	fromTest       = wire.Origin{Actor: wire.ActorTest}
	fromReconciler = wire.Origin{Actor: wire.ActorController, Reconciles: true, Queue: "web", Stack: []wire.StackLine{{File: "/src/web.go", Line: 7}}}

	delayed = engine.Fault{Delay: time.Second}
	refused = engine.Fault{Effect: fault.Status(http.StatusInternalServerError)}
)

// A recording feeds a recorder as a test binary and an engine would.
type recording struct {
	*ClusterTap
	now       time.Duration
	steps     int
	described engine.RequestInfo
	origin    string
	version   uint64
}

func newRecording(p suite.FaultPlan) *recording {
	r := new(recording)
	r.ClusterTap = New(&p, suite.Module{Path: "example.com/web", Dir: "/src"}).NewTap(0, r)
	r.Attach(engine.New(engine.Config{}))
	return r
}

func (r *recording) Described() engine.RequestInfo { return r.described }
func (r *recording) Origin() string                { return r.origin }
func (r *recording) Version() uint64               { return r.version }
func (r *recording) SkipVersions(next uint64)      { r.version = next - 1 }

func (r *recording) report(kind wire.TestKind, name string, states ...wire.TestState) {
	for _, state := range states {
		r.Observe(wire.TestProgress{Test: wire.Test{Kind: kind, Name: name}, State: state}, r.now)
	}
}

// send raises and executes a request, and returns its fault.
func (r *recording) send(from wire.Origin, verb, kind, name string, status int) engine.Fault {
	r.steps++
	origin, _ := json.Marshal(from)
	r.described = engine.RequestInfo{Name: name}
	p := engine.Point{Process: from.Actor, Verb: verb, Kind: kind, Object: name, N: r.steps}
	f := r.Inject(p, &engine.Request{Header: map[string]string{wire.HeaderOrigin: string(origin)}})
	if status == http.StatusCreated {
		r.origin = string(origin)
		r.Committed(engine.Change{Type: engine.Added, Ref: engine.Ref{Kind: kind, Name: name}})
	}
	r.Executed(&engine.Step{Point: p, At: r.now, Outcome: fmt.Sprint(status)})
	return f
}

func (r *recording) test(name string) *suite.TestRun {
	return (&suite.SuiteResult{Tests: r.tests}).Test(name)
}

func (r *recording) points(name string) (all []string) {
	for _, o := range r.test(name).Operations {
		all = append(all, o.Point.String())
	}
	return all
}

func always(f engine.Fault) suite.Rule { return func(*suite.Operation) engine.Fault { return f } }

func expectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func TestPointsIgnoreNamesAndEarlierTests(t *testing.T) {
	r := newRecording(suite.FaultPlan{})
	r.report(wire.Spec, "earlier", wire.Running)
	r.send(fromTest, "create", "Pod", "old", 201)
	r.send(fromReconciler, "update", "Pod", "old", 200)
	r.report(wire.Spec, "earlier", wire.Passed)
	r.report(wire.Spec, "later", wire.Running)
	r.send(fromTest, "create", "Pod", "web-x7k2p", 201)
	r.send(fromTest, "create", "Pod", "web-9qz4m", 201)
	r.send(fromReconciler, "update", "Pod", "old", 200)
	r.send(fromReconciler, "update", "Pod", "web-x7k2p", 200)
	r.send(fromTest, "get", "Pod", "old", 200)
	r.Inject(engine.Point{Process: wire.ActorTest, Verb: engine.VerbDeliver, Kind: "Pod", Object: "old", Detail: engine.Added}, nil)
	r.cluster++ // another cluster has no leftovers
	r.send(fromReconciler, "update", "Pod", "old", 200)
	expectEqual(t, "points", r.points("later"), []string{
		"test: create Pod #1", "test: create Pod #2", "controller: update Pod (left over) #1", "controller: update Pod #1", "test: get Pod #1",
		"test: deliver Pod (left over) ADDED #1", "controller: update Pod #2",
	})
	expectEqual(t, "points of a test that has passed", r.points("earlier"), nil)
}

func TestWhichRequestsTakeWhichFaults(t *testing.T) {
	for name, c := range map[string]struct {
		from          wire.Origin
		verb, kind    string
		isLate, fails bool
	}{
		"a reconciler's write":        {fromReconciler, "update", "Pod", true, true},
		"a reconciler's read":         {fromReconciler, "get", "Pod", true, false},
		"an Event":                    {fromReconciler, "create", "Event", true, false},
		"a write outside a queue":     {wire.Origin{Actor: wire.ActorController}, "update", "Pod", true, false},
		"the test's write":            {fromTest, "update", "Pod", true, false},
		"a test that empties a queue": {wire.Origin{Actor: wire.ActorTest, Reconciles: true}, "update", "Pod", true, false},
		"leader election":             {wire.Origin{Actor: wire.ActorController}, "update", "Lease", false, false},
		"discovery":                   {fromTest, "get", "", false, false},
		"envtest":                     {wire.Origin{Actor: wire.ActorTest, SetUp: true}, "create", "CustomResourceDefinition", false, false},
		"a fake":                      {wire.Origin{Actor: "garbage-collector"}, "delete", "Pod", false, false},
	} {
		for f, want := range map[engine.Fault]bool{delayed: c.isLate, {Effect: fault.LateReply(time.Second)}: c.isLate, refused: c.fails} {
			r := newRecording(suite.FaultPlan{Rules: map[string]suite.Rule{"spec": always(f)}})
			r.report(wire.Spec, "spec", wire.Running)
			expectEqual(t, fmt.Sprint(name, " takes ", f), r.send(c.from, c.verb, c.kind, "x", 200) != engine.Fault{}, want)
		}
	}
}

func TestSetUpAndCleanUpAfterAFailureTakeNoFaults(t *testing.T) {
	r := newRecording(suite.FaultPlan{Rules: map[string]suite.Rule{"TestAll": always(delayed), "BeforeSuite": always(delayed), "spec": always(delayed)}})
	expectDelay := func(when string, want time.Duration) {
		t.Helper()
		expectEqual(t, "delay "+when, r.send(fromTest, "get", "Pod", "x", 200).Delay, want)
	}
	expectDelay("in TestMain", 0)
	r.report(wire.GoTest, "TestAll", wire.Running)
	r.report(wire.SuiteNode, "BeforeSuite", wire.Running)
	expectDelay("in BeforeSuite", 0)
	r.report(wire.SuiteNode, "BeforeSuite", wire.Passed)
	expectDelay("between specs", 0)
	r.report(wire.Spec, "spec", wire.Running)
	expectDelay("in a spec", delayed.Delay)
	r.Fail("", &wire.FailedAssertion{}, r.now)
	expectDelay("after its failure", 0)
}

func TestRecordedFaultsRepeatTheChoicesOfARule(t *testing.T) {
	run := func(p suite.FaultPlan) (given []engine.Fault, recorded fault.Schedule) {
		r := newRecording(p)
		r.report(wire.Spec, "spec", wire.Running)
		for range 3 {
			r.Read("Pod x", `{"Actor":"controller"}`, "", r.now)
			given = append(given, r.send(fromReconciler, "update", "Pod", "x", 200))
		}
		return given, r.test("spec").Faults
	}
	chosen, recorded := run(suite.FaultPlan{Rules: map[string]suite.Rule{"spec": func(o *suite.Operation) engine.Fault { return []engine.Fault{delayed, {}, refused}[o.Point.N-1] }}})
	expectEqual(t, "schedule", recorded, fault.Schedule{{Point: "controller: update Pod #1", Delay: time.Second}, {Point: "controller: update Pod #3", Effect: refused.Effect}})
	repeated, _ := run(suite.FaultPlan{Faults: map[string]fault.Schedule{"spec": recorded}})
	expectEqual(t, "faults", repeated, chosen)
	mixed, _ := run(suite.FaultPlan{Faults: map[string]fault.Schedule{"spec": recorded}, Rules: map[string]suite.Rule{"spec": always(engine.Fault{Delay: time.Hour})}})
	expectEqual(t, "faults of a schedule and a rule", mixed, []engine.Fault{chosen[0], {Point: "controller: update Pod #2", Delay: time.Hour}, chosen[2]})
}

func TestParallelSubtestsKeepTheirOwnOperations(t *testing.T) {
	r := newRecording(suite.FaultPlan{KeepsPassed: true})
	r.report(wire.GoTest, "TestA", wire.Running)
	r.report(wire.GoTest, "TestA/one", wire.Running)
	r.send(fromTest, "get", "Pod", "x", 200)
	r.report(wire.GoTest, "TestA/one", wire.Paused)
	r.report(wire.GoTest, "TestA/two", wire.Running, wire.Paused)
	r.send(fromTest, "get", "Node", "x", 200)
	r.report(wire.GoTest, "TestA/one", wire.Running)
	r.send(fromTest, "get", "Pod", "x", 200)
	r.report(wire.GoTest, "TestA/one", wire.Passed)
	r.report(wire.GoTest, "TestA/two", wire.Running, wire.Failed)
	r.report(wire.GoTest, "TestA", wire.Failed)
	expectEqual(t, "points of the subtest", r.points("TestA/one"), []string{"test: get Pod #1", "test: get Pod #2"})
	expectEqual(t, "points of the parent", r.points("TestA"), []string{"test: get Node #1"})
	expectEqual(t, "parents", r.test("TestA/two").Parents, []string{"TestA"})
	expectEqual(t, "a test that fails without an assertion has a failure", r.test("TestA/two").Failure != nil, true)
	expectEqual(t, "failure of its parent", r.test("TestA").Failure, nil)
}

func TestTheFirstFailureCountsAndEndsTheRun(t *testing.T) {
	r := newRecording(suite.FaultPlan{Until: "last"})
	r.report(wire.Spec, "filtered", wire.Skipped)
	r.report(wire.Spec, "other", wire.Running, wire.Failed)
	r.report(wire.Spec, "last", wire.Running)
	expectEqual(t, "done before the failure", r.isDone, false)
	r.Fail("", &wire.FailedAssertion{Message: "first", Place: wire.StackLine{File: "/src/a_test.go"}, Stack: []wire.StackLine{{File: "example.com/web/b/b.go"}, {File: "/src2/c.go"}}}, time.Second)
	r.Fail("", &wire.FailedAssertion{Message: "second"}, time.Minute)
	expectEqual(t, "done", r.isDone, true)
	expectEqual(t, "failure", r.test("last").Failure, &wire.FailedAssertion{Message: "first", Place: wire.StackLine{File: "a_test.go"}, Stack: []wire.StackLine{{File: "b/b.go"}, {File: "/src2/c.go"}}})
	expectEqual(t, "end", r.test("last").End, time.Second)
	expectEqual(t, "a filtered spec is recorded", r.test("filtered") != nil, false)
}

func TestARunLastsUntilTheLastSpecWithOneText(t *testing.T) {
	r := newRecording(suite.FaultPlan{Until: "entry"})
	r.order = [][]string{{"entry"}, {"other"}, {"entry"}}
	for _, want := range []bool{false, true} {
		r.report(wire.Spec, "entry", wire.Running, wire.Passed)
		expectEqual(t, "done", r.isDone, want)
	}
}

func TestRetriesWithoutBackOff(t *testing.T) {
	for name, c := range map[string]struct {
		from       wire.Origin
		statuses   []int
		objects    int
		backsOff   bool
		isReported bool
	}{
		"a failed write":            {fromReconciler, []int{500}, 1, false, true},
		"two failed writes":         {fromReconciler, []int{500}, 2, false, true},
		"a missing namespace":       {fromReconciler, []int{404}, 1, false, true},
		"client-go's back-off":      {fromReconciler, []int{500}, 1, true, false},
		"one failure per object":    {fromReconciler, []int{500}, 200, false, false},
		"successes in between":      {fromReconciler, []int{500, 500, 200}, 1, false, false},
		"an object that exists":     {fromReconciler, []int{409}, 1, false, false},
		"a test that polls a write": {wire.Origin{Actor: wire.ActorTest, Stack: fromReconciler.Stack}, []int{500}, 1, false, false},
	} {
		r := newRecording(suite.FaultPlan{})
		r.report(wire.Spec, "spec", wire.Running)
		for i := range 200 {
			r.send(c.from, "create", "Pod", fmt.Sprint("pod-", i%c.objects), c.statuses[i%len(c.statuses)])
			if r.now += time.Millisecond; c.backsOff {
				r.now += 5 * time.Millisecond << min(i, 17)
			}
		}
		var want []wire.StackLine
		if c.isReported {
			want = []wire.StackLine{{File: "web.go", Line: 7}}
		}
		expectEqual(t, name, r.retries.places, want)
	}
}

func TestTheLastAttemptDecidesASpec(t *testing.T) {
	for name, c := range map[string]struct {
		plan       suite.FaultPlan
		last       wire.TestState
		fails      bool
		operations int
	}{
		"a round":                 {suite.FaultPlan{}, wire.Passed, false, 1},
		"a replay":                {suite.FaultPlan{Until: "spec"}, wire.Passed, true, 1},
		"a comparison":            {suite.FaultPlan{Until: "spec", AwaitsRetries: true}, wire.Passed, false, 2},
		"a comparison that fails": {suite.FaultPlan{Until: "spec", AwaitsRetries: true}, wire.Failed, true, 1},
	} {
		c.plan.KeepsPassed = true
		r := newRecording(c.plan)
		r.report(wire.Spec, "spec", wire.Running)
		r.send(fromTest, "get", "Pod", "web", 404)
		r.Fail("", &wire.FailedAssertion{}, r.now)
		r.send(fromTest, "get", "Pod", "web", 200)
		r.report(wire.Spec, "spec", c.last)
		expectEqual(t, name+": has a failure", r.test("spec").Failure != nil, c.fails)
		expectEqual(t, name+": has a failed attempt", r.test("spec").FailedAttempt != nil, !c.fails)
		expectEqual(t, name+": operations", len(r.points("spec")), c.operations)
	}
}
