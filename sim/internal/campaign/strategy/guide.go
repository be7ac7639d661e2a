package strategy

import (
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/explore/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Guide narrows a pipeline to the failure that a bug report describes.
type Guide struct {
	// Search measures how near each run comes to the report, and chooses the schedules.
	Search *reproduce.LogSearch

	// owners are the controllers that can log the report's lines.
	owners []reproduce.Owners
	// selected counts the failures that became findings, or parts of one.
	selected int
}

// NewGuide matches a report against the operator's source, and checks the report's symptom. It builds nothing, so a
// mistake in the request is reported at once.
func NewGuide(p *pipeline.Pipeline, request *reproduce.LogQuery) (*Guide, error) {
	operator := p.Subject.Operator
	goal, err := reproduce.NewGoal(request, reproduce.CodeUnderTest{Dir: operator.Dir, Module: workdir.Absolute(p.Subject.Module()), Program: p.Subject.Code()})
	if err != nil {
		return nil, err
	}
	if request.Symptom != "" && len(operator.Samples) > 0 {
		loaded, err := p.Scratch.Load(workload.Creation(operator, &operator.Samples[0]))
		if err != nil {
			return nil, err
		}
		if err := request.CheckSymptom(loaded); err != nil {
			return nil, err
		}
	}
	g := &Guide{Search: reproduce.NewSearch(goal), owners: goal.Owners()}
	g.sortSamples(operator.Samples) // the first sample chooses the installation
	return g, nil
}

// Target returns what a pipeline needs to follow the report.
func (g *Guide) Target() *pipeline.ReportTarget {
	goal := g.Search.Goal
	return &pipeline.ReportTarget{Amendment: goal.Amendment(), Command: goal.Command, Decide: g.decide}
}

// decide drops a failure unless it is the first that shows what the report does.
func (g *Guide) decide(c triage.Arrival) triage.Decision {
	d := c.Finding.Diagnosis
	if d == nil || !g.Wants(d.Run) {
		return triage.Drop
	}
	g.Search.Accept(d.Run)
	g.selected++
	return triage.Announce
}

// Wants reports whether the search still looks for a run like r.
func (g *Guide) Wants(r *simrun.Result) bool { return !g.Search.Done() && g.Search.Goal.Wants(r) }
