package pipeline

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A Guide narrows a pipeline to the failure that a bug report describes.
type Guide struct {
	// Search measures how near each run comes to the report, and chooses the schedules.
	Search *directed.LogSearch

	// owners are the controllers that can log the report's lines.
	owners []directed.Owners
	// selected counts the failures that became findings, or parts of one.
	selected int
}

// NewGuide matches a report against the operator's source, and checks the report's symptom. It builds nothing, so a
// mistake in the request is reported at once.
func NewGuide(p *Pipeline, request *directed.LogQuery) (*Guide, error) {
	operator := p.Subject.Operator
	code := directed.CodeUnderTest{Dir: operator.Dir, Module: userfile.Absolute(p.Subject.Module()), Program: p.Subject.Code()}
	code.FakeLogs = FakeLogs(p.fakesOfPack())
	goal, err := directed.NewGoal(request, code)
	if err != nil {
		return nil, err
	}
	if request.Symptom != "" && len(operator.Samples) > 0 {
		loaded, err := p.Scratch.Load(history.Creation(operator, &operator.Samples[0]))
		if err != nil {
			return nil, err
		}
		if err := request.CheckSymptom(loaded); err != nil {
			return nil, err
		}
	}
	g := &Guide{Search: directed.NewLogSearch(goal), owners: goal.Owners()}
	g.sortSamples(operator.Samples) // the first sample chooses the installation
	return g, nil
}

// fakesOfPack returns the fakes that the searched scenarios of the operator's pack list.
func (p *Pipeline) fakesOfPack() (names []string) {
	for _, sc := range p.Subject.PackScenarios() {
		doc, err := yamledit.Parse(sc.Text)
		if err != nil { // loading reports it
			continue
		}
		if fakes := yamledit.Field(yamledit.Field(doc.Root, "given"), "fakes"); fakes != nil {
			for _, fake := range fakes.Content {
				names = append(names, fake.Value)
			}
		}
	}
	return names
}

// FakeLogs returns examples of the lines that the named fakes log.
func FakeLogs(names []string) (lines []string) {
	for _, pack := range packs.All() {
		for _, fake := range pack.Fakes {
			if slices.Contains(names, fake.Name) {
				lines = append(lines, fake.Logs...)
			}
		}
	}
	return lines
}

// Target returns what a pipeline needs to follow the report.
func (g *Guide) Target() *ReportTarget {
	goal := g.Search.Goal
	return &ReportTarget{Amendment: goal.Amendment(), Command: goal.Command, Decide: g.decide}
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
func (g *Guide) Wants(r *run.Result) bool { return !g.Search.Done() && g.Search.Goal.Wants(r) }
