package strategy

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/workload/fieldmap"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// Tracing holds what the command fields has found out. It injects no fault, and lets the kinds take turns at tracing fields.
type Tracing struct {
	kinds   []string
	tracers []*histories.Tracer
}

// Task returns the task that traces the fields of the first sample of each kind.
func (t *Tracing) Task(p *pipeline.Pipeline, created campaign.Created) loop.Task {
	return func(task *loop.T) {
		p.Histories.Add(created, p.Searcher.Budget)
		p.Histories.Campaign.Create(task, 1)
		p.Runner.NeedsStacks = true // the runs then record the content of calls too
		for _, k := range p.Histories.Samples {
			if kind := k.Subject.Kind(); !slices.Contains(t.kinds, kind) {
				if tracer := histories.Trace(k.Subject); tracer != nil {
					t.kinds, t.tracers = append(t.kinds, kind), append(t.tracers, tracer)
				}
			}
		}
	}
}

// Map returns what has been traced so far.
func (t *Tracing) Map() *fieldmap.FieldMap {
	m := &fieldmap.FieldMap{Kinds: []fieldmap.KindTable{}}
	for i, tracer := range t.tracers {
		m.Kinds = append(m.Kinds, fieldmap.KindTable{Name: t.kinds[i], Fields: tracer.Sorted(), Untraced: tracer.Untraced()})
	}
	return m
}
