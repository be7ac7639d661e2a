package try

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/replay"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// runProject runs the project's files: it checks the generated scenarios that init recorded,
// searches those that the user wrote or edited, and replays the saved findings. The time limit
// ends those searches, but no replay: a regression test that is left out would pass.
func (s *session) runProject() error {
	if !s.hasProjectFiles() || s.interrupted() {
		return nil
	}
	if !s.projectIsCurrent() && len(s.Choice.Args) == 0 {
		s.notifyf(Warning, "the installation has changed since init, so vmreplay run starts the operator differently; vmreplay init updates %s", s.project.Path)
	}
	selection := s.selection()
	if len(s.project.CRDs) == 0 {
		source := s.sourceTree()
		selection.CRDs = source.KindFiles()
	}
	for _, path := range slices.Concat(s.projectScenarios(), plan.SavedFindings(s.project)) {
		if s.interrupted() {
			break
		}
		scenarios, err := selection.Load([]string{path})
		if err != nil {
			s.unusable(path, err)
		} else if s.runsOperator(scenarios[0]) {
			if err := s.runOwn(selection, path); err != nil {
				return err
			}
		}
	}
	return nil
}

// hasProjectFiles reports whether runProject has work: vmreplay.yaml describes the operator, and all kinds are searched.
func (s *session) hasProjectFiles() bool { return s.tree != nil && len(s.Choice.Kinds) == 0 }

// projectScenarios returns the project's scenario files, except those that this session has just
// generated.
func (s *session) projectScenarios() (paths []string) {
	for _, dir := range s.project.Scenarios {
		sources, err := packs.Simulator().Sources(dir)
		if err != nil {
			s.unusable(dir, err)
		}
		for _, source := range sources {
			was, _ := originOf(source.Path())
			fresh := slices.ContainsFunc(slices.Collect(maps.Values(s.files.exported)), func(path string) bool { return absolute(path) == absolute(source.Path()) })
			if was != generated || !fresh && len(s.Choice.Args) == 0 { // other arguments may change the recorded behavior
				paths = append(paths, source.Path())
			}
		}
	}
	return paths
}

// unusable records a file of the project that no longer loads. That fails the command, but only
// after the results of the search are reported.
func (s *session) unusable(path string, err error) {
	s.findings.blocked = true
	s.findings.unsaved = errors.Join(s.findings.unsaved, fmt.Errorf("%s\n%s cannot be run: correct or delete it; vmreplay init updates the generated scenarios", err.Error(), path))
}

// runsOperator reports whether a scenario runs the operator, and no tree but its companions.
func (s *session) runsOperator(sc *sim.Story) bool {
	programs := s.programs("")
	return sc.Type() == sim.TypeTree && (sc.Tree() == "" || sc.Tree() == s.treeName()) && !slices.ContainsFunc(sc.Controllers, func(c story.Controller) bool {
		return c.Tree != "" && !slices.ContainsFunc(programs, func(p project.Program) bool { return p.Name == c.Tree })
	})
}

// runOwn runs one of the project's files as it is written. If it passes and the user wrote it, it is
// then searched.
func (s *session) runOwn(selection plan.Selection, path string) error {
	p, err := selection.Plan([]string{path})
	if err != nil {
		return err
	}
	defer p.Close()
	c := &p.Cases[0]
	o := c.Options(1)
	o.Exchanges = true
	_, isSaved := savedAs(c.Scenario.Metadata.Name)
	was, _ := originOf(path)
	if isSaved || was == generated {
		s.useCurrentRoles(c.Scenario)
	}
	r := sim.Judge(s.Search.T, c.Scenario, c.Variant, o)
	about := s.faultFreeReport(c.Scenario.Metadata.Name, path)
	switch {
	case r.Status != sim.Judged:
		s.inconclusive(about, r)
	case r.Surprise() != "":
		s.ownFailure(about, r, was == generated)
	case isSaved || r.Red(): // it is red only if the scenario expects that
		s.findings.ran(about, s.pageRuns(r))
		s.notify(Ran, path+": as expected", replay.UnappliedRemark(r)...)
	case was != generated:
		s.findings.ran(about, nil)
		s.clock.until(s.clock.limit, func() {
			selection.Trees.Context = s.ctx
			err = s.search(selection, path, about, nil, s.projectBudget())
		}, s)
	}
	return err
}

// projectBudget returns the number of schedules for each scenario that the user wrote. A time limit is spent
// on the generated scenarios, and these then get a quick search.
func (s *session) projectBudget() int {
	if s.Search.For > 0 {
		return min(s.budget, quickBudget)
	}
	return s.budget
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

// ownFailure records a file of the project that does not go as it expects. recorded reports that
// vmreplay generated the file.
func (s *session) ownFailure(about *search.Report, r *sim.Result, recorded bool) {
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
		f.Story = append(f.Story, rootcause.DescribeFault(injected.Fault))
		f.Schedule = append(f.Schedule, injected.Fault)
	}
	m := member{f.ID, about.Scenario}
	if saved, isSaved := savedAs(about.Scenario); isSaved {
		if strings.HasSuffix(about.Scenario, "-"+f.Cause.Check+"-"+saved.id) { // otherwise this is another bug
			m, f.ID = saved, saved.id
		}
		if len(f.Story) == 0 && slices.ContainsFunc(r.Violations, func(v oracle.Violation) bool { return v.Check == f.Cause.Check }) {
			f.Story = []string{strings.TrimSpace(r.Story.Description)}
		}
		f.Notes = []string{"this is a saved finding; if the operator's new behavior is intended, update or delete the file"}
	} else if recorded {
		f.Notes = []string{"the operator no longer behaves as init recorded in this file; if that is intended, run vmreplay init and commit the result"}
	}
	g, isNew := s.findings.add(about, f, m)
	if isNew {
		s.describe(about, f)
		s.adopt(f, about.Path)
		g.finding = *f
	}
	s.findings.failedAsWritten(about, f, s.pageRuns(r))
	if isNew {
		s.announce(about, f)
	} else {
		s.notifyf(Ran, "%s: still fails, as finding %s", about.Path, g.finding.ID)
	}
}
