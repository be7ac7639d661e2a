package try

import (
	"fmt"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/plan"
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
	if s.files.found != "" {
		err = s.save(about, f, render, verify)
	} else if saved := filepath.Join(s.project.Findings, about.SavedName(f)+".yaml"); slices.Contains(plan.SavedFindings(s.project), saved) {
		f.File, f.Replay = saved, s.runCommand(saved)
	}
	g.finding = *f
	s.OnFinding(about.FindingText(f))
	return err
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
	if text, err = doc.Bytes(); err != nil {
		return err
	}
	anonymous := *f // the file does not depend on the baseline or the working directory
	anonymous.Known = nil
	comment := yamledit.Comment(fmt.Sprintf("\n%s\nThis scenario is a regression test: it fails until the bug is fixed.", about.FindingText(&anonymous)))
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

// dropComments removes the search's comments, which name temporary files.
func dropComments(n *yaml.Node) {
	n.HeadComment, n.FootComment = "", ""
	for _, child := range n.Content {
		dropComments(child)
	}
}
