package triage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// collectOwn records a file of the project that does not go as it expects. The file itself is the saved scenario.
func (t *Triage) collectOwn(v *loop.Violation, f *finding.Finding) error {
	about, r := v.About, v.Run
	for _, injected := range r.ExactSchedule() {
		f.Narrative = append(f.Narrative, cause.DescribeFault(injected.Fault))
		f.Schedule = append(f.Schedule, injected.Fault)
	}
	scenario := about.Scenario
	if id, original, isSaved := ids.SavedAs(about.Scenario); isSaved {
		if strings.HasSuffix(about.Scenario, "-"+f.Cause.Check+"-"+id) { // otherwise this is another bug
			f.ID, scenario = id, original
		}
		if len(f.Narrative) == 0 && slices.ContainsFunc(r.Violations, func(other run.OracleFailure) bool { return other.Check == f.Cause.Check }) {
			f.Narrative = []string{strings.TrimSpace(r.Scenario.Description)}
		}
		f.Notes = []string{"this is a saved finding; if the operator's new behavior is intended, update or delete the file"}
		t.Weigh(f, scenario, false)
	} else if v.Origin == loop.FromInit {
		f.Notes = []string{"the operator no longer behaves as init recorded in this file; if that is intended, run vmreplay init and commit the result"}
	} else if f.Consequence <= consequence.Minor { // the user wrote the check
		f.Consequence = consequence.Drift
	}
	g, change, err := t.publish(about, f, scenario, func() error {
		t.Workspace.Adopt(f, about.Path)
		return nil
	})
	g.Shown.MarkGuarded()
	t.Findings.failedAsWritten(about, f, t.Workspace.PageRuns(r))
	if change == finding.Repeated || change == finding.Worse {
		t.Log.Notifyf(render.Ran, "%s: still fails, as finding %s", about.Path, g.Shown.ID)
	}
	return err
}

// Unusable records a file of the project that no longer loads. That fails the command, but only
// after the results of the search are reported.
func (t *Triage) Unusable(path string, err error) {
	t.Findings.Blocked = true
	t.Findings.Unsaved = errors.Join(t.Findings.Unsaved, fmt.Errorf("%s\n%s cannot be run: correct or delete it; vmreplay init updates the generated scenarios", err.Error(), path))
}
