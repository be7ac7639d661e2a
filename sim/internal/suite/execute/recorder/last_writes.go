package recorder

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// lastWrites holds the last write of each object among some steps. It forgets an object that those steps create and delete,
// so its memory follows the size of the cluster, and not the length of the suite.
type lastWrites struct {
	byObject map[engine.Ref]lastWrite
	count    int
}

type lastWrite struct {
	// step has only this write, and neither a request nor a response.
	step  engine.Step
	order int
	// isNew reports that the object did not exist before the first of the steps.
	isNew bool
}

func (l *lastWrites) add(steps []engine.Step) {
	for i := range steps {
		for _, c := range steps[i].Changes {
			l.addChange(&steps[i], c)
		}
	}
}

func (l *lastWrites) addChange(s *engine.Step, c engine.Change) {
	w, isKnown := l.byObject[c.Ref]
	if !isKnown {
		w.isNew = c.Type == engine.Added
	}
	if w.isNew && c.Type == engine.Deleted {
		delete(l.byObject, c.Ref)
		return
	}
	l.count++
	w.order = l.count
	w.step = engine.Step{Point: s.Point, Raised: s.Raised, At: s.At, Outcome: s.Outcome, Version: s.Version, Worker: s.Worker, Changes: []engine.Change{c}}
	if s.Exchange != nil {
		w.step.Exchange = &engine.Exchange{Callers: s.Exchange.Callers}
	}
	if l.byObject == nil {
		l.byObject = map[engine.Ref]lastWrite{}
	}
	l.byObject[c.Ref] = w
}

// take returns the writes in order, one in each step, and forgets them.
func (l *lastWrites) take() (steps []engine.Step) {
	if len(l.byObject) == 0 {
		return nil
	}
	for _, w := range slices.SortedFunc(maps.Values(l.byObject), func(a, b lastWrite) int { return cmp.Compare(a.order, b.order) }) {
		steps = append(steps, w.step)
	}
	l.byObject = nil
	return steps
}
