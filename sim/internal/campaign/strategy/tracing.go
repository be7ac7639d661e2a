package strategy

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/fieldmap"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// Tracing is the strategy of the command fields. It injects no fault, and lets the kinds take turns at tracing fields.
type Tracing struct {
	pipeline *pipeline.Pipeline
	created  campaign.Created
	kinds    []string
	tracers  []*histories.Tracer
}

// NewTracing returns the strategy for a pipeline.
func NewTracing(p *pipeline.Pipeline) *Tracing { return &Tracing{pipeline: p} }

// Prepare chooses and creates the samples.
func (t *Tracing) Prepare(end time.Duration) (err error) {
	p := t.pipeline
	p.Clock.Until(p.Clock.CreationEnd(end), func() {
		if t.created, err = p.Learner.CreateSamples(); err == nil {
			err = p.Histories.Plan(t.created)
		}
		p.Histories.Stop()
	}, p.Scope)
	return err
}

// Search traces the fields of the first sample of each kind.
func (t *Tracing) Search(end time.Duration) (err error) {
	p := t.pipeline
	p.Runner.NeedsStacks = true // the runs then record the content of calls too
	for _, k := range p.Histories.Samples {
		if kind, tracer := k.Subject.Kind(), histories.NewTracer(k.Subject); tracer != nil && !slices.Contains(t.kinds, kind) {
			t.kinds, t.tracers = append(t.kinds, kind), append(t.tracers, tracer)
		}
	}
	p.Clock.Until(end, func() {
		for busy := true; busy; {
			busy = false
			for _, tracer := range t.tracers {
				if err == nil && !p.Scope.Interrupted() && !tracer.Done() {
					busy, err = true, tracer.Step(p.Scope.Context())
				}
			}
		}
		p.Histories.Stop()
	}, p.Scope)
	return err
}

// Observe does nothing, because each tracer reads its own runs.
func (*Tracing) Observe(*workload.Scenario, *simrun.Result) {}

// Map returns what has been traced so far.
func (t *Tracing) Map() *fieldmap.Map {
	m := &fieldmap.Map{Kinds: []fieldmap.Kind{}}
	for i, tracer := range t.tracers {
		m.Kinds = append(m.Kinds, fieldmap.Kind{Name: t.kinds[i], Fields: tracer.Sorted(), Untraced: tracer.Untraced()})
	}
	return m
}
