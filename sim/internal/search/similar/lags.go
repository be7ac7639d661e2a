package similar

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// lagged returns a candidate for each watch event that informerDelays has made late in r, the run of c. That event comes as
// late as the scenario can wait, because a sleep outlasts the lag or the hold that the author has written.
func (c candidate) lagged(r *run.Result) (all []candidate) {
	free := freePoints(r, func(p engine.Point) bool { return p.Verb == engine.VerbDeliver })
	for _, informer := range r.Scenario.Informers {
		for _, late := range lateEvents(informer, r) {
			saved := late.At - late.Raised
			longest := longestDelay(saved, late, r)
			if longest <= saved || !slices.Contains(free, late.Point) {
				continue
			}
			added := candidate{keepsOrder: true}
			added.schedule = append(slices.Clone(c.schedule), scenario.Fault{Fault: engine.Fault{Point: late.Point.String()}})
			all = append(all, added.delayed(len(c.schedule), longest, 0))
		}
	}
	return all
}

// lateEvents returns all events of an informer with a lag, because the bug may need the earlier ones to arrive. Of a hold it
// returns the first event, behind which the others wait.
func lateEvents(informer scenario.InformerClock, r *run.Result) (late []*engine.Step) {
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		p := step.Point
		isOfInformer := p.Verb == engine.VerbDeliver && p.Process == informer.Process && p.Kind == informer.Kind
		isOfObject := informer.Object == "" || p.Object == informer.Object
		switch {
		case !isOfInformer || !isOfObject || p.Detail == engine.Bookmark:
		case informer.Hold == nil:
			late = append(late, step)
		case hasBegun(informer.Hold, i, r):
			return []*engine.Step{step}
		}
	}
	return late
}

// hasBegun reports whether a hold has begun before the step with an index.
func hasBegun(hold *scenario.Hold, step int, r *run.Result) bool {
	if hold.From.Event == "" {
		return r.Trace.Steps[step].At > hold.From.Offset
	}
	return slices.ContainsFunc(r.Events, func(e run.DoneEvent) bool {
		return r.Scenario.Timeline[e.Index].Name == hold.From.Event && e.Step < step
	})
}
