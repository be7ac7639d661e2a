package pipeline

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Tracing holds what the command fields has found out. It injects no fault, and lets the kinds take turns at tracing fields.
type Tracing struct {
	kinds   []string
	tracers []*generate.Tracer
}

// Task returns the task that traces the fields of the first sample of each kind.
func (t *Tracing) Task(p *Pipeline, created campaign.Created) loop.Task {
	return func(task *loop.T) {
		p.Histories.Add(created, p.Searcher.Budget)
		p.Histories.Campaign.Create(task, 1)
		p.Runner.NeedsStacks = true // the runs then record the content of calls too
		for _, k := range p.Histories.Samples {
			if kind := k.Subject.Kind(); !slices.Contains(t.kinds, kind) {
				if tracer := generate.Trace(k.Subject); tracer != nil {
					t.kinds, t.tracers = append(t.kinds, kind), append(t.tracers, tracer)
				}
			}
		}
	}
}

// Map returns what has been traced so far.
func (t *Tracing) Map() *generate.FieldMap {
	m := &generate.FieldMap{Kinds: []generate.KindTable{}}
	for i, tracer := range t.tracers {
		m.Kinds = append(m.Kinds, generate.KindTable{Name: t.kinds[i], Fields: tracer.Sorted(), Untraced: tracer.Untraced()})
	}
	return m
}
