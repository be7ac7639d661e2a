package diff

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A tracker decides which runs of the working tree are repeated on the base, and when the change is answered.
type tracker struct {
	sheet *effect.Sheet
	// wide reports that the change may affect any case, as one of a CRD or of go.mod does.
	wide bool
	// spent is the cost of all runs so far.
	spent int
	// cut names the steps that their limits have stopped.
	cut []string
	// compared counts the cases that ran on both revisions, and rejected those that only the working tree can run.
	compared, rejected int

	// ran holds the blocks that the working tree has executed. Each is true if it belongs to a changed function.
	ran map[uint64]bool
	// paths holds the sets of such blocks that single runs have executed.
	paths     map[string]bool
	comparing bool
}

func newTracker(sheet *effect.Sheet, wide bool) *tracker {
	return &tracker{sheet: sheet, wide: wide, ran: map[uint64]bool{}, paths: map[string]bool{}}
}

// An interest says how much a case has to do with the change. A greater one includes the smaller ones.
type interest int

const (
	unrelated interest = iota
	reaches
	// takesNewPath means that no earlier case has executed the same blocks of the changed functions.
	takesNewPath
	differs
)

// isAnswered reports whether further cases could only add more examples of the same functions.
func (k *tracker) isAnswered() bool { return !k.wide && len(k.sheet.Unanswered()) == 0 }

// exceeds returns a function that reports whether the runs from now on have cost as much as the limit.
func (k *tracker) exceeds(limit int) func() bool {
	from := k.spent
	return func() bool { return k.spent-from >= limit }
}

func (k *tracker) hasNotRun(f *coverage.ChangedFunction) bool {
	return !slices.ContainsFunc(f.Blocks, k.sheet.Ran)
}

// mayAnswer reports whether a case with these blocks may be the first example of some part of the change.
func (k *tracker) mayAnswer(blocks []uint64) bool {
	return k.wide || (&coverage.ChangedCode{Functions: k.sheet.Unanswered()}).MayReach(blocks)
}

// isUnrelated reports whether the change cannot have affected a run of the working tree.
func (k *tracker) isUnrelated(r *run.Result) bool {
	return !k.wide && len(r.Blocks) > 0 && !k.sheet.Code.MayReach(r.Blocks) // a process that has crashed may report no blocks
}

// entered returns the changed functions that a run has entered, whether or not it has come to a changed line.
func (k *tracker) entered(blocks ...uint64) []*coverage.ChangedFunction {
	ran := coverage.BlockSet{}
	ran.Add(blocks)
	return slices.DeleteFunc(slices.Clone(k.sheet.Code.Functions), func(f *coverage.ChangedFunction) bool { return f.Versions[coverage.Head] == nil || !f.Entered(ran) })
}

// add records some blocks of the working tree, and reports whether one of a changed function is new.
func (k *tracker) add(blocks []uint64) (isNew bool) {
	k.sheet.AddRun(coverage.Head, blocks)
	for _, id := range blocks {
		if _, known := k.ran[id]; !known {
			k.ran[id] = len(k.entered(id)) > 0
			isNew = isNew || k.ran[id]
		}
	}
	return isNew
}

// rate records a run of the working tree, and returns its interest as far as that run tells.
func (k *tracker) rate(blocks []uint64) interest {
	k.add(blocks)
	path := fmt.Sprint(slices.DeleteFunc(slices.Sorted(slices.Values(blocks)), func(id uint64) bool { return !k.ran[id] }))
	mayReach := k.sheet.Code.MayReach(blocks)
	switch {
	case mayReach && !k.paths[path]:
		k.paths[path] = true
		return takesNewPath
	case mayReach || k.wide:
		return reaches
	}
	return unrelated
}

// follow records the working tree's run of a case, which may be nil, and compares the case if that may add to the answer. A known
// path is compared too, because the same statements may compute another value.
func (k *tracker) follow(t *loop.T, c effect.SharedCase, head *behaviour.Observation) interest {
	if head == nil {
		return unrelated
	}
	found := k.rate(head.Blocks)
	if (found == takesNewPath || k.mayAnswer(head.Blocks)) && k.compare(t, c, head) {
		return differs
	}
	return found
}

// compare runs a case on the base, and on the working tree if head is nil. It reports whether the case gives a new example.
func (k *tracker) compare(t *loop.T, c effect.SharedCase, head *behaviour.Observation) (isExample bool) {
	base := c.Run(t, coverage.Base, 0)
	if base == nil {
		if !t.Stopped() {
			k.rejected++
		}
		return false
	}
	t.Await(func() bool { return !k.comparing }) // one at a time, because the example of one case often explains the next
	before := len(k.sheet.Examples)
	k.comparing = true
	k.sheet.Compare(t, c, base, head)
	k.comparing, k.compared = false, k.compared+1
	return len(k.sheet.Examples) > before
}

// width is how many cases are in progress at a time. It does not depend on --jobs, so that the results do not either.
const width = 4

// inTurn calls visit for the items in their order, a few side by side, and begins no more once isOver reports true.
func inTurn[T any](t *loop.T, items []T, isOver func() bool, visit func(*loop.T, T)) {
	t.All(slices.Repeat([]loop.Task{func(t *loop.T) {
		for len(items) > 0 && !t.Stopped() && !isOver() {
			item := items[0]
			items = items[1:]
			visit(t, item)
		}
	}}, width)...)
}

func never() bool { return false }
