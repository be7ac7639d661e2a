package workspace

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// The layout of a folder with generated files.
const (
	foundFolder = "found"
	// supportFolder holds what the findings of --out need. Commands do not look for scenarios in
	// folders that start with an underscore.
	supportFolder = "_operator"
	bindingFile   = "operator_test.go"
)

// Folders are the places where scenarios and findings outlast the command. Only finished files are copied there from
// the setup.RunFolder, so an interrupted command never degrades them.
type Folders struct {
	Log         *render.Log
	Subject     *setup.OperatorUnderTest
	Permissions *setup.Permissions
	Scratch     *setup.RunFolder

	// Keep receives the scenarios, and Found the findings. Each may be "".
	Keep, Found string
	// Exported holds the paths of the scenarios that were saved in Keep, by their name.
	Exported map[string]string
	// kept are the saved scenarios that this command leaves as they are.
	kept []string
	// created are the files of findings that this command has added to Found.
	created []string

	// support receives the CRDs and the trees file that saved scenarios and findings need. It may be "".
	support string
	crds    crdLayout
	// isUsual reports that Found is the project's usual folder, although Keep is "".
	isUsual bool
}

// Choose decides where files are saved, and checks that they can be. keep and out are the values of --keep and
// --out, and initFolder is the folder of init.
func (w *Folders) Choose(keep, out, initFolder string) error {
	s := w.Subject
	w.Keep = keep
	ownProject := s.Project.Path == s.ProjectPath() // otherwise the project file is in a folder above the operator
	if s.Project.Findings != "" && (ownProject || s.Tree != nil) {
		s.Home = filepath.Dir(s.Project.Findings)
	}
	if s.Installing {
		if ownProject && s.Tree == nil && len(s.Project.Trees) > 0 {
			return fmt.Errorf("%s: expected a tree that runs the main function of %s, found only others: add one with \"main: {}\", or remove the key trees", s.Project.Path, s.SourceTree().Package)
		}
		w.Keep = cmp.Or(s.Home, userfile.Relative(filepath.Join(s.Operator.Dir, initFolder)))
		if err := wholefile.Check(s.ProjectPath()); err != nil {
			return fmt.Errorf("init needs a writable repository: %w", err)
		}
	}
	if w.Keep != "" {
		if err := wholefile.CheckFolder(w.Keep); err != nil {
			return err
		}
		w.support, w.Found = w.Keep, filepath.Join(w.Keep, foundFolder)
		if s.Installing || s.Home == "" {
			s.Home = w.Keep
		}
		if userfile.Absolute(filepath.Dir(s.Project.Findings)) == userfile.Absolute(w.Keep) {
			w.Found = cmp.Or(s.Project.Findings, w.Found)
		}
	}
	if out != "" {
		w.support, w.Found = cmp.Or(w.Keep, filepath.Join(out, supportFolder)), out
	}
	return nil
}

// ChooseUsual makes the findings go to the project's folder of findings, or to the folder that init would make it. Call it after
// Choose. It saves no scenario, so that those which init has recorded stay as they are.
func (w *Folders) ChooseUsual() error {
	s := w.Subject
	w.Found = s.Project.Findings
	if s.Home == "" {
		w.Found = UsualFindings(s.Operator.Dir)
	}
	w.support = filepath.Join(w.Found, supportFolder)
	w.isUsual = true
	if err := wholefile.CheckFolder(w.Found); err != nil {
		return fmt.Errorf("--save: %w", err)
	}
	return nil
}

// SavedFindings returns the saved findings of the repository in dir. If its project file names no folder for them, they are
// where --save puts them.
func SavedFindings(p *project.File, dir string) []string {
	return scenariofiles.SavedFindings(&project.File{Findings: cmp.Or(p.Findings, UsualFindings(dir))})
}

// UsualFindings returns the folder of findings that init gives the repository in dir.
func UsualFindings(dir string) string {
	return userfile.Relative(filepath.Join(dir, filepath.Dir(scenariofiles.DefaultScenarios), foundFolder))
}

// TreesBeside returns the file that describes the operator for the findings in a folder, if no project file does.
func TreesBeside(findings string) string {
	return filepath.Join(findings, supportFolder, setup.TreesFile)
}

// IsOfOtherProgram reports whether a saved finding is about another main package than the subject, although no project file
// says so. The finding itself only calls its program "operator".
func IsOfOtherProgram(s *setup.OperatorUnderTest, finding string) bool {
	if s.Tree != nil {
		return false
	}
	saved, err := project.Load(TreesBeside(filepath.Dir(finding)), packs.Simulator().Catalog())
	if err != nil || len(saved.Trees) == 0 { // nothing then speaks against the subject
		return false
	}
	own := filepath.Clean(s.SourceTree().Package)
	return !slices.ContainsFunc(saved.Trees, func(t project.Tree) bool {
		return t.Name == s.TreeName() && filepath.Clean(t.Tree.Package) == own
	})
}

// ReplacedByUser reports whether the project has an edited version of a generated scenario. That version runs instead
// of the generated one.
func (w *Folders) ReplacedByUser(name string) bool {
	if w.Subject.Tree == nil || w.Subject.Installing {
		return false
	}
	return slices.ContainsFunc(w.Subject.Project.Scenarios, func(dir string) bool {
		was, _ := generated.AuthorOf(filepath.Join(dir, name+".yaml"))
		return was == generated.Edited
	})
}

// ScenariosIn returns the folder for scenarios in dir.
func ScenariosIn(dir string) string {
	if info, err := os.Lstat(filepath.Join(dir, setup.FormerScenariosFolder)); err == nil && info.IsDir() {
		return filepath.Join(dir, setup.FormerScenariosFolder)
	}
	return filepath.Join(dir, setup.ScenariosFolder)
}

// Export copies a file to a lasting folder, unless the user owns the file there.
func (w *Folders) Export(path string, body []byte) (written bool, _ error) {
	written, err := generated.Write(path, body)
	if err == nil && !written && w.Log.FirstTime(path) {
		w.Log.Notify(render.Kept, path+", which you edited or an earlier release wrote; delete it to generate it again")
	}
	return written, err
}

// ExportScenario saves a scenario, with the checks that it has learned, in the folder of --keep.
func (w *Folders) ExportScenario(sc *history.Scenario) error {
	if w.Keep == "" {
		return nil
	}
	text, err := w.Scratch.ScenarioText(sc)
	if err != nil {
		return err
	}
	return w.exportText(sc.Name, text)
}

// ExportFile is ExportScenario for a file in the temporary folder.
func (w *Folders) ExportFile(name, path string) error {
	text, err := os.ReadFile(path)
	if err != nil || w.Keep == "" {
		return err
	}
	return w.exportText(name, text)
}

func (w *Folders) exportText(name string, text []byte) error {
	path := filepath.Join(ScenariosIn(w.Keep), name+".yaml")
	doc, err := w.Relocate(text, path)
	if err != nil {
		return err
	}
	if text, err = doc.Bytes(); err != nil {
		return err
	}
	fixture, err := history.InstallationYAML(w.Subject.Operator)
	if err != nil {
		return err
	}
	if _, err := w.Export(filepath.Join(w.Keep, history.InstallationFile), fixture); err != nil {
		return err
	}
	if _, err := w.Export(path, text); err != nil {
		return err
	}
	if w.Exported == nil {
		w.Exported = map[string]string{}
	}
	w.Exported[name] = path
	return nil
}

// Relocate parses a scenario and adapts it to a lasting path. It also saves the CRDs and trees that
// the scenario needs there.
func (w *Folders) Relocate(text []byte, path string) (*yamledit.Document, error) {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	w.Scratch.Isolation.Programs.Mark(doc.Root)
	crds, err := w.exportCRDs()
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, crd := range crds {
		paths = append(paths, run.SeenFrom(filepath.Dir(path), crd))
	}
	given := yamledit.Field(doc.Root, "given")
	yamledit.Delete(given, "crds")
	if len(paths) > 0 {
		yamledit.Set(given, "crds", paths, "fixtures")
	}
	return doc, w.exportTrees()
}

// exportTrees saves how the programs are started, unless vmreplay.yaml says the same.
func (w *Folders) exportTrees() error {
	if w.Subject.Installing || w.Subject.ProjectIsCurrent() {
		return nil
	}
	text, err := w.Subject.TreesText(run.SeenFrom(w.support, w.Subject.Operator.Dir))
	if err != nil {
		return err
	}
	needsBinding := w.Keep != "" && w.Subject.Tree == nil && w.Subject.Operator.Profile == nil // a plain binding would lack the pack's fakes
	if _, err := w.Export(filepath.Join(w.support, setup.TreesFile), text); err != nil || !needsBinding {
		return err
	}
	binding, err := checkout.Bind(w.Subject.SourceTree(), "main", w.Subject.Operator.Pod)
	if err != nil {
		return err
	}
	// The constraint hides the file from go test, go vet and go mod tidy. vmreplay ignores it.
	_, err = w.Export(filepath.Join(w.Keep, bindingFile), append([]byte("\n//go:build ignore\n\n"), binding...))
	return err
}

// KeepScenario protects the saved file of a scenario from RemoveOutdated if init has set up the folder, and reports
// whether it did.
func (w *Folders) KeepScenario(sc *history.Scenario) bool {
	if w.Keep == "" {
		return false
	}
	path := filepath.Join(ScenariosIn(w.Keep), sc.Name+".yaml")
	for _, needed := range []string{path, filepath.Join(w.Keep, setup.InstalledFile)} {
		if _, err := os.Stat(needed); err != nil {
			return false
		}
	}
	w.kept = append(w.kept, path)
	return true
}

// RemoveOutdated deletes the generated scenarios that were not generated again.
func (w *Folders) RemoveOutdated() error {
	if len(w.Exported) == 0 || w.Subject.Selected.IsNarrow() {
		return nil
	}
	dir := ScenariosIn(w.Keep)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	current := slices.Concat(slices.Collect(maps.Values(w.Exported)), w.kept)
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if was, _ := generated.AuthorOf(path); was == generated.Generated && !slices.Contains(current, path) {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}

// ReplayCommand returns the command that runs a scenario that was saved in these folders.
func (w *Folders) ReplayCommand(path string) string {
	if w.Subject.Installing || w.Subject.ProjectIsCurrent() {
		return w.runCommand(path)
	}
	return w.runCommand(path, filepath.Join(w.support, setup.TreesFile))
}

// runCommand returns the command that runs a scenario from the working directory, with the given
// files of trees.
func (w *Folders) runCommand(path string, trees ...string) string {
	projectFile := w.Subject.Project.Path
	if w.Subject.Installing {
		projectFile = w.Subject.ProjectPath()
	}
	prefix, place := "", userfile.Relative
	if dir := userfile.Absolute(filepath.Dir(projectFile)); projectFile != "" && !filepath.IsLocal(run.SeenFrom(dir, ".")) {
		// The project's stubs and settings apply only within its folder.
		prefix, place = "cd "+shellword.Quote(dir)+" && ", func(path string) string { return run.SeenFrom(dir, path) }
	}
	args := []string{place(path)}
	for _, file := range trees {
		args = append(args, "--trees", place(file))
	}
	return prefix + "vmreplay run" + scenariofiles.ShellArgs(args)
}
