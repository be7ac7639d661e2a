package campaign

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/explore/replay"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/packs"
)

// ProjectFiles runs the scenarios and the saved findings that the repository has.
type ProjectFiles struct {
	Log      *notice.Log
	Scope    *stop.Scope
	Clock    *Clock
	Subject  *prepare.Subject
	Scratch  *workspace.Scratch
	Folders  *workspace.Folders
	Runner   *Runner
	Searcher *Searcher
	Triage   *triage.Triage
}

// Run runs the project's files: it checks the generated scenarios that init recorded,
// searches those that the user wrote or edited, and replays the saved findings. The time limit
// ends those searches, but no replay: a regression test that is left out would pass.
func (pf *ProjectFiles) Run() error {
	if !pf.Subject.HasProjectFiles() || pf.Scope.Interrupted() {
		return nil
	}
	if !pf.Subject.ProjectIsCurrent() && len(pf.Subject.Choice.Args) == 0 {
		pf.Log.Notifyf(notice.Warning, "the installation has changed since init, so vmreplay run starts the operator differently; vmreplay init updates %s", pf.Subject.Project.Path)
	}
	selection := pf.Scratch.Selection()
	if len(pf.Subject.Project.CRDs) == 0 {
		source := pf.Subject.SourceTree()
		selection.CRDs = source.KindFiles()
	}
	for _, path := range slices.Concat(pf.projectScenarios(), plan.SavedFindings(pf.Subject.Project)) {
		if pf.Scope.Interrupted() {
			break
		}
		scenarios, err := selection.Load([]string{path})
		if err != nil {
			pf.Triage.Unusable(path, err)
		} else if pf.Subject.RunsOperator(scenarios[0]) {
			if err := pf.runOwn(selection, path); err != nil {
				return err
			}
		}
	}
	return nil
}

// projectScenarios returns the project's scenario files, except those that this search has just
// generated.
func (pf *ProjectFiles) projectScenarios() (paths []string) {
	for _, dir := range pf.Subject.Project.Scenarios {
		sources, err := packs.Simulator().Sources(dir)
		if err != nil {
			pf.Triage.Unusable(dir, err)
		}
		for _, source := range sources {
			was, _ := generated.OriginOf(source.Path())
			fresh := slices.ContainsFunc(slices.Collect(maps.Values(pf.Folders.Exported)), func(path string) bool { return workdir.Absolute(path) == workdir.Absolute(source.Path()) })
			if was != generated.Generated || !fresh && len(pf.Subject.Choice.Args) == 0 { // other arguments may change the recorded behavior
				paths = append(paths, source.Path())
			}
		}
	}
	return paths
}

// runOwn runs one of the project's files as it is written. If the file passes and the user wrote it, runOwn then
// searches it for faults.
func (pf *ProjectFiles) runOwn(selection plan.Selection, path string) error {
	l, err := pf.Runner.LoadFile(selection, path)
	if err != nil {
		return err
	}
	defer l.Close()
	name := l.Story.Metadata.Name
	isSaved := triage.IsSaved(name)
	origin, _ := generated.OriginOf(path)
	recorded := origin == generated.Generated
	if isSaved || recorded {
		pf.Subject.UseCurrentRoles(l.Story)
	}
	r := pf.Runner.Run(Case{Scenario: l, Seed: 1, Confirm: true, Stacks: true})
	about := pf.Triage.FaultFreeReport(name, path)
	switch {
	case r.Status != simrun.Judged:
		pf.Triage.Inconclusive(about, r)
	case r.Surprise() != "":
		pf.Triage.ReportOwn(about, r, recorded)
	case isSaved || r.Red(): // the run fails only if the scenario expects that
		pf.Triage.Passed(about, r)
		pf.Log.Notify(notice.Ran, path+": as expected", replay.UnappliedRemark(r)...)
	case !recorded:
		pf.Triage.Passed(about, nil)
		pf.Clock.Until(pf.Clock.Limit, func() {
			selection.Trees.Context = pf.Scope.Context()
			err = pf.Searcher.searchFile(selection, path, &faultSearch{about: about, budget: pf.projectBudget()})
		}, pf.Scope)
	}
	return err
}

// projectBudget returns the number of schedules for each scenario that the user wrote. A time limit is spent
// on the generated scenarios, and these then get a quick search.
func (pf *ProjectFiles) projectBudget() int {
	if pf.Clock.Limit > 0 {
		return pf.Searcher.Quick()
	}
	return pf.Searcher.Budget
}
