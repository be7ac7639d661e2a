package histories

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// The class of a symptom and its kinds are cheap to know, but two mistakes may share them: one function ignores the
// image of a Deployment, and another its tolerations. This file tells such mistakes apart by their place in the code.

// A Locator is a Host that can follow the path of the operator's code.
type Locator interface {
	// Locate runs a failing history with call stacks. For each object and field that the oracles find wrong, it returns
	// the ID of the mistake at which the runs part. It leaves out those for which no such place is seen.
	Locate(history.History) map[Wrong]string
}

// A Wrong names an object that a run gets wrong, and the field as in oracle.Difference.Path.
type Wrong struct {
	Object engine.Ref
	Field  string
}

// WrongOf returns what a difference is about.
func WrongOf(d oracle.Difference) Wrong { return Wrong{d.Object, d.Path()} }

// maxLocated bounds the histories of a subject that run again with call stacks.
const maxLocated = 12

// A locator finds out which further symptoms of a known class have a mistake of their own.
type locator struct {
	// seen holds what has been located, and places the IDs of the places that have been reported or shrunk.
	seen   map[Wrong]bool
	places map[string]*Failure
	runs   int
}

// newPlaces returns the places of the symptoms of a history that seem to belong to a known mistake. It is nil if there is
// no new symptom of that sort.
func (in *investigator) newPlaces(h history.History, script *history.Script, all []symptom) map[Wrong]string {
	s, l := in.subject, &in.locator
	host, ok := s.host.(Locator)
	isNew := false
	for _, sym := range all {
		if known := s.campaign.known(s.classify(sym, script), sym.change); known != nil && known.Place != "" && sym.oracle != "" && !l.seen[sym.wrong()] {
			l.see(sym)
			isNew = true
		}
	}
	if !ok || !isNew || l.runs >= maxLocated {
		return nil
	}
	l.runs++
	return host.Locate(h)
}

func (l *locator) see(sym symptom) {
	if l.seen == nil {
		l.seen = map[Wrong]bool{}
	}
	l.seen[sym.wrong()] = true
}

// note records the failure that a place belongs to.
func (l *locator) note(place string, f *Failure) {
	if l.places == nil {
		l.places = map[string]*Failure{}
	}
	if place != "" && l.places[place] == nil {
		l.places[place] = f
	}
}

func (a symptom) wrong() Wrong { return Wrong{a.object, a.field} }

// reportPlace handles a symptom of a known class whose place in the code has been located. If the place is new, it
// shrinks the history and passes it to the host, which merges the failure if the smallest history ends at a known place.
func (in *investigator) reportPlace(ctx context.Context, h history.History, r *simrun.Result, sym symptom, place string) error {
	s := in.subject
	if known := in.locator.places[place]; known != nil {
		in.list(known, sym)
		return nil
	}
	same := func(other symptom) bool { return other.wrong() == sym.wrong() }
	h, r, err := s.shrink(ctx, h, r, shrinkLimit(r), func(_ history.History, r *simrun.Result) bool { return slices.ContainsFunc(s.symptomsOf(r), same) })
	if err != nil {
		return err
	}
	all := s.symptomsOf(r)
	shown := all[slices.IndexFunc(all, same)]
	m := s.classify(shown, h.Script(&s.Target))
	f := &Failure{ID: m.id(), Cause: m.describe(shown.check), History: h, Evident: m.isEvident(), Wrong: sym.wrong()}
	s.queue.pay(reportRuns * costOf(h, r))
	err = s.host.Found(f)
	in.locator.note(place, f)
	in.locator.note(f.Place, f)
	return err
}
