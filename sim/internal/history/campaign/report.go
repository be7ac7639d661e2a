package campaign

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// Report is the loop.T.Triage of a campaign. It completes a violation, and passes it to Triage.
func (st *Stages) Report(t *loop.T, v loop.Violation) loop.Disposition {
	if v.About == nil {
		return st.reportCase(t, v)
	}
	if v.Draft == nil {
		v.Draft = writtenDraft{&v}
	}
	if v.Judge == nil {
		v.Judge = doubter{st, nil}.judge
	}
	return st.Triage.Report(&v)
}

// reportCase reports a violation of which the task knows only the case.
func (st *Stages) reportCase(t *loop.T, v loop.Violation) loop.Disposition {
	if k, isHistory := v.Case.World.(*SampleHistories); isHistory && len(v.Case.Schedule) == 0 {
		return k.report(t, v)
	}
	w, isScenario := v.Case.World.(setup.SampleWorld)
	switch {
	case !isScenario || v.Check != check.NoForbidden:
		t.Check(fmt.Errorf("the check %s fails in a %T with %d faults: expected a history without faults, a denied permission, or the report of a scenario; "+
			"this is a bug of vmreplay, please report it", v.Check, v.Case.World, len(v.Case.Schedule)))
		return loop.Disposition{}
	case st.Folders.ReplacedByUser(w.Scenario.Name): // the user's own file runs in place of this scenario
		return loop.Disposition{}
	}
	sc, d := w.Scenario, v.Run.FirstDenial() // the other denials follow, one by one
	v.About, v.Processes, v.Trigger, v.Message = st.NewReport(sc), []string{d.Process}, TriggerOf(sc), d.Text()
	v.Notes = append(setup.SampleNotes(sc.Sample), st.Permissions.GrantedNote())
	verdict := st.Report(t, v)
	t.Check(verdict.Unsaved)
	return verdict
}

// A writtenDraft is the scenario of a violation, which fails as it is written.
type writtenDraft struct{ *loop.Violation }

func (d writtenDraft) Render(f *finding.Finding, _ string) ([]byte, error) {
	return workspace.Standalone(d.Run, d.About.SavedName(f))
}

// Verify has nothing to check, because the saved file is the scenario that has already failed.
func (writtenDraft) Verify(*finding.Finding) error { return nil }

// A searchedDraft is a scenario with the schedule that a search for faults has found.
type searchedDraft struct {
	running *faults.Search
	start   *explore.Seed
}

func (d searchedDraft) Render(f *finding.Finding, path string) ([]byte, error) {
	return d.running.Render(f, d.start.Source, path)
}

func (d searchedDraft) Verify(f *finding.Finding) error { return d.running.Verify(f) }
