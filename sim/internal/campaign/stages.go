package campaign

import (
	"cmp"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/ask"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/runner"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// Stages are what all tasks of a campaign share: one revision of an operator with one installation, and the means to
// get it running, to run it, and to report what fails.
type Stages struct {
	Log   *notice.Log
	Scope *stop.Scope
	Clock *Clock
	// Settings are the user's settings of the search.
	Settings *explore.Session

	Subject     *prepare.OperatorUnderTest
	Guesses     *prepare.Guesses
	Stubs       *prepare.Stubs
	Permissions *prepare.Permissions
	Repairer    *prepare.Repairer
	Chooser     *prepare.Chooser
	Asker       *ask.Asker

	Scratch *prepare.RunFolder
	Folders *workspace.Folders
	Runner  *runner.CaseSettings
	Loader  *prepare.Loader

	Coverage *CoverageTotal
	Triage   *triage.Triage
}

// NewReport returns the report of a generated scenario that has only run without faults.
func (st *Stages) NewReport(sc *workload.Scenario) *findings.Report {
	path := filepath.Join(prepare.ScenariosFolder, sc.Name+".yaml")
	if st.Folders.Keep != "" {
		path = filepath.Join(workspace.ScenariosIn(st.Folders.Keep), sc.Name+".yaml")
	}
	r := st.FaultFreeReport(sc.Name, path)
	r.Sample = workdir.Relative(filepath.Join(st.Subject.Operator.Dir, cmp.Or(sc.Sample.From, "go.mod")))
	return r
}

// FaultFreeReport returns the report of a search that consists of the run without faults.
func (st *Stages) FaultFreeReport(name, path string) *findings.Report {
	r := explore.SingleRun(name, path, tree.None, max(st.Settings.Seed, 1))
	r.Module = simrun.SeenFrom(".", cmp.Or(st.Subject.Module(), st.Subject.Operator.Dir))
	return r
}
