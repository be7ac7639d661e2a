package try

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/saved"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// record adds a failure to the findings. If it is a new finding, record saves and announces it.
// render returns its scenario for a given path, and verify, which may be nil, checks the saved file.
func (s *session) record(about *search.Report, f *search.Finding, render func(path string) ([]byte, error), verify func(*search.Finding) error) (err error) {
	g, isNew := s.findings.add(about, f, member{f.ID, about.Scenario})
	if !isNew {
		return nil
	}
	if s.intercept != nil {
		if text, _ := render(s.replayPath()); s.intercept(f, text) {
			g.finding = *f
			return nil
		}
	}
	s.describe(about, f)
	f.Account.Search = s.searchCommand(about)
	kept := filepath.Join(s.project.Findings, about.SavedName(f)+".yaml")
	switch {
	case s.files.found != "":
		if err = s.save(about, f, render, verify); err == nil {
			explore.Index(f, s.recordOf(f.File))
		}
	case slices.Contains(plan.SavedFindings(s.project), kept):
		s.adopt(f, kept)
	default:
		s.cache(f, func() error { return s.save(about, f, render, verify) })
	}
	g.finding = *f
	s.announce(about, f)
	return err
}

// describe gives a new finding its number and its source lines.
func (s *session) describe(about *search.Report, f *search.Finding) {
	s.files.findings++
	f.Account.Number = s.files.findings
	about.Quote(f)
	s.Search.DropEditedSource(f)
	explore.DropTemporaryText(f, s.files.temp)
}

func (s *session) announce(about *search.Report, f *search.Finding) {
	s.OnFinding(about.View(f).Render(s.Search.Layout))
}

// adopt makes a file of the project the saved scenario of a finding.
func (s *session) adopt(f *search.Finding, path string) {
	f.File, f.Replay, f.Account.Search = path, s.runCommand(path), ""
	explore.Index(f, saved.Record{Scenario: path, Repository: s.operator.Dir, Project: s.project.Path, Variant: plan.All})
}

// cache saves a finding in the user's cache, with its own copy of what it needs. save sets f.File.
func (s *session) cache(f *search.Finding, save func() error) {
	explore.Cache(f, s.operator.Dir, func(dir string) (saved.Record, error) {
		files := s.files
		defer func() { s.files = files }()
		s.files.found, s.files.support, s.files.crds = dir, filepath.Join(dir, supportFolder), crdLayout{}
		err := save()
		return s.recordOf(f.File), err
	})
}

// recordOf returns how to replay a scenario that this session has saved.
func (s *session) recordOf(path string) saved.Record {
	r := saved.Record{Scenario: path, Repository: s.operator.Dir, Project: s.project.Path, Variant: plan.All}
	if s.installing {
		r.Project = s.projectPath()
	} else if !s.projectIsCurrent() {
		r.Trees.File = filepath.Join(s.files.support, treesFile)
	}
	return r
}

// searchCommand returns the command that repeats the search up to now, in another checkout of the repository.
func (s *session) searchCommand(about *search.Report) string {
	if s.guide != nil {
		return s.guide.Command
	}
	var args []string
	add := func(flag, value, usual string) {
		if value != "" && value != usual {
			args = append(args, flag, value)
		}
	}
	if dir := relative(s.Dir); s.Dir != "" && dir != "." && !filepath.IsAbs(dir) {
		args = append(args, dir)
	}
	args = append(args, s.choiceArgs()...)
	add("--seed", strconv.FormatUint(s.searcher.Seed, 10), "1")
	budget := s.budget
	if budget == explore.Unlimited {
		budget = max(about.Budget, s.searcher.Options.Budget, quickBudget)
	}
	add("--budget", strconv.Itoa(budget), strconv.Itoa(DefaultBudget))
	add("--histories", strconv.Itoa(s.Search.Histories), strconv.Itoa(HistoriesByBudget))
	return "vmreplay try" + plan.ShellArgs(append(args, s.operatorArgs()...))
}

// choiceArgs returns the flags with which the user has corrected discovery.
func (s *session) choiceArgs() (args []string) {
	for _, flag := range [][2]string{
		{"--main", s.Choice.Main}, {"--deployment", s.Choice.Deployment}, {"--installation", s.Choice.Installation},
		{"--kind", strings.Join(s.Choice.Kinds, ",")}, {"--rbac", strings.TrimPrefix(s.RBAC, RBACAuto)},
	} {
		if flag[1] != "" {
			args = append(args, flag[:]...)
		}
	}
	return args
}

// operatorArgs returns the end of a command line that passes the user's arguments to the operator.
func (s *session) operatorArgs() []string {
	if len(s.Choice.Args) == 0 {
		return nil
	}
	return append([]string{"--"}, s.Choice.Args...)
}

// save writes a finding as a regression test. It keeps only the check that fails, so that the
// operator can change in other ways without breaking the test.
func (s *session) save(about *search.Report, f *search.Finding, render func(string) ([]byte, error), verify func(*search.Finding) error) error {
	path := filepath.Join(s.files.found, about.SavedName(f)+".yaml")
	text, err := render(path)
	if err != nil {
		return err
	}
	doc, err := s.relocate(text, path)
	if err != nil {
		return err
	}
	keepCheck(doc.Root, f.Cause.Check)
	if f.Cause.Check != check.NoForbidden && !s.rbac.observable && !s.project.RBAC.Enforced() { // the file's copy of the roles would become outdated
		yamledit.Delete(yamledit.Field(doc.Root, "given"), "rbac")
	}
	dropComments(&doc.Node)
	moveToEnd(doc.Root, "given") // its objects take hundreds of lines
	if text, err = doc.Bytes(); err != nil {
		return err
	}
	anonymous := *f // the file does not depend on the baseline, the other findings or the working directory
	anonymous.Known, anonymous.Account.Number = nil, 0
	view := about.View(&anonymous)
	if view.Replay = ""; view.Source != nil {
		source := *view.Source
		source.File, view.Source = sim.SeenFrom(s.operator.Dir, source.File), &source
	}
	comment := yamledit.Comment(fmt.Sprintf("\n%s\nThis scenario is a regression test: it fails until the bug is fixed.", view.Text()))
	written, err := s.export(path, append([]byte(comment), text...))
	if err != nil {
		return err
	}
	if f.File, f.Replay = path, s.replayCommand(path); written && verify != nil {
		return verify(f)
	}
	return nil
}

// keepCheck removes all checks of a scenario but the named one.
func keepCheck(root *yaml.Node, name string) {
	list := yamledit.Field(root, "expect")
	if list == nil {
		return
	}
	var others []int
	for i, c := range list.Content {
		if yamledit.Text(c, "name") != name {
			others = append(others, i)
		}
	}
	if yamledit.Remove(list, others); len(list.Content) == 0 {
		yamledit.Delete(root, "expect")
	}
}

// moveToEnd makes a key the last of a mapping.
func moveToEnd(mapping *yaml.Node, key string) {
	for i := 0; i < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			mapping.Content = slices.Concat(mapping.Content[:i], mapping.Content[i+2:], mapping.Content[i:i+2])
			return
		}
	}
}

// dropComments removes the search's comments, which name temporary files.
func dropComments(n *yaml.Node) {
	n.HeadComment, n.FootComment = "", ""
	for _, child := range n.Content {
		dropComments(child)
	}
}
