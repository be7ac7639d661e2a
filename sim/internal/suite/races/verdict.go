package races

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A verdict is what the control runs say about a shrunk failure.
type verdict struct {
	class    RaceClass
	evidence []string
	// hasty is the test's operation that races, if the runs have singled one out. rival is the write that it races with.
	hasty, rival *suite.Operation
	// endsRight reports that the cluster ends as in a passing run, if need be with the garbage collector.
	endsRight bool
	// excuse, if set, says why the failure is no finding.
	excuse string
}

// clearsController reports that the runs have shown the controller to be right, which is more than not having shown it to be wrong.
func (v verdict) clearsController() bool { return v.class == TestRace || v.endsRight }

// patience is how long a test waits in a control run before a state counts as staying wrong.
const patience = 30 * time.Second

const needsOnlyChance = "it needs no delay, and passes with the usual seed and order of goroutines"

const rejectsOwnWrite = "the API server rejects the test's own write, which the test does not repeat with a current object"

const garbageCollector = "garbage-collector"

// judge says whose race a failure is. A failed request is our doing, so it counts only if the cluster stays wrong.
func (a *analysis) judge() verdict {
	if a.schedule.HasClockFaults() {
		return judgeClock(a)
	}
	deadlock, isDeadlock := judgeDeadlock(a)
	if isDeadlock {
		return deadlock
	}
	if a.schedule.hasOnlyStalls() {
		return judgeStalls(a)
	}
	v := a.control()
	if missing := a.result.Missing.Among(capability.CacheReads, capability.QueueTracing); missing != nil {
		v.evidence = append(v.evidence, "the named operations may be the wrong ones: "+missing.Problem())
	}
	needsCollector := false
	if v.class == ControllerBug {
		needsCollector = passesWithGarbageCollector(a)
	}
	if needsCollector {
		const lack = "it passes with the garbage collector that a real cluster has and envtest lacks"
		if a.schedule.hasErrors() {
			return verdict{excuse: lack, endsRight: true}
		}
		return verdict{class: Undecided, evidence: []string{lack}}
	}
	if v.class != ControllerBug && a.schedule.hasErrors() {
		v.excuse = "it needs an injected error, and no run shows that the cluster stays wrong"
	}
	return v
}

// verdictSoFar judges a failure whose analysis was cut short. A conflict on the test's own write needs no control run.
func verdictSoFar(a *analysis) verdict {
	passing := a.testIn(a.run(a.plain(a.schedule))) // empty, unless the run was made in time
	w := unexpectedRejection(a.failing, passing)
	if w == nil || w.Status != http.StatusConflict || a.schedule.hasErrors() {
		return verdict{class: Undecided}
	}
	return a.blameTest(w, passing, rejectsOwnWrite)
}

// unexpectedRejection is like rejectedWrite, but returns nil if a passing run gets the same answer.
func unexpectedRejection(failing, passing *suite.TestRun) *suite.Operation {
	w := rejectedWrite(failing)
	hasSameAnswer := func(o *suite.Operation) bool { return o.Point == w.Point && o.Status == w.Status }
	if w == nil || slices.ContainsFunc(passing.Operations, hasSameAnswer) {
		return nil
	}
	return w
}

// control makes the control runs, and stops at the first that decides.
func (a *analysis) control() verdict {
	plain := a.plain(a.schedule)
	passing := a.testIn(a.run(plain))
	if a.suspect.isUnprovoked && runsAlone(a) {
		return a.controlUnprovoked()
	}
	disturbed, isDisturbed := a.controlParallel()
	if isDisturbed {
		return disturbed
	}
	if a.failsAgain(passing) && a.suspect.isNarrowed {
		return verdict{excuse: "it builds on a test that the search has left out, because that test has nothing to vary"}
	}
	if a.failsAgain(passing) {
		return verdict{class: TestRace, evidence: []string{"it needs no delay, and passes in another order of the tests"}}
	}
	if len(a.operations()) == 0 && a.getsFurther(passing) {
		return verdict{class: Undecided, evidence: []string{needsOnlyChance}}
	}
	if w := unexpectedRejection(a.failing, passing); w != nil {
		return a.blameTest(w, passing, rejectsOwnWrite)
	}
	short := rounded(min(a.schedule.totalDelay()+usualDelay, patience/3))
	var pause time.Duration
	for _, longer := range []time.Duration{short, patience} {
		patient := a.testIn(a.run(a.paused(a.schedule, longer)))
		if a.getsFurther(patient) {
			v := a.blameTest(failedRead(a.failing), patient, curedBy(longer))
			if waited := rounded(a.failing.End - quietSince(a.failing)); longer == patience && waited > time.Second {
				v.class, v.endsRight = Undecided, true
				v.evidence = append(v.evidence, fmt.Sprintf("the test has already waited %v after the fault, so the controller may be too slow to recover", waited))
			} else if polled := exhaustedWait(a.failing, passing.Waits.ShortestLimit); polled > 0 {
				v.evidence = append(v.evidence, fmt.Sprintf("it already polls there for %v, so that limit may be too short", rounded(polled)))
			}
			return v
		}
		if a.failsAgain(patient) {
			pause = longer
			if patient.End-quietSince(patient) > patience/3 { // the assertion is patient by itself
				break
			}
		}
	}
	if pause > 0 {
		later := a.testIn(a.run(a.paused(plain, short)))
		if a.failsAgain(later) {
			return a.blameTest(failedRead(a.failing), passing, "the test expects a transient state: without any fault, it fails if it looks later")
		}
	}
	if w := racesOutsideCluster(a); w != nil {
		return a.blameTest(w, passing, "the controller reacts to the test's write before the test has done its next step outside the cluster, such as setting up a fake")
	}
	for _, pause := range []time.Duration{pause, min(pause, short), 0} { // a long pause may exceed a timeout of the test
		if settled := a.run(a.paused(plain, pause)); a.getsFurther(a.testIn(settled)) {
			return a.controlLasting(a.paused(a.schedule, pause), a.storyIn(settled), short)
		}
	}
	return verdict{class: Undecided, evidence: []string{"no control run passes"}}
}

// controlLasting judges a failure that waiting does not cure. patient is the schedule with the wait, and passing is a run
// with the same wait and no fault.
func (a *analysis) controlLasting(patient Schedule, passing *suite.TestRun, short time.Duration) verdict {
	stuck := a.storyIn(a.run(patient))
	quiet := quietSince(stuck)
	wrong := stateDifference(stuck, passing)
	stays := []string{fmt.Sprintf("the state is still wrong %v after the fault", rounded(stuck.End-quiet))}
	if wrong != "" {
		stays[0] += ": " + wrong
	}
	if stuck.End-quiet < usualDelay {
		return verdict{class: Undecided, evidence: []string{"no control run could make the test wait before it fails"}}
	}
	slowsOnlyTest := len(a.schedule.Faults()) > 0 && !slices.ContainsFunc(a.schedule.Faults(), func(f engine.Fault) bool { return f.Process() != wire.ActorTest })
	if slowsOnlyTest && !delaysAWrite(a.failing) {
		return a.blameTest(last(a.operations(), hasFault), passing, "only the test is late, and it writes nothing afterwards: it relies on being faster than the controller")
	}
	resynced := a.resynced(patient, (quiet+stuck.End)/2)
	if a.getsFurther(resynced) {
		return verdict{class: ControllerBug, evidence: append(stays, "the test passes if every key is enqueued again, so nothing makes the controller look again: neither a watch nor a returned error")}
	}
	stays = append(stays, describeResync(a, resynced))
	other, hasty := otherWrite(stuck, passing), overtakingWrite(stuck, passing)
	switch {
	case slowsOnlyTest && other != nil:
		return a.blameTest(other, passing, "the test writes something else if the controller is ahead of it")
	case slowsOnlyTest && wrong == "":
		return a.blameTest(last(a.operations(), hasFault), passing, "the cluster ends as in a passing run, and only the test is late: it relies on being faster than the controller")
	case slowsOnlyTest:
		return verdict{class: Undecided, evidence: append(stays, "only the test is late, so it may rely on being faster than the controller")}
	case wrong != "" && other == nil && hasty == nil:
		return verdict{class: ControllerBug, evidence: append(stays, "the test makes the same writes as in a passing run, in the same states")}
	}
	if other != nil {
		if v, ok := a.controlEarlyReads(patient, a.testIn(a.run(patient)), other, short); ok {
			return v
		}
	}
	inStep := a.inStep(patient, short)
	const curedByWaiting = "the test passes if it waits for the controllers after each of its writes"
	switch passes := a.getsFurther(inStep); {
	case passes && other != nil:
		return a.blameTest(other, passing, "the test reads an unfinished state, and then makes other writes than in a passing run", curedByWaiting)
	case passes && wrong == "":
		return a.blameTest(cmp.Or(hasty, failedRead(a.failing)), passing, "the cluster ends as in a passing run", curedByWaiting)
	case passes:
		return verdict{class: Undecided, hasty: hasty, rival: rivalOf(hasty, stuck, passing), evidence: append(stays, curedByWaiting+", but a user need not wait: if users may act as the test does, fix the controller")}
	case wrong == "":
		return verdict{class: Undecided, endsRight: true, evidence: []string{"the cluster ends as in a passing run, so the test objects to something else, such as a count of calls, an Event or a metric"}}
	case a.failsAgain(inStep):
		plainInStep := a.inStep(a.plain(a.schedule), short)
		if a.getsFurther(plainInStep) {
			return verdict{class: ControllerBug, evidence: append(stays, "the test fails too if it waits for the controllers after each of its writes")}
		}
	}
	return verdict{class: Undecided, evidence: stays}
}

// describeResync says what a run of resynced shows in which the test has not got further.
func describeResync(a *analysis, resynced *suite.TestRun) string {
	const unknown = "no control run shows whether another reconcile would repair it"
	missing := a.result.Missing.Among(capability.Resync)
	switch {
	case missing != nil:
		return unknown + ": " + missing.Problem()
	case resynced.Failure == nil || resynced.Failure.Place.File == "": // only a failure with a place reports the count
		return unknown
	case resynced.Failure.ResyncedKeys == 0:
		return unknown + ": no key was enqueued again, because no controller of controller-runtime had reconciled one"
	}
	return "enqueuing every key of controller-runtime's controllers again does not repair it"
}

// controlUnprovoked judges a test that fails alone and without any fault. That is a race only if waiting or another order cures it.
func (a *analysis) controlUnprovoked() verdict {
	if len(a.operations()) == 0 {
		return controlOrders(a)
	}
	if patient := a.testIn(a.run(a.paused(a.schedule, usualDelay))); a.getsFurther(patient) {
		return a.blameTest(failedRead(a.failing), patient, curedBy(usualDelay))
	}
	if v, ok := a.controlEarlyReads(a.schedule, a.failing, nil, usualDelay); ok {
		return v
	}
	order := curingOrder(a)
	if len(order.Loops) > 0 {
		return verdict{class: Undecided, evidence: []string{"it needs no delay, and passes with another order of maps"}}
	}
	return verdict{excuse: "it fails whatever the timing"}
}

func curedBy(wait time.Duration) string {
	return fmt.Sprintf("the state becomes right by itself: the test passes if it waits %v before it looks", wait)
}

// maxEarlyReads is how many of the reads before a wrong write are suspected.
const maxEarlyReads = 3

// controlEarlyReads looks for a read that has misled the test: if the test waits before that read, it writes something
// else and passes. failing is the run of s. The read precedes wrong, or else the last write of that run.
func (a *analysis) controlEarlyReads(s Schedule, failing *suite.TestRun, wrong *suite.Operation, wait time.Duration) (_ verdict, ok bool) {
	end := slices.Index(failing.Operations, wrong)
	if end < 0 {
		end = max(slices.Index(failing.Operations, last(failing.Operations, isTestWrite)), 0)
	}
	var reads []*suite.Operation
	for _, o := range slices.Backward(failing.Operations[:end]) {
		if isTestRequest(o) && !o.IsWrite() && len(reads) < maxEarlyReads && first(reads, func(r *suite.Operation) bool { return r.Origin == o.Origin }) == nil {
			reads = append(reads, o)
		}
	}
	for _, read := range reads {
		later := a.testIn(a.run(s.with(engine.Fault{Point: read.Point.String(), Delay: wait})))
		if a.getsFurther(later) && otherWrite(failing, later) != nil {
			return a.blameTest(read, later, fmt.Sprintf("the test acts on an unfinished state: if it reads %v later, it makes other writes and passes", wait)), true
		}
	}
	return verdict{}, false
}

func (a *analysis) blameTest(hasty *suite.Operation, passing *suite.TestRun, evidence ...string) verdict {
	return verdict{class: TestRace, evidence: evidence, hasty: hasty, rival: rivalOf(hasty, a.failing, passing)}
}
