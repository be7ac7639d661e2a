package races

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// race names the operations that race, and derives the ID from the code that a fix would change.
func (a *analysis) race(v verdict) *Race {
	f := a.failing.Failure
	r := &Race{Class: v.class, Test: a.failing.Test, Failure: *f, Evidence: v.evidence, First: a.suspect.round, Runs: 1, IsUnfinished: a.isCutShort}
	versions := a.result.AllKubernetes()
	r.Kubernetes = versions[len(versions)-1].Version // the failing test is the last of its run
	r.Waits = f.Deadlock.Clauses()
	switch d := decisiveDeadlock(f, a.schedule); {
	case a.schedule.HasClockFaults():
		explainClock(a, r)
	case d != nil && v.hasty == nil:
		explainDeadlock(a, r, d)
	case a.schedule.hasOnlyStalls() && len(a.stalls()) > 0 && v.hasty == nil:
		explainStalls(a, r)
	default:
		explainRequests(a, r, v)
	}
	return r
}

// explainRequests completes the race of a schedule with late or failed requests, or without any fault.
func explainRequests(a *analysis, r *Race, v verdict) {
	all := a.operations()
	faulted := cmp.Or(first(all, func(o *suite.Operation) bool { return suite.IsError(o.Fault) }),
		first(all, func(o *suite.Operation) bool { return hasFault(o) && !o.ByTest() }), first(all, hasFault))
	assertion := failedAssertion(r)
	failing, passing := a.storyIn(a.result), a.storyIn(a.run(a.plain(a.schedule)))
	surplus := surplusCreate(failing, passing)
	f := forIdentity(a.failing.Failure)
	var blamed blame
	switch {
	case v.hasty != nil && v.rival == nil && hasFault(v.hasty) && slices.Contains(all, v.hasty):
		r.Sides, blamed = a.sidesOf(v.hasty, overtaker(all, v.hasty, nil)), blameInTest(v.hasty.Stack)
	case v.hasty != nil:
		r.Sides, blamed = a.sidesOf(v.hasty, cmp.Or(v.rival, faulted)), blameInTest(v.hasty.Stack)
	case faulted == nil:
		r.Sides, blamed = append(a.sidesOf(leftBehind(all, a.failing)), assertion), blameInTest(f.Stack)
	case v.class == TestRace:
		r.Sides, blamed = append([]Contender{assertion}, a.sidesOf(faulted)...), blameInTest(f.Stack)
	case suite.IsError(faulted.Fault):
		r.Sides, blamed = append(a.sidesOf(faulted), assertion), blameFor(faulted)
	default:
		odd := []*suite.Operation{surplus}
		if surplus == nil {
			odd = oddWrites(failing, passing)
		}
		rival := overtaker(all, faulted, odd)
		r.Sides, blamed = a.sidesOf(rival, faulted), blameFor(faulted)
		if rival != nil && needsOtherBlame(blamed, faulted, v.class) {
			blamed = blameFor(rival)
		}
	}
	if len(r.Sides) < 2 && faulted != nil {
		r.Sides = append(r.Sides, assertion)
	}
	if len(blamed.lines) == 0 {
		blamed.lines = []wire.StackLine{f.Place}
	}
	r.Cause = cmp.Or(blamed.lines[0], r.Failure.Place)
	blamed.isController = v.class == ControllerBug
	// Several triggers may lead to one wrong write, and not each of them decides the class.
	if omitted := omittedWrite(failing, passing); surplus != nil && v.class != TestRace {
		blamed = blame{lines: suite.LineAndCaller(surplus.Stack), isController: true, detail: "duplicate"}
		r.Evidence = append(r.Evidence, "once too often, "+sideOf(all, surplus).String())
	} else if omitted != nil && v.class == Undecided && !v.endsRight {
		blamed = blame{lines: suite.LineAndCaller(omitted.Stack), isController: true}
		r.Evidence = append(r.Evidence, "only in a passing run, "+sideOf(all, omitted).String())
	}
	r.ID = a.search.Suite.identify(r, blamed)
}

// overlaps reports whether two operations may concern the same object.
func overlaps(a, b engine.Ref) bool {
	agree := func(x, y string) bool { return x == y || x == "" || y == "" }
	return a.Kind == b.Kind && agree(a.Namespace, b.Namespace) && agree(a.Name, b.Name)
}

// needsOtherBlame reports whether the blame for a faulted operation has no line, or puts a controller's bug in the test.
func needsOtherBlame(blamed blame, faulted *suite.Operation, class RaceClass) bool {
	if len(blamed.lines) == 0 {
		return true
	}
	return faulted.ByTest() && class == ControllerBug
}

// rivalOf returns the controller's write with which an operation of the test races, or nil. hasty may be nil.
func rivalOf(hasty *suite.Operation, failing, passing *suite.TestRun) *suite.Operation {
	if hasty == nil {
		return nil
	}
	concerns := func(o *suite.Operation) bool { return isControllerWrite(o) && overlaps(o.Object, hasty.Object) }
	isOver := func(o *suite.Operation) bool { return o.At > 0 && o.At <= hasty.At }
	earlier := filter(failing.Operations, func(o *suite.Operation) bool { return concerns(o) && len(o.Changes) > 0 && isOver(o) })
	isTestLate := slices.ContainsFunc(failing.Operations, func(o *suite.Operation) bool { return hasFault(o) && o.ByTest() })
	isOvertaken := hasty.Status == http.StatusConflict || isTestLate
	if len(earlier) > 0 && isOvertaken {
		return earlier[len(earlier)-1]
	}
	hidesState := func(o *suite.Operation) bool {
		return o.IsEvent() && hasFault(o) && hasty.Point.Verb == suite.VerbRead && o.Object.Kind == hasty.Object.Kind
	}
	affectsHasty := func(o *suite.Operation) bool { return concerns(o) || hidesState(o) }
	if pending := first(failing.Operations, func(o *suite.Operation) bool { return !isOver(o) && affectsHasty(o) }); pending != nil {
		return pending
	}
	// The failing run has ended before the write was even sent.
	if usual := filter(passing.Operations, func(o *suite.Operation) bool { return concerns(o) && len(o.Changes) > 0 }); len(usual) > len(earlier) && !hasty.IsWrite() {
		return usual[len(earlier)]
	}
	return nil
}

// overtaker returns the operation that makes the difference while another one is late, or nil. If controllers have read
// the object meanwhile, that is the read whose code is nearest to one of the odd writes.
func overtaker(all []*suite.Operation, late *suite.Operation, odd []*suite.Operation) *suite.Operation {
	later, end := all[slices.Index(all, late)+1:], max(late.At, late.Raised+late.Fault.Lasts())
	meanwhile := filter(later, func(o *suite.Operation) bool { return o.Raised < end })
	objects := []engine.Ref{late.Object}
	if next := first(later, isTestWrite); late.ByTest() && next != nil {
		objects = append(objects, next.Object)
	}
	for _, o := range meanwhile { // the later events of a watch wait behind a late one
		if late.IsEvent() && o.IsEvent() && o.Point.Kind == late.Point.Kind {
			objects = append(objects, o.Object)
		}
	}
	stale := filter(meanwhile, func(o *suite.Operation) bool {
		return !o.ByTest() && !o.IsWrite() && len(o.Stack) > 0 && slices.ContainsFunc(objects, func(r engine.Ref) bool { return overlaps(o.Object, r) })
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
	return cmp.Or(best, last(stale, func(o *suite.Operation) bool { return o.Reconciles }),
		first(meanwhile, func(o *suite.Operation) bool { return changesState(o) && !o.ByTest() }), first(meanwhile, changesState))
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
	touched := last(failing.Operations, byTest)
	return last(all, func(o *suite.Operation) bool {
		return touched != nil && changesState(o) && o.At <= failing.Start && overlaps(o.Object, touched.Object)
	})
}
