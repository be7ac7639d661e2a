package effect

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// An examination turns the differences of one case into examples.
type examination struct {
	sheet    *Sheet
	t        *loop.T
	original *trial
	// isUndecided reports that some difference was neither confirmed nor refuted.
	isUndecided bool
}

// A trial is a case with its attempts so far.
type trial struct {
	SharedCase
	footprint footprint
	// attempts holds those of the made attempts that can be compared.
	attempts []behaviour.SeededPair
	made     int
	// first has the differences of the first attempt, and delta those of all.
	first, delta behaviour.Delta
}

// Shrinking tries firstShrinks versions of a function's first example, and laterShrinks of any other. A long run gets only as many as
// fit into shrinkSteps, but at least minShrinks.
const (
	firstShrinks = 14
	laterShrinks = 6
	minShrinks   = 4
	shrinkSteps  = 8000
)

func (e *examination) trialOf(c SharedCase, runs behaviour.SeededPair) *trial {
	tr := &trial{SharedCase: c, attempts: []behaviour.SeededPair{runs}, made: 1}
	tr.footprint = e.sheet.record([2][]uint64{runs[coverage.Base].Blocks, runs[coverage.Head].Blocks})
	tr.first = behaviour.Compare(tr.attempts, e.sheet.Waivers)
	tr.delta = tr.first
	return tr
}

// repeat makes the attempts of a trial side by side, until there are n.
func (e *examination) repeat(tr *trial, n int) {
	if n <= tr.made {
		return
	}
	var tasks []loop.Task
	more := make([]behaviour.SeededPair, n-tr.made)
	for i := range more {
		tasks = append(tasks, missingRuns(tr.SharedCase, tr.made+i, &more[i])...)
	}
	e.t.All(tasks...)
	e.sheet.spent, tr.made = e.sheet.spent+len(tasks), n
	tr.attempts = append(tr.attempts, slices.DeleteFunc(more, func(runs behaviour.SeededPair) bool { return !isComparable(runs) })...)
	tr.delta = behaviour.Compare(tr.attempts, e.sheet.Waivers)
}

// news returns the differences of a trial that are worth an example.
func (e *examination) news(tr *trial) behaviour.Delta {
	s := e.sheet
	explainsEffort := !s.runsUnanswered(tr.footprint) &&
		slices.ContainsFunc(tr.delta, func(d *behaviour.RevisionDifference) bool { return !d.IsEffort() && len(s.known[d.Key]) > 0 })
	return tr.delta.Where(func(d *behaviour.RevisionDifference) bool {
		return !d.Incidental && !(d.IsEffort() && explainsEffort) && !s.accountsFor(d, tr.footprint) && !s.isChance(d, tr.footprint)
	})
}

func (e *examination) examine() {
	s, tr := e.sheet, e.original
	suspected, tried := e.news(tr), map[string]bool{}
	pending := func() behaviour.Delta {
		return e.news(tr).Where(func(d *behaviour.RevisionDifference) bool { return !tried[d.Key] })
	}
	for len(pending()) > 0 {
		if s.spent >= maxRuns || s.spent >= usualRuns && !s.runsUnanswered(tr.footprint) && len(s.Examples) > 0 {
			e.giveUp("diff limits the runs that confirm differences; to see the others, compare a smaller change, or select kinds with --kind")
			return
		}
		if !e.confirm(pending) {
			break
		}
		lead := pending()[0]
		if i := slices.IndexFunc(pending(), isFirm); i >= 0 {
			lead = pending()[i]
		}
		tried[lead.Key] = true
		e.addExample(lead)
	}
	for _, d := range suspected {
		if !e.isUndecided && tr.delta.Find(d.Key) == nil && !tried[d.Key] {
			s.refuted[d.Key], tried[d.Key] = append(s.refuted[d.Key], tr.footprint), true
		}
	}
	e.replaceLargerExamples()
}

func isFirm(d *behaviour.RevisionDifference) bool { return !d.Fragile }

func (e *examination) giveUp(why string) {
	e.isUndecided = true
	e.sheet.noteUnexamined(e.original, why)
}

// confirm makes attempts while some of the wanted differences remain, and reports whether any remains in the end.
func (e *examination) confirm(wanted func() behaviour.Delta) bool {
	tr := e.original
	for len(wanted()) > 0 {
		isComplete := tr.made == behaviour.AllAttempts && !e.t.Stopped()
		switch {
		case len(tr.attempts) >= behaviour.Attempts && (isComplete || slices.ContainsFunc(wanted(), isFirm)):
			return true
		case !isComplete && !e.t.Stopped():
			e.repeat(tr, tr.made+1)
			continue
		case isComplete:
			e.giveUp("with other seeds the faults had no effect or the runs had no verdict, so chance may explain these differences")
		default:
			e.giveUp("the time ended before other seeds could confirm them; give --for more time")
		}
		break
	}
	return false
}

// addExample adds the smallest version of the case that shows a confirmed difference.
func (e *examination) addExample(lead *behaviour.RevisionDifference) {
	s, tr := e.sheet, e.shrink(lead)
	if tr != e.original {
		e.repeat(tr, 2) // the original has confirmed the difference, so this only tells the random parts from the rest
		if len(tr.attempts) < 2 || tr.delta.Find(lead.Key) == nil {
			tr = e.original
		}
	}
	shown := tr.delta.Where(func(d *behaviour.RevisionDifference) bool {
		return d.Key == lead.Key || e.original.delta.Find(d.Key) != nil && !s.accountsFor(d, tr.footprint)
	})
	s.addExample(tr.SharedCase, shown, tr.attempts[0][coverage.Base], tr.attempts[0][coverage.Head])
	example := s.Examples[len(s.Examples)-1]
	s.drafts[example] = draftOf(example, tr.attempts[0][coverage.Head])
	for _, d := range shown {
		s.known[d.Key] = append(s.known[d.Key], sighting{d, example}, sighting{e.original.delta.Find(d.Key), example})
	}
}

func (e *examination) shrink(lead *behaviour.RevisionDifference) *trial {
	s, smallest, left := e.sheet, e.original, laterShrinks
	shrinkable, is := e.original.SharedCase.(Shrinkable)
	if !is || e.original.first.Find(lead.Key) == nil {
		return smallest
	}
	if s.runsUnanswered(e.original.footprint) {
		left = firstShrinks
	}
	left = min(left, max(minShrinks, shrinkSteps/(1+len(e.original.attempts[0][coverage.Head].Trace.Steps))))
	shrinkable.Shrink(lead.At, func(c SharedCase) bool {
		if left--; left < 0 || e.t.Stopped() {
			return false
		}
		var runs behaviour.SeededPair
		e.t.All(missingRuns(c, 0, &runs)...)
		if s.spent += len(runs); !isComparable(runs) {
			return false
		}
		tr := e.trialOf(c, runs)
		if len(tr.delta) == 0 { // this clears the functions that run in every case
			s.addPair(runs[coverage.Base], runs[coverage.Head], true)
		}
		if d := tr.delta.Find(lead.Key); d != nil && !s.accountsFor(d, tr.footprint) {
			smallest = tr
		}
		return smallest == tr
	})
	return smallest
}

// replaceLargerExamples makes the case the example of known differences that it shows with fewer actions and faults.
func (e *examination) replaceLargerExamples() {
	s, tr := e.sheet, e.original
	for _, example := range s.Examples {
		showsAll := func() bool {
			return !slices.ContainsFunc(example.Delta, func(d *behaviour.RevisionDifference) bool {
				return (d == example.Delta[0] || !d.IsEffort()) && tr.delta.Find(d.Key) == nil
			})
		}
		runsAll := !slices.ContainsFunc(s.suspects(example), func(f *coverage.ChangedFunction) bool { return !tr.footprint.has(f) })
		if tr.Input().Size >= example.Case.Input().Size || !runsAll || !showsAll() || s.spent >= maxRuns {
			continue
		}
		if e.repeat(tr, 2); len(tr.attempts) < 2 || !showsAll() {
			continue
		}
		example.Case, example.Delta = tr.SharedCase, tr.delta.Where(func(d *behaviour.RevisionDifference) bool { return example.Delta.Find(d.Key) != nil })
		if own := draftOf(example, tr.attempts[0][coverage.Head]); own.doc != nil || s.drafts[example].doc == nil {
			s.drafts[example] = own
		}
	}
}
