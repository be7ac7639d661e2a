package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// The class of a symptom and its kinds are cheap to know, but two mistakes may share them: one function ignores the
// image of a Deployment, and another its tolerations. This file tells such mistakes apart by their place in the code.

// maxLocated bounds the histories of a subject that run again with call stacks.
const maxLocated = 12

// A locator finds out which further symptoms of a known class have a mistake of their own.
type locator struct {
	// seen holds what has been located, and places the IDs of the places that have been reported or shrunk.
	seen   map[finding.Wrong]bool
	places map[string]*failure
	runs   int
}

// newPlaces returns the places of the symptoms of a history that seem to belong to a known mistake. It is nil if there is
// no new symptom of that sort.
func (in *investigator) newPlaces(t *loop.T, h action.History, script *action.Script, all []symptom) map[finding.Wrong]string {
	s, l := in.subject, &in.locator
	isNew := false
	for _, sym := range all {
		if known := s.campaign.known(s.observer().classify(sym, script), sym.change); known != nil && known.place() != "" && sym.oracle != "" && !l.seen[sym.wrong()] {
			l.see(sym)
			isNew = true
		}
	}
	if s.campaign.Module == "" || !isNew || l.runs >= maxLocated {
		return nil
	}
	l.runs++
	return in.locate(t, h)
}

// maxPlaces is how many differences of one violation locate diagnoses.
const maxPlaces = 8

// locate runs a failing history with call stacks. For each object and field that the oracles find wrong, it returns
// the ID of the mistake at which the runs part. It leaves out those for which no such place is seen.
func (in *investigator) locate(t *loop.T, h action.History) map[finding.Wrong]string {
	c := in.subject.caseOf(h)
	c.Stacks = true
	r, source, places := t.One(c).Result, cause.SourceIn(in.subject.campaign.Module), map[finding.Wrong]string{}
	for _, v := range r.Violations {
		failed := FailedCheck(r, v.Check)
		if failed == nil || oracle.IsContract(v.Oracle) {
			continue
		}
		for _, d := range slices.Clone(v.Differences[:min(len(v.Differences), maxPlaces)]) {
			finding.WrongOf(d).PutFirst(r)
			if m := cause.Diagnose(cause.TracedFailure{Run: r, Check: failed, Source: source}).Mistake; m != (cause.Mistake{}) {
				places[finding.WrongOf(d)] = m.ID()
			}
		}
	}
	return places
}

func (l *locator) see(sym symptom) {
	if l.seen == nil {
		l.seen = map[finding.Wrong]bool{}
	}
	l.seen[sym.wrong()] = true
}

// note records the failure that a place belongs to.
func (l *locator) note(place string, f *failure) {
	if l.places == nil {
		l.places = map[string]*failure{}
	}
	if place != "" && l.places[place] == nil {
		l.places[place] = f
	}
}

func (a symptom) wrong() finding.Wrong { return finding.Wrong{Object: a.object, Field: a.field} }

// reportPlace handles a symptom of a known class whose place in the code has been located. If the place is new, it
// shrinks and reports the history. Triage merges the failure if the smallest history ends at a known place.
func (in *investigator) reportPlace(t *loop.T, h action.History, r *run.Result, sym symptom, place string) {
	s := in.subject
	if known := in.locator.places[place]; known != nil {
		known.list(sym)
		return
	}
	same := func(other symptom) bool { return other.wrong() == sym.wrong() }
	h, r = s.shrink(t, h, r, shrinkLimit(r), func(_ action.History, r *run.Result) bool { return slices.ContainsFunc(s.symptomsOf(r), same) })
	all := s.symptomsOf(r)
	shown := all[slices.IndexFunc(all, same)]
	f := newFailure(s.observer().classify(shown, h.Script(&s.Target)), shown.check, h)
	f.Wrong = sym.wrong()
	s.report(t, f, r)
	in.locator.note(place, f)
	in.locator.note(f.place(), f)
}
