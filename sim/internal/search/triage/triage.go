package triage

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// Triage passes the failures of a campaign to package finding, and handles what comes of them: it diagnoses a failure,
// decides whether the failure is doubtful, and saves and announces what is new.
type Triage struct {
	Log       *render.Log
	Scope     *stop.Scope
	Workspace Workspace
	Findings  *Findings
	// TempDir is deleted when the command ends, so no finding may cite a file in there.
	TempDir string
	// Layout says how findings are printed, and FailOn is the mildest consequence that fails the command.
	Layout render.Layout
	FailOn consequence.Level
	// Command repeats the search in another checkout.
	Command Command
	// Quiet withholds every finding of a search. A shard leaves them to the merge, for example.
	Quiet bool
	// Decide, if set, is asked about each failure of a search, before the failure joins the findings.
	Decide func(Arrival) Decision
	// FollowsReport reports that the search is for the failure of a bug report, which states what is wrong.
	FollowsReport bool
	// Budget is the number of schedules of the latest search for faults, or 0 before the first.
	Budget int
}

// A Workspace has the operator's source, and the files in which findings outlast the command.
type Workspace interface {
	// Module returns the folder of the operator's Go module.
	Module() string
	// DropEditedSource removes the source lines of a finding if their file was edited after the search began.
	DropEditedSource(*finding.Finding)
	// Store saves a new finding, and Adopt makes a file of the project the saved scenario of a finding.
	Store(about *finding.Report, f *finding.Finding, draft finding.Draft) error
	Adopt(f *finding.Finding, path string)
	// Discard removes a file that Store has added.
	Discard(path string) error
	// ReplayPath returns the temporary file from which the scenario of an Arrival can run.
	ReplayPath() string
	// PageRuns converts a run for the report files. It returns nil if none were requested.
	PageRuns(*run.Result) []page.Run
}

// A Command holds the words of the command that repeats a search.
type Command struct {
	Start, End string
	// LeastBudget is 0 unless a time limit ends the search. The budget that the search has reached then comes between
	// Start and End, unless it is DefaultBudget.
	LeastBudget, DefaultBudget int
}

// text returns the command for a search that has reached the given number of schedules per scenario.
func (c Command) text(reached int) string {
	if budget := max(reached, c.LeastBudget); c.LeastBudget > 0 && budget != c.DefaultBudget {
		return fmt.Sprintf("%s --budget %d%s", c.Start, budget, c.End)
	}
	return c.Start + c.End
}

// An Arrival is a failure that is about to join the findings.
type Arrival struct {
	Finding *finding.Finding
	// IsNew reports that the failure is the first of its finding, or the first that is not doubtful.
	IsNew bool

	draft finding.Draft
	path  string
}

// Scenario returns the text of the failing scenario, or nil if it cannot be rendered.
func (c Arrival) Scenario() []byte {
	text, _ := c.draft.Render(c.Finding, c.path)
	return text
}

// A Decision is what becomes of an Arrival.
type Decision int

const (
	// Announce records the failure. If it adds or changes a finding, that finding is saved and printed.
	Announce Decision = iota
	// Withhold records the failure, but neither saves nor prints it. diff withholds the findings that its base has too.
	Withhold
	// Drop forgets the failure. reproduce drops every failure but that of its bug report.
	Drop
)

// decide returns what becomes of a failure of the report about.
func (t *Triage) decide(about *finding.Report, f *finding.Finding, draft finding.Draft) Decision {
	switch {
	case t.Quiet:
		return Withhold
	case t.Decide == nil:
		return Announce
	}
	g := t.Findings.GroupOf(f, about.Scenario)
	return t.Decide(Arrival{Finding: f, IsNew: g == nil || g.Shown.Doubt != "" && f.Doubt == "", draft: draft, path: t.Workspace.ReplayPath()})
}

// publish adds a failure to the findings, as in Set.Add. If a finding then shows the failure, publish calls save and
// prints the finding. A finding gets one number and one heading; a later failure that changes it gets a notice.
func (t *Triage) publish(about *finding.Report, f *finding.Finding, scenario string, save func() error) (*finding.Group, finding.SetUpdate, error) {
	var replaced string
	if g := t.Findings.GroupOf(f, scenario); g != nil {
		replaced = g.Shown.File
	}
	g, change := t.Findings.add(about, f, scenario)
	format := render.RenderWorse
	switch {
	case change == finding.Repeated:
		return g, change, nil
	case f.Account.Number == 0:
		t.Findings.announced++
		f.Account.Number, format = t.Findings.announced, (*render.Description).Render
	case change == finding.DoubtSettled:
		format = render.RenderSettled
	}
	about.Quote(f)
	t.Workspace.DropEditedSource(f)
	f.DropTemporaryText(t.TempDir)
	err := save()
	if err == nil && replaced != f.File {
		err = t.Workspace.Discard(replaced)
	}
	g.Shown = *f
	t.Log.Finding(format(about.View(f), t.layout()))
	return g, change, err
}
