package runquery

import (
	"cmp"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// DecisiveDeadlock returns the deadlock that explains a failure under a schedule, or nil. After a fault of the API, a test may
// only be waiting for a state of the cluster, which the control runs judge.
func DecisiveDeadlock(f *wire.FailedAssertion, s races.Schedule) *wire.Deadlock {
	if f == nil || f.Deadlock == nil || !HoldsForAll(s.Faults(), suite.IsStall) {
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
	return w.Holder == nil && IsInTestFile(w.GoroutinePlace)
}

// IsInTestFile reports whether the innermost of the user's lines at a place is in a test file.
func IsInTestFile(p wire.GoroutinePlace) bool { return len(p.Stack) > 0 && !InCodeUnderTest(p.Stack) }

// CausesOf returns the places that make up a deadlock, whoever else runs into it. The last one is the place to look at.
func CausesOf(d *wire.Deadlock) (causes []wire.GoroutinePlace) {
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
