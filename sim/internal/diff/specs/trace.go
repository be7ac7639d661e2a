package specs

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// byOperator reports whether the operator's code makes a request, even if a test has called Reconcile itself.
func (c *comparison) byOperator(o *suite.Operation) bool {
	return !o.ByTest() || slices.ContainsFunc(o.Stack, func(f wire.StackLine) bool {
		return !c.module.ServesTests(f.File) && (c.code.Programs[coverage.Head].HasFile(f.File) || c.code.Programs[coverage.Base].HasFile(f.File))
	})
}

// traceOf returns the trace of one of a run's clusters as a scenario would have it: the test's writes are the user's.
func (r *run) traceOf(cluster *engine.Trace, byOperator func(*suite.Operation) bool) *engine.Trace {
	if r.traces[cluster] != nil {
		return r.traces[cluster]
	}
	ofOperator := map[engine.Point]bool{}
	for _, part := range r.Tests {
		for _, o := range part.Operations {
			if o.Cluster == cluster {
				ofOperator[o.Step] = byOperator(o)
			}
		}
	}
	made := *cluster
	made.Steps, made.Notes = slices.Clone(made.Steps), slices.Clone(made.Notes)
	for i := range made.Steps {
		if p := &made.Steps[i].Point; ofOperator[*p] {
			p.Process = wire.ActorController
		} else if p.Process == wire.ActorTest && engine.IsWrite(p.Verb) {
			p.Process = engine.User
		}
	}
	if r.traces == nil {
		r.traces = map[*engine.Trace]*engine.Trace{}
	}
	r.traces[cluster] = &made
	return &made
}
