package workspace

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// An Output is the triage.Workspace of a campaign: its folders, and the report files that the user has asked for.
type Output struct {
	*Folders
	Settings *explore.Session
}

// Module returns the folder of the operator's Go module.
func (o Output) Module() string { return o.Subject.Module() }

// DropEditedSource removes the source lines of a finding if their file was edited after the search began.
func (o Output) DropEditedSource(f *finding.Finding) { o.Settings.DropEditedSource(f) }

// ReplayPath returns the temporary file from which a failing scenario can run.
func (o Output) ReplayPath() string { return o.Scratch.ReplayPath() }

// PageRuns converts a run for the report files. It returns nil if none were requested.
func (o Output) PageRuns(r *run.Result) []page.Run {
	if len(o.Settings.Reports.Files) == 0 {
		return nil
	}
	run := o.Settings.Reports.Run(r)
	run.Replay = "" // it would name a temporary file
	return []page.Run{run}
}
