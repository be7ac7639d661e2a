package campaign

import (
	"cmp"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/ask"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Stages are what all tasks of a campaign share: one revision of an operator with one installation, and the means to
// get it running, to run it, and to report what fails.
type Stages struct {
	Log   *render.Log
	Scope *stop.Scope
	Clock *Clock
	// Settings are the user's settings of the search.
	Settings *explore.Session

	Subject     *setup.OperatorUnderTest
	Guesses     *setup.Guesses
	Stubs       *setup.Stubs
	Permissions *setup.Permissions
	Repairer    *setup.Repairer
	Chooser     *setup.Chooser
	Asker       *ask.Asker

	Scratch *setup.RunFolder
	Folders *workspace.Folders
	Runner  *setup.CaseSettings
	Loader  *setup.Loader

	Coverage *CoverageTotal
	Triage   *triage.Triage
}

// NewReport returns the report of a generated scenario that has only run without faults.
func (st *Stages) NewReport(sc *history.Scenario) *finding.Report {
	path := filepath.Join(setup.ScenariosFolder, sc.Name+".yaml")
	if st.Folders.Keep != "" {
		path = filepath.Join(workspace.ScenariosIn(st.Folders.Keep), sc.Name+".yaml")
	}
	r := st.FaultFreeReport(sc.Name, path)
	r.Sample = userfile.Relative(filepath.Join(st.Subject.Operator.Dir, cmp.Or(sc.Sample.From, "go.mod")))
	return r
}

// FaultFreeReport returns the report of a search that consists of the run without faults.
func (st *Stages) FaultFreeReport(name, path string) *finding.Report {
	r := explore.SingleRun(name, path, checkout.None, max(st.Settings.Seed, 1))
	r.Module = run.SeenFrom(".", cmp.Or(st.Subject.Module(), st.Subject.Operator.Dir))
	return r
}
