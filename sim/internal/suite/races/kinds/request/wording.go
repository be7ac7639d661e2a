package request

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// explainRequests completes the race of a schedule with late or failed requests, or without any fault.
func explainRequests(a *analysis.FailureAnalysis, r *races.Race, v analysis.ControlVerdict) {
	all := a.Operations()
	faulted := cmp.Or(runquery.First(all, func(o *suite.Operation) bool { return suite.IsError(o.Fault) }),
		runquery.First(all, func(o *suite.Operation) bool { return runquery.HasFault(o) && !o.ByTest() }), runquery.First(all, runquery.HasFault))
	assertion := races.FailedAssertion(r)
	failing, passing := a.ScenarioIn(a.Result), a.ScenarioIn(a.Reference())
	surplus := runquery.SurplusCreate(failing, passing)
	f := races.ForIdentity(a.Failing.Failure)
	var blamed races.BlamedCode
	switch {
	case isOvertakenWhileLate(v, all):
		r.Sides, blamed = a.SidesOf(v.TestOperation, overtaker(all, v.TestOperation, nil)), races.BlameInTest(v.TestOperation.Stack)
	case v.TestOperation != nil:
		r.Sides, blamed = a.SidesOf(v.TestOperation, cmp.Or(v.RacingWrite, faulted)), races.BlameInTest(v.TestOperation.Stack)
	case faulted == nil:
		r.Sides, blamed = append(a.SidesOf(leftBehind(all, a.Failing)), assertion), races.BlameInTest(f.Stack)
	case v.Class == races.TestRace:
		r.Sides, blamed = append([]races.RaceSide{assertion}, a.SidesOf(faulted)...), races.BlameInTest(f.Stack)
	case suite.IsError(faulted.Fault):
		r.Sides, blamed = append(a.SidesOf(faulted), assertion), races.BlameFor(faulted)
	default:
		odd := []*suite.Operation{surplus}
		if surplus == nil {
			odd = runquery.OddWrites(failing, passing)
		}
		rival := overtaker(all, faulted, odd)
		r.Sides, blamed = a.SidesOf(rival, faulted), races.BlameFor(faulted)
		if rival != nil && needsOtherBlame(blamed, faulted, v.Class) {
			blamed = races.BlameFor(rival)
		}
	}
	if len(r.Sides) < 2 && faulted != nil {
		r.Sides = append(r.Sides, assertion)
	}
	if len(blamed.Lines) == 0 {
		blamed.Lines = []wire.StackLine{f.Place}
	}
	r.Cause = cmp.Or(blamed.Lines[0], r.Failure.Place)
	blamed.IsController = v.Class == races.ControllerBug
	// Several triggers may lead to one wrong write, and not each of them decides the class.
	if omitted := runquery.OmittedWrite(failing, passing); surplus != nil && v.Class != races.TestRace {
		blamed = races.BlameForDuplicate(surplus)
	} else if omitted != nil && v.Class == races.Undecided && !v.EndsRight {
		blamed = races.BlamedCode{Lines: suite.LineAndCaller(omitted.Stack), IsController: true}
		r.Evidence = append(r.Evidence, "only in a passing run, "+runquery.SideOf(all, omitted).String())
	}
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, blamed)
}

// isOvertakenWhileLate reports whether the test's racing operation is itself late, and the control runs have named no rival.
func isOvertakenWhileLate(v analysis.ControlVerdict, run []*suite.Operation) bool {
	return v.TestOperation != nil && v.RacingWrite == nil && runquery.HasFault(v.TestOperation) && slices.Contains(run, v.TestOperation)
}

// needsOtherBlame reports whether the blame for a faulted operation has no line, or puts a controller's bug in the test.
func needsOtherBlame(blamed races.BlamedCode, faulted *suite.Operation, class races.RaceClass) bool {
	if len(blamed.Lines) == 0 {
		return true
	}
	return faulted.ByTest() && class == races.ControllerBug
}

// overtaker returns the operation that makes the difference while another one is late, or nil. If controllers have read
// the object meanwhile, that is the read whose code is nearest to one of the odd writes.
func overtaker(all []*suite.Operation, late *suite.Operation, odd []*suite.Operation) *suite.Operation {
	later, end := all[slices.Index(all, late)+1:], max(late.At, late.Raised+late.Fault.Lasts())
	meanwhile := runquery.Filter(later, func(o *suite.Operation) bool { return o.Raised < end })
	objects := []engine.Ref{late.Object}
	if next := runquery.First(later, runquery.IsTestWrite); late.ByTest() && next != nil {
		objects = append(objects, next.Object)
	}
	for _, o := range meanwhile { // the later events of a watch wait behind a late one
		if late.IsEvent() && o.IsEvent() && o.Point.Kind == late.Point.Kind {
			objects = append(objects, o.Object)
		}
	}
	stale := runquery.Filter(meanwhile, func(o *suite.Operation) bool {
		return !o.ByTest() && !o.IsWrite() && len(o.Stack) > 0 && slices.ContainsFunc(objects, func(r engine.Ref) bool { return runquery.MayBeSameObject(o.Object, r) })
	})
	mayPrecede := func(read, w *suite.Operation) bool { return read.At <= w.Raised || !slices.Contains(all, w) }
	var best *suite.Operation
	nearest := 0
	for _, w := range odd {
		for _, read := range slices.Backward(stale) {
			if shared := sharedCalls(read.Stack, w.Stack); shared > nearest && mayPrecede(read, w) {
				best, nearest = read, shared
			}
		}
	}
	return cmp.Or(best, runquery.Last(stale, func(o *suite.Operation) bool { return o.Reconciles }),
		runquery.First(meanwhile, func(o *suite.Operation) bool { return runquery.ChangesState(o) && !o.ByTest() }), runquery.First(meanwhile, runquery.ChangesState))
}

// sharedCalls counts the outermost functions that two stacks have in common.
func sharedCalls(a, b []wire.StackLine) (n int) {
	for n < min(len(a), len(b)) && a[len(a)-1-n].Function == b[len(b)-1-n].Function && a[len(a)-1-n].File == b[len(b)-1-n].File {
		n++
	}
	return n
}

// leftBehind returns an earlier test's last write to what a failing test has touched last, or nil.
func leftBehind(all []*suite.Operation, failing *suite.TestRun) *suite.Operation {
	touched := runquery.Last(failing.Operations, runquery.ByTest)
	return runquery.Last(all, func(o *suite.Operation) bool {
		return touched != nil && runquery.ChangesState(o) && o.At <= failing.Start && runquery.MayBeSameObject(o.Object, touched.Object)
	})
}

func describeFault(o *suite.Operation) string {
	what := fmt.Sprintf("the request of %s to %s %s", runquery.SenderOf(o), o.Point.Verb, runquery.ObjectOf(o))
	if o.IsEvent() {
		what = fmt.Sprintf("the watch event that %s is %s", runquery.ObjectOf(o), strings.ToLower(o.Point.Detail))
	}
	if effect, ok := o.Fault.Effect.(fault.Effect); ok {
		return what + " " + effect.Text()
	}
	return fmt.Sprintf("%s is %v late", what, o.Fault.Delay)
}
