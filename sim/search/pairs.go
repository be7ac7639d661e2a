package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A single is a fault with what it did alone.
type single struct {
	engine.Fault
	at      int // index of its decision in the written order
	rejoins int
	lacks   []int
	order   uint64
	red     bool
}

// A pair is two faults, and the sum of their turns.
type pair struct {
	a, b engine.Fault
	turn int
}

// pairs are the pairs of faults that are worth a run, and how many are
// left out and why.
type pairs struct {
	kept []pair
	// sameOrder are those in which one fault by itself changed nothing about the
	// order, or led to the same order as an earlier fault.
	sameOrder int
	// independent are those in which the run is back in the written order before
	// the second fault begins.
	independent int
	// exclusive are those of which only one fault can apply: both are about one decision,
	// or after the first the second one's never comes.
	exclusive int
}

// pairsOf pairs what single faults are left after pruning. Singles that
// fail by themselves are not paired: the pair would be found for the same cause.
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

// independent says that a is over before it is b's turn.
func independent(a, b single) bool { return a.at < b.at && a.rejoins <= b.at }

// excludes says that a run with a has no decision left for b.
func excludes(a, b single) bool {
	_, lacks := slices.BinarySearch(a.lacks, b.at)
	return a.at == b.at || a.at < b.at && lacks
}

func pairCount(n int) int { return n * (n - 1) / 2 }

// first are n of the pairs, or all if there are no more: the sooner its two faults are
// tried alone, the sooner a pair is.
func (p *pairs) first(n int) []fault.Schedule {
	slices.SortStableFunc(p.kept, func(a, b pair) int { return a.turn - b.turn })
	var out []fault.Schedule
	for _, of := range p.kept[:min(n, len(p.kept))] {
		out = append(out, fault.Schedule{of.a, of.b})
	}
	return out
}
