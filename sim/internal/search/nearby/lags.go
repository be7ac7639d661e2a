package nearby

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
)

// maxLaggedEvents is how many watch events of one lagging informer get longer delays.
const maxLaggedEvents = 3

// lagged returns the candidates that further delay one of the first watch events of an informer that lags in r, the run of c.
// A sleep outlasts the lag that the author has written, as it does the delay of a fault.
func (c candidate) lagged(r *run.Result) (all []candidate) {
	for _, informer := range r.Story.Informers {
		for rank, point := range laggedEvents(informer, r) {
			added := candidate{schedule: append(slices.Clone(c.schedule), story.Fault{Fault: engine.Fault{Point: point.String()}})}
			for step, delay := range longerDelays(*informer.Lag, point) {
				all = append(all, added.delayed(len(c.schedule), delay, rank+step))
			}
		}
	}
	return all
}

// laggedEvents returns the first events without a fault that an entry of informerDelays has made late. A hold has none.
func laggedEvents(informer story.InformerClock, r *run.Result) (points []engine.Point) {
	if informer.Lag == nil {
		return nil
	}
	for _, s := range r.Trace.Steps {
		p := s.Point
		isOfInformer := p.Verb == engine.VerbDeliver && p.Process == informer.Process && p.Kind == informer.Kind
		isOfObject := informer.Object == "" || p.Object == informer.Object
		hasFault := slices.ContainsFunc(r.Story.Schedule, func(f story.Fault) bool { return f.Point == p.String() })
		if isOfInformer && isOfObject && !hasFault && len(points) < maxLaggedEvents {
			points = append(points, p)
		}
	}
	return points
}
