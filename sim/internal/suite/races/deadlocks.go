package races

import (
	"cmp"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// decisiveDeadlock returns the deadlock that explains a failure under a schedule, or nil. After a fault of the API, a test may
// only be waiting for a state of the cluster, which the control runs judge.
func decisiveDeadlock(f *wire.FailedAssertion, s Schedule) *wire.Deadlock {
	if f == nil || f.Deadlock == nil || !holdsForAll(s.Faults(), suite.IsStall) {
		return nil
	}
	d := f.Deadlock
	// Tests block a callback on purpose, and release it later.
	if !d.IsHang && d.Shape == wire.BlockedHolder && slices.ContainsFunc(d.Waits, isBlockedByTest) {
		return nil
	}
	return d
}

func isBlockedByTest(w wire.GoroutineWait) bool {
	return w.Holder == nil && isInTestFile(w.GoroutinePlace)
}

func isInTestFile(p wire.GoroutinePlace) bool { return len(p.Stack) > 0 && !inCodeUnderTest(p.Stack) }

// keepsDeadlock reports whether a smaller schedule still has the suspect's deadlock. A stall alone may fail the same line.
func keepsDeadlock(a *analysis, s Schedule, t *suite.TestRun) bool {
	wanted := decisiveDeadlock(a.suspect.test.Failure, s)
	found := decisiveDeadlock(t.Failure, s)
	if wanted == nil {
		return true
	}
	return found != nil && found.Shape >= wanted.Shape
}

// judgeDeadlock says whose race a deadlock is. It returns false for a failure that other runs must judge.
func judgeDeadlock(a *analysis) (verdict, bool) {
	d := decisiveDeadlock(a.failing.Failure, a.schedule)
	if d == nil {
		return verdict{}, false
	}
	v := verdict{class: classOfDeadlock(d)}
	plain := a.testIn(a.run(a.plain(a.schedule)))
	holderMayGoOn := d.Shape == wire.BlockedHolder && !d.IsHang
	switch passes := a.getsFurther(plain); {
	case passes && a.schedule.hasStalls():
		v.evidence = []string{"the test passes without the stall"}
	case passes:
		v.evidence = []string{needsOnlyChance}
	case d.Shape == wire.NoLock || holderMayGoOn: // it may wait for something that the run lacks
		return verdict{}, false
	}
	return v, true
}

// classOfDeadlock goes by the files of the waits.
func classOfDeadlock(d *wire.Deadlock) RaceClass {
	if d.Shape == wire.NoLock {
		// The goroutine that should end the wait is unknown. It may have exited, and may have run any code.
		isAmongTests := holdsForAll(d.Waits, func(w wire.GoroutineWait) bool { return isInTestFile(w.GoroutinePlace) })
		if isAmongTests && len(d.Waits) > 1 {
			return TestRace
		}
		return Undecided
	}
	causes := causesOf(d)
	isUnderTest := func(p wire.GoroutinePlace) bool { return inCodeUnderTest(p.Stack) }
	switch {
	case holdsForAll(causes, isInTestFile):
		return TestRace
	case slices.ContainsFunc(causes, isUnderTest) && !slices.ContainsFunc(causes, isInTestFile):
		return ControllerBug
	}
	return Undecided
}

// causesOf returns the places that make up a deadlock, whoever else runs into it. The last one is the place to look at.
func causesOf(d *wire.Deadlock) (causes []wire.GoroutinePlace) {
	if d.Shape == wire.NoLock {
		sender := slices.IndexFunc(d.Waits, func(w wire.GoroutineWait) bool { return w.Kind == wire.WaitsToSend })
		return []wire.GoroutinePlace{d.Waits[max(sender, 0)].GoroutinePlace}
	}
	for _, w := range d.Waits {
		// Any writer completes the deadlock of a goroutine that takes a read lock twice.
		isAnyWriter := slices.ContainsFunc(d.Waits, func(other wire.GoroutineWait) bool {
			return other.IsCause && other.Holder != nil && other.Holder.IsPending && other.Holder.Goroutine == w.Goroutine
		})
		if w.IsCause && w.Holder != nil && !w.Holder.IsPending {
			causes = append(causes, w.Holder.GoroutinePlace)
		}
		isPartOfCycle := d.Shape == wire.LockCycle && !isAnyWriter
		waitMatters := w.Holder == nil || isPartOfCycle
		if w.IsCause && waitMatters {
			causes = append(causes, w.GoroutinePlace)
		}
	}
	if d.Shape == wire.LockCycle { // a cycle can be entered anywhere
		slices.SortFunc(causes, func(a, b wire.GoroutinePlace) int {
			x, y := a.Line(), b.Line()
			return cmp.Or(cmp.Compare(path.Base(x.File), path.Base(y.File)), x.Line-y.Line, cmp.Compare(x.File, y.File))
		})
	}
	return causes
}

// blameForDeadlock has neither the test nor the class, so all ways to one deadlock are one finding.
func blameForDeadlock(d *wire.Deadlock) blame {
	b := blame{detail: "deadlock"}
	for _, p := range slices.Backward(causesOf(d)) {
		b.lines = append(b.lines, p.Line())
	}
	b.lines = slices.Compact(b.lines)
	return b
}

// explainDeadlock completes the race of a decisive deadlock.
func explainDeadlock(a *analysis, r *Race, d *wire.Deadlock) {
	if len(a.stalls()) > 0 {
		explainStalls(a, r) // for the operations whose order leads to the deadlock
	}
	r.ID = a.search.Suite.identify(r, blameForDeadlock(d))
	r.Cause = r.Failure.Place
	for _, p := range causesOf(d) {
		if len(p.Stack) > 0 {
			r.Cause = p.Line()
		}
	}
}
