package campaign

import (
	"errors"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// ProjectFiles runs the scenarios and the saved findings that the repository has.
type ProjectFiles struct {
	*Stages
	Searcher *Searcher

	// Setups is the folder in which the operator is prepared for the scenarios with given.operator, or "" if there are none.
	Setups string

	// Untested says which parts of the files have tested nothing: see replay.Untested.
	Untested []string

	// written holds the searches of the scenarios that the user wrote, and that pass as they are written.
	written []loop.Task
}

// Replay is the task that runs the project's files as they are written: the generated scenarios that init recorded, those
// that the user wrote or edited, and the saved findings. No time limit may end it, because a regression test that is
// left out would pass.
func (pf *ProjectFiles) Replay(t *loop.T) {
	runsScenarios := pf.Subject.HasProjectFiles() || pf.Setups != ""
	paths := workspace.SavedFindings(pf.Subject.Project, pf.Subject.Operator.Dir)
	paths = slices.DeleteFunc(paths, func(path string) bool { return workspace.IsOfOtherProgram(pf.Subject, path) })
	runsFindings := len(paths) > 0 && len(pf.Subject.Project.Trees)+len(pf.Subject.Selected.Scenarios) == 0
	if !runsScenarios && !runsFindings || t.Stopped() {
		return
	}
	if runsScenarios {
		paths = append(pf.projectScenarios(), paths...)
	}
	if pf.Subject.Tree != nil && !pf.Subject.ProjectIsCurrent() && len(pf.Subject.Choice.Args) == 0 {
		pf.Log.Notifyf(render.Warning, "the installation has changed since init, so vmreplay run starts the operator differently; vmreplay init updates %s", pf.Subject.Project.Path)
	}
	selection := pf.Scratch.Selection()
	selection.Setups = pf.Setups
	if len(pf.Subject.Project.CRDs) == 0 {
		source := pf.Subject.SourceTree()
		selection.CRDs = source.KindFiles()
	}
	for _, path := range paths {
		if t.Stopped() {
			break
		}
		scenarios, err := selection.Load([]string{path})
		if err != nil {
			pf.Triage.Unusable(path, err)
		} else if pf.Subject.RunsOperator(scenarios[0]) {
			t.Spawn(loop.Order{}, func(t *loop.T) { t.Check(pf.runOwn(t, selection, path)) })
		}
	}
}

// Search is the task that searches the scenarios which the user wrote for faults, after Replay.
func (pf *ProjectFiles) Search(t *loop.T) {
	for i, search := range pf.written {
		t.Spawn(loop.Order{Class: loop.Faults, Turn: i}, search)
	}
}

// projectScenarios returns the project's scenario files, except those that this search has just
// generated.
func (pf *ProjectFiles) projectScenarios() (paths []string) {
	for _, dir := range scenariofiles.ScenariosOf(pf.Subject.Project, pf.Subject.Operator.Dir) {
		sources, err := packs.Simulator().Sources(dir)
		if err != nil {
			pf.Triage.Unusable(dir, err)
		}
		for _, source := range sources {
			was, _ := generated.AuthorOf(source.Path())
			fresh := slices.ContainsFunc(slices.Collect(maps.Values(pf.Folders.Exported)), func(path string) bool { return userfile.Absolute(path) == userfile.Absolute(source.Path()) })
			if was != generated.Generated || !fresh && len(pf.Subject.Choice.Args) == 0 { // other arguments may change the recorded behavior
				paths = append(paths, source.Path())
			}
		}
	}
	return paths
}

// runOwn runs one of the project's files as it is written.
func (pf *ProjectFiles) runOwn(t *loop.T, selection scenariofiles.Selection, path string) error {
	l, err := pf.Runner.Load(selection, path)
	if err != nil {
		return err
	}
	name := l.Scenario.Metadata.Name
	isSaved := ids.IsSaved(name)
	origin, _ := generated.AuthorOf(path)
	recorded := origin == generated.Generated
	if isSaved || recorded {
		pf.Subject.UseCurrentRoles(l.Scenario)
	}
	judge := func(sc *run.LoadedScenario) *run.Result {
		world := *l
		world.Scenario = sc
		return t.One(loop.Case{World: &world, Seed: 1, Confirm: true, Stacks: true}).Result
	}
	replayed := similar.Search(judge(l.Scenario), nil, judge)
	r := replayed.Run
	if r.Status != run.Aborted {
		for _, remark := range replayed.Remarks() {
			pf.Log.Notify(render.Ran, path+": "+remark)
		}
	}
	if !recorded && r.Surprise() == "" {
		pf.Untested = append(pf.Untested, replay.Untested(replayed)...)
	}
	about := pf.FaultFreeReport(name, path)
	switch {
	case r.Status != run.Judged:
		pf.Triage.Inconclusive(about, r)
	case r.Surprise() != "":
		verdict := t.Report(surpriseOf(about, r, recorded))
		pf.Triage.Findings.Unsaved = errors.Join(pf.Triage.Findings.Unsaved, verdict.Unsaved)
	case isSaved || r.Red(): // the run fails only if the scenario expects that
		pf.Triage.Passed(about, r)
		pf.Log.Notify(render.Ran, path+": as expected")
	case !recorded:
		pf.Triage.Passed(about, nil)
		pf.written = append(pf.written, func(t *loop.T) {
			selection.Trees.Context = pf.Scratch.Scope.Context()
			t.Check(pf.Searcher.searchFile(t, selection, path, &faultSearch{about: about, round: Round{Budget: pf.projectBudget()}, earlier: &searches{}}))
		})
	}
	return nil
}

// surpriseOf returns the violation of a file that does not go as it expects. recorded reports that init generated the file.
func surpriseOf(about *finding.Report, r *run.Result, recorded bool) loop.Violation {
	v := loop.Violation{About: about, Origin: loop.FromProject, Run: r, Check: "verdicts", Message: r.Surprise()}
	if failed := triage.Primary(r, r.Scenario.Expected(r.Variant)...); len(failed) > 0 {
		v.Check, v.Message = failed[0].Name, ""
	}
	if recorded {
		v.Origin = loop.FromInit
	}
	for _, c := range r.Scenario.Controllers {
		v.Processes = append(v.Processes, c.Name)
	}
	return v
}

// projectBudget returns the number of schedules for each scenario that the user wrote. A time limit is spent
// on the generated scenarios, and these then get a quick search.
func (pf *ProjectFiles) projectBudget() int {
	if pf.Clock.Limit > 0 {
		return pf.Searcher.Quick()
	}
	return pf.Searcher.Budget
}
