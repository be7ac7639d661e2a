package workspace

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Store saves a new finding where the user will look for it, and lets commands find it by its ID. Without --keep and
// --out, that place is the project's own file for the finding, or else the user's cache. A doubtful finding always
// goes to the cache, because a regression test would fail the project's gate.
func (w *Folders) Store(about *finding.Report, f *finding.Finding, draft finding.Draft) error {
	p, dir := w.Subject.Project, w.Subject.Operator.Dir
	own := filepath.Join(cmp.Or(p.Findings, UsualFindings(dir)), about.SavedName(f)+".yaml")
	switch undoubted := f.Doubt == ""; {
	case undoubted && w.Found != "":
		_, absent := os.Lstat(w.pathOf(about, f))
		if err := w.save(about, f, draft); err != nil {
			return err
		}
		if absent != nil {
			w.created = append(w.created, f.File)
		}
		explore.Index(f, w.recordOf(f.File))
	case undoubted && slices.Contains(SavedFindings(p, dir), own):
		w.Adopt(f, own)
	default:
		w.Cache(f, func(cached *Folders) error { return cached.save(about, f, draft) })
	}
	return nil
}

// pathOf returns the file in which a finding is kept.
func (w *Folders) pathOf(about *finding.Report, f *finding.Finding) string {
	return filepath.Join(w.Found, about.SavedName(f)+".yaml")
}

// Discard removes the saved scenario of a finding that has better evidence in another file. A file that was there before
// this command stays, because the user may rely on it as a regression test.
func (w *Folders) Discard(path string) error {
	i := slices.Index(w.created, path)
	if i < 0 {
		return nil
	}
	w.created = slices.Delete(w.created, i, i+1)
	return os.Remove(path)
}

// Adopt makes a file of the project the saved scenario of a finding.
func (w *Folders) Adopt(f *finding.Finding, path string) {
	f.File, f.Replay, f.Account.Search = path, w.runCommand(path), ""
	explore.Index(f, scenariofiles.FindingRecord{Scenario: path, Repository: w.Subject.Operator.Dir, Project: w.Subject.Project.Path, Variant: scenariofiles.All})
}

// Cache saves a finding in the user's cache, with its own copy of the CRDs and trees that it needs. save writes the
// finding to the given folders, and sets f.File.
func (w *Folders) Cache(f *finding.Finding, save func(*Folders) error) {
	explore.Cache(f, w.Subject.Operator.Dir, func(dir string) (scenariofiles.FindingRecord, error) {
		cached := *w
		cached.Found, cached.support, cached.crds = dir, filepath.Join(dir, supportFolder), crdLayout{}
		cached.isUsual = false
		err := save(&cached)
		return cached.recordOf(f.File), err
	})
}

// recordOf returns how to replay a scenario that was saved in these folders.
func (w *Folders) recordOf(path string) scenariofiles.FindingRecord {
	r := scenariofiles.FindingRecord{Scenario: path, Repository: w.Subject.Operator.Dir, Project: w.Subject.Project.Path, Variant: scenariofiles.All}
	if w.Subject.Installing {
		r.Project = w.Subject.ProjectPath()
	} else if !w.Subject.ProjectIsCurrent() {
		r.Trees.File = filepath.Join(w.support, setup.TreesFile)
	}
	return r
}

// save writes a finding as a regression test. It keeps only the check that fails, so that the
// operator can change in other ways without breaking the test.
func (w *Folders) save(about *finding.Report, f *finding.Finding, draft finding.Draft) error {
	path := w.pathOf(about, f)
	text, err := draft.Render(f, path)
	if err != nil {
		return err
	}
	doc, err := w.Relocate(text, path)
	if err != nil {
		return err
	}
	keepCheck(doc.Root, f.Cause.Check)
	if len(f.Schedule) == 0 { // a finding with faults tolerates every event that fails
		history.AllowRejection(doc.Root, w.Subject.Operator.CRDs, f.Cause.Check)
	}
	if f.Cause.Check != check.NoForbidden && !w.Permissions.Observable && !w.Subject.Project.RBAC.Enforced() { // the file's copy of the roles would become outdated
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
	view.Replay = ""
	if view.Source != nil {
		source := *view.Source
		source.File, view.Source = run.SeenFrom(w.Subject.Operator.Dir, source.File), &source
	}
	comment := yamledit.Comment(fmt.Sprintf("\n%s\nThis scenario is a regression test: it fails until the bug is fixed.", view.Text()))
	written, err := w.Export(path, append([]byte(comment), text...))
	if err != nil {
		return err
	}
	f.File, f.Replay = path, w.ReplayCommand(path)
	if written {
		return draft.Verify(f)
	}
	return nil
}

// Standalone returns the scenario of a run under a new name, with its seed and without fixtures.
func Standalone(r *run.Result, name string) ([]byte, error) {
	text, err := r.Scenario.FileText()
	if err != nil {
		return nil, err
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	InlineFixtures(doc, r.Scenario)
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", name, "")
	yamledit.Set(doc.Root, "seed", r.Seed, "until")
	return doc.Bytes()
}

// InlineFixtures writes the objects of a scenario's fixtures into its text.
func InlineFixtures(doc *yamledit.Document, loaded *run.LoadedScenario) {
	var objects []map[string]any
	for _, o := range loaded.Given.Objects {
		objects = append(objects, o.Content)
	}
	given := yamledit.Field(doc.Root, "given")
	yamledit.Delete(given, "fixtures")
	yamledit.Set(given, "objects", objects, "")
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
	yamledit.Remove(list, others)
	if len(list.Content) == 0 {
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
