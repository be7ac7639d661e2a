package recorder

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// WritesOf returns the points of the writes that a running test has made itself. It is meant for a run with one such test.
func (r *RunRecorder) WritesOf(name string) (points []string) {
	for _, test := range r.tests {
		if test.Name != name {
			continue
		}
		for _, o := range test.Operations {
			if o.ByTest() && o.IsWrite() {
				points = append(points, o.Point.String())
			}
		}
	}
	return points
}

// reportWrites passes the changes of a step to RunRecorder.OnWrite.
func (t *ClusterTap) reportWrites(step *engine.Step) {
	if t.OnWrite == nil {
		return
	}
	for _, c := range t.changes {
		origin := t.DecodeOrigin(t.writer)
		t.OnWrite(suite.RecordedWrite{
			Change: c, At: step.At, Actor: cmp.Or(origin.Actor, step.Point.Process), Worker: step.Worker, Stack: origin.Stack,
			Cluster: t.cluster, InSetUp: t.tracker.Current() == nil,
		})
	}
}
