package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A single is a fault, with the outcome of running it alone.
type single struct {
	engine.Fault
	at      int // the index of the step that the fault targets, in the run without faults
	rejoins int
	lacks   []int
	order   uint64
	red     bool
}

// A pair is two faults. Its turn is the sum of their positions in the order in which single faults
// are tried.
type pair struct {
	a, b engine.Fault
	turn int
}

// pairs holds the pairs of faults that are worth running, and counts those pruned for each reason.
type pairs struct {
	kept []pair
	// sameOrder counts the pairs in which one fault alone leaves the order of steps unchanged, or
	// gives the same order as an earlier fault.
	sameOrder int
	// independent counts the pairs in which the first fault's effect is over before the second
	// fault: the run is again taking the same steps as the run without faults.
	independent int
	// exclusive counts the pairs of which only one fault can apply: both target one step, or the
	// first fault prevents the step that the second targets.
	exclusive int
}

// pairsOf builds and prunes the pairs of single faults. A fault that fails alone is not paired,
// because the pair would fail for the same cause.
func pairsOf(singles []single, written uint64) pairs {
	var out pairs
	orders := map[uint64]bool{written: true}
	var left []single
	for _, s := range singles {
		if orders[s.order] || s.red {
			continue
		}
		orders[s.order] = true
		left = append(left, s)
	}
	for i, a := range left {
		for j, b := range left[i+1:] {
			switch {
			case excludes(a, b) || excludes(b, a):
				out.exclusive++
			case independent(a, b) || independent(b, a):
				out.independent++
			default:
				out.kept = append(out.kept, pair{a.Fault, b.Fault, i + i + 1 + j})
			}
		}
	}
	out.sameOrder = pairCount(len(singles)) - pairCount(len(left))
	return out
}

// independent reports whether the effect of fault a ends before the step that fault b targets.
func independent(a, b single) bool { return a.at < b.at && a.rejoins <= b.at }

// excludes reports whether fault a makes fault b inapplicable, by targeting or preventing b's step.
func excludes(a, b single) bool {
	_, lacks := slices.BinarySearch(a.lacks, b.at)
	return a.at == b.at || a.at < b.at && lacks
}

func pairCount(n int) int { return n * (n - 1) / 2 }

// first returns up to n pairs of faults. A pair comes early if its faults come early in the order
// of single faults.
func (p *pairs) first(n int) []fault.Schedule {
	slices.SortStableFunc(p.kept, func(a, b pair) int { return a.turn - b.turn })
	var out []fault.Schedule
	for _, of := range p.kept[:min(n, len(p.kept))] {
		out = append(out, fault.Schedule{of.a, of.b})
	}
	return out
}
