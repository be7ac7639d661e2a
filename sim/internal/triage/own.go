package triage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// ReportOwn records a file of the project that does not go as it expects. recorded reports that
// vmreplay generated the file.
func (t *Triage) ReportOwn(about *findings.Report, r *simrun.Result, recorded bool) {
	expected := r.Story.Expected(r.Variant)
	failed := Primary(slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK || slices.Contains(expected, c.Name) }))
	if len(failed) == 0 {
		failed = []check.Result{{Name: "verdicts", Message: r.Surprise()}}
	}
	var processes []string
	for _, c := range r.Story.Controllers {
		processes = append(processes, c.Name)
	}
	f := t.findingOf(&Violation{Run: r, Check: &failed[0], Processes: processes})
	for _, injected := range simrun.ExactSchedule(r) {
		f.Story = append(f.Story, rootcause.DescribeFault(injected.Fault))
		f.Schedule = append(f.Schedule, injected.Fault)
	}
	scenario := about.Scenario
	if id, original, isSaved := ids.SavedAs(about.Scenario); isSaved {
		if strings.HasSuffix(about.Scenario, "-"+f.Cause.Check+"-"+id) { // otherwise this is another bug
			f.ID, scenario = id, original
		}
		if len(f.Story) == 0 && slices.ContainsFunc(r.Violations, func(v simrun.Violation) bool { return v.Check == f.Cause.Check }) {
			f.Story = []string{strings.TrimSpace(r.Story.Description)}
		}
		f.Notes = []string{"this is a saved finding; if the operator's new behavior is intended, update or delete the file"}
		t.weigh(f, scenario, false)
	} else if recorded {
		f.Notes = []string{"the operator no longer behaves as init recorded in this file; if that is intended, run vmreplay init and commit the result"}
	} else if f.Consequence <= consequence.Minor { // the user wrote the check
		f.Consequence = consequence.Drift
	}
	g, change, err := t.publish(about, f, scenario, func() error {
		t.Folders.Adopt(f, about.Path)
		return nil
	})
	findings.MarkGuarded(&g.Shown)
	t.Findings.Unsaved = errors.Join(t.Findings.Unsaved, err)
	t.Findings.failedAsWritten(about, f, t.pageRuns(r))
	if change == findings.Repeated || change == findings.Worse {
		t.Log.Notifyf(notice.Ran, "%s: still fails, as finding %s", about.Path, g.Shown.ID)
	}
}

// Unusable records a file of the project that no longer loads. That fails the command, but only
// after the results of the search are reported.
func (t *Triage) Unusable(path string, err error) {
	t.Findings.Blocked = true
	t.Findings.Unsaved = errors.Join(t.Findings.Unsaved, fmt.Errorf("%s\n%s cannot be run: correct or delete it; vmreplay init updates the generated scenarios", err.Error(), path))
}
