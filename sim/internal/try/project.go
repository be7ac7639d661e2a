package try

import (
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// runProject searches the scenarios that the user wrote or edited, and replays the saved findings.
// It does nothing unless vmreplay.yaml describes the operator and all kinds are searched.
func (s *session) runProject() error {
	if s.tree == nil || len(s.Choice.Kinds) > 0 || s.ctx.Err() != nil {
		return nil
	}
	if !s.projectIsCurrent() && len(s.Choice.Args) == 0 {
		s.notifyf(Warning, "the installation has changed since init, so vmreplay run starts the operator differently; vmreplay init updates %s", s.project.Path)
	}
	own, err := s.ownScenarios()
	if err != nil {
		return err
	}
	selection := s.selection()
	if len(s.project.CRDs) == 0 {
		source := s.sourceTree()
		selection.CRDs = source.KindFiles()
	}
	paths := slices.Concat(own, plan.SavedFindings(s.project))
	if len(paths) == 0 {
		return nil
	}
	scenarios, err := selection.Load(paths)
	if err != nil {
		return err
	}
	for _, sc := range scenarios {
		if s.ctx.Err() == nil && s.runsOperator(sc) {
			if err := s.runOwn(selection, sc.Pos.File); err != nil {
				return err
			}
		}
	}
	return nil
}

// ownScenarios returns the project's scenario files, except those that are generated and unchanged.
func (s *session) ownScenarios() (paths []string, _ error) {
	if len(s.project.Scenarios) == 0 {
		return nil, nil
	}
	sources, err := packs.Simulator().Sources(s.project.Scenarios...)
	for _, source := range sources {
		if was, _ := originOf(source.Path()); was != generated {
			paths = append(paths, source.Path())
		}
	}
	return paths, err
}

// runsOperator reports whether a scenario runs the operator, and no tree but its companions.
func (s *session) runsOperator(sc *sim.Story) bool {
	programs := s.programs("")
	return sc.Type() == sim.TypeTree && (sc.Tree() == "" || sc.Tree() == s.treeName()) && !slices.ContainsFunc(sc.Controllers, func(c story.Controller) bool {
		return c.Tree != "" && !slices.ContainsFunc(programs, func(p project.Program) bool { return p.Name == c.Tree })
	})
}

// runOwn runs one of the project's files as it is written. A scenario that passes is then searched,
// unless it is a saved finding.
func (s *session) runOwn(selection plan.Selection, path string) error {
	p, err := selection.Plan([]string{path})
	if err != nil {
		return err
	}
	defer p.Close()
	c := &p.Cases[0]
	o := c.Options(1)
	o.Exchanges = true
	saved, isSaved := savedAs(c.Scenario.Metadata.Name)
	if isSaved {
		s.useCurrentRoles(c.Scenario)
	}
	r := sim.Judge(s.Search.T, c.Scenario, c.Variant, o)
	about := s.faultFreeReport(c.Scenario.Metadata.Name, path)
	switch {
	case r.Status != sim.Judged:
		s.inconclusive(about, r)
	case r.Surprise() != "":
		s.ownFailure(about, r, saved, isSaved)
	case isSaved || r.Red(): // the scenario expects to fail
		s.findings.ran(about, s.pageRuns(r))
		s.notify(Ran, path+": as expected")
	default:
		return s.search(selection, path, about, nil, s.budget)
	}
	return nil
}

// savedName matches the names that search.Report.SavedName gives to findings of a source tree.
var savedName = regexp.MustCompile(`^(.+?)-(?:none|all)-.+-([0-9a-f]{8})$`)

// savedAs returns the ID and the original scenario of a saved finding.
func savedAs(name string) (m member, ok bool) {
	if parts := savedName.FindStringSubmatch(name); parts != nil {
		return member{id: parts[2], scenario: parts[1]}, true
	}
	return m, false
}

// ownFailure records a file of the project that does not go as it expects.
func (s *session) ownFailure(about *search.Report, r *sim.Result, saved member, isSaved bool) {
	expected := r.Story.Expected(r.Variant)
	failed := primary(slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK || slices.Contains(expected, c.Name) }))
	if len(failed) == 0 {
		failed = []check.Result{{Name: "verdicts", Message: r.Surprise()}}
	}
	var processes []string
	for _, c := range r.Story.Controllers {
		processes = append(processes, c.Name)
	}
	f := faultFreeFinding(r, &failed[0], processes...)
	for _, injected := range r.Story.Schedule {
		f.Story = append(f.Story, injected.Point+" "+fault.Text(injected.Fault))
	}
	m := member{f.ID, about.Scenario}
	if isSaved {
		m, f.ID = saved, saved.id
		f.Notes = []string{"this is a saved finding; if the operator's new behavior is intended, update or delete the file"}
	}
	f.File, f.Replay = about.Path, s.runCommand(about.Path)
	g, isNew := s.findings.add(about, f, m)
	s.findings.failedAsWritten(about, f, s.pageRuns(r))
	if isNew {
		s.OnFinding(about.FindingText(f))
	} else {
		s.notifyf(Ran, "%s: still fails, as finding %s", about.Path, g.finding.ID)
	}
}
