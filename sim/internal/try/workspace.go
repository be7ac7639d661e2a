package try

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// The layout of a folder with generated files.
const (
	scenariosFolder = "scenarios"
	// formerScenariosFolder is the name that release 1c90397 used. It remains as a link.
	formerScenariosFolder = "stories"
	foundFolder           = "found"
	// supportFolder holds what the findings of --out need. Commands do not look for scenarios in
	// folders that start with an underscore.
	supportFolder = "_operator"
	treesFile     = "trees.yaml"
	bindingFile   = "operator_test.go"
)

// A workspace holds the folders of a session. Every run uses the files in temp. Only finished
// files are copied to the other folders, so an interrupted session never degrades them.
type workspace struct {
	temp string
	// keep receives the scenarios, found the findings, and support the CRDs and trees that both
	// need. Each may be "".
	keep, found, support string
	// home is the folder of an earlier init or --keep, whose edited files apply. It may be "".
	home string

	installed []project.Program // the programs as discovery found them
	exported  map[string]string // paths in keep, by scenario name
	crds      crdLayout
	findings  int    // how many findings have been numbered
	trees     []byte // the content of the trees file in temp
}

// scenariosIn returns the folder for scenarios in dir.
func scenariosIn(dir string) string {
	if info, err := os.Lstat(filepath.Join(dir, formerScenariosFolder)); err == nil && info.IsDir() {
		return filepath.Join(dir, formerScenariosFolder)
	}
	return filepath.Join(dir, scenariosFolder)
}

// writeInputs writes what every scenario needs into the temporary folder.
func (s *session) writeInputs() error {
	if err := errors.Join(workload.WriteInstallation(s.files.temp, s.operator), workload.WriteCRDs(s.files.temp, s.operator.CRDs)); err != nil {
		return err
	}
	if s.files.home != "" {
		path := filepath.Join(s.files.home, workload.InstallationFile)
		if was, err := originOf(path); err != nil {
			return err
		} else if was == edited || was == handWritten {
			if err := copyFile(path, filepath.Join(s.files.temp, workload.InstallationFile)); err != nil {
				return err
			}
		}
	}
	text, err := s.treesText(s.operator.Dir)
	if err != nil {
		return err
	}
	if !bytes.Equal(text, s.files.trees) { // a pod or a companion has changed
		s.source.Close()
	}
	s.files.trees = text
	return wholefile.Replace(filepath.Join(s.files.temp, treesFile), text)
}

func copyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return wholefile.Replace(to, text)
}

func (s *session) treesText(repository string) ([]byte, error) {
	return (&project.Sketch{Programs: s.programs(repository), InstalledBy: s.operator.Source}).YAML()
}

// writeScenario writes a scenario into the temporary folder.
func (s *session) writeScenario(sc *workload.Scenario) (path string, err error) {
	text, err := s.scenarioText(sc)
	if err != nil {
		return "", err
	}
	name := scenariosFolder + "/" + sc.Name + ".yaml"
	return filepath.Join(s.files.temp, name), workload.WriteFile(s.files.temp, name, text)
}

// scenarioText renders a scenario for a folder beside crds and fixtures.
func (s *session) scenarioText(sc *workload.Scenario) ([]byte, error) {
	text, err := sc.YAML()
	if err == nil && s.guide != nil {
		text, err = s.guide.Amend(text)
	}
	if err != nil || s.treeName() == plan.OperatorTree || len(s.project.Trees) == 1 {
		return text, err
	}
	// The operator's tree is not the project's default, so the scenario has to name it.
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	own := yamledit.Field(doc.Root, "controllers").Content[0]
	yamledit.Delete(own, "type")
	yamledit.Set(own, "tree", s.treeName(), "")
	return doc.Bytes()
}

// export copies a file to a lasting folder, unless the user owns the file there.
func (s *session) export(path string, body []byte) (written bool, _ error) {
	written, err := writeGenerated(path, body)
	if err == nil && !written && s.firstTime(path) {
		s.notify(Kept, path+", which you edited or an earlier release wrote; delete it to generate it again")
	}
	return written, err
}

// exportScenario saves a scenario, with the checks that it has learned, in the folder of --keep.
func (s *session) exportScenario(sc *workload.Scenario) error {
	f := &s.files
	if f.keep == "" {
		return nil
	}
	text, err := s.scenarioText(sc)
	if err != nil {
		return err
	}
	path := filepath.Join(scenariosIn(f.keep), sc.Name+".yaml")
	doc, err := s.relocate(text, path)
	if err != nil {
		return err
	}
	if text, err = doc.Bytes(); err != nil {
		return err
	}
	fixture, err := workload.InstallationYAML(s.operator)
	if err != nil {
		return err
	}
	if _, err := s.export(filepath.Join(f.keep, workload.InstallationFile), fixture); err != nil {
		return err
	}
	if _, err := s.export(path, text); err != nil {
		return err
	}
	if f.exported == nil {
		f.exported = map[string]string{}
		// The link fails if the former folder exists, or if the file system has no links.
		_ = os.Symlink(scenariosFolder, filepath.Join(f.keep, formerScenariosFolder))
	}
	f.exported[sc.Name] = path
	return nil
}

// relocate parses a scenario and adapts it to a lasting path. It also saves the CRDs and trees that
// the scenario needs there.
func (s *session) relocate(text []byte, path string) (*yamledit.Document, error) {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	s.Search.Selection.Trees.Isolation.Programs.Mark(doc.Root)
	crds, err := s.exportCRDs()
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, crd := range crds {
		paths = append(paths, sim.SeenFrom(filepath.Dir(path), crd))
	}
	given := yamledit.Field(doc.Root, "given")
	if yamledit.Delete(given, "crds"); len(paths) > 0 {
		yamledit.Set(given, "crds", paths, "fixtures")
	}
	return doc, s.exportTrees()
}

// exportTrees saves how the programs are started, unless vmreplay.yaml says the same.
func (s *session) exportTrees() error {
	if s.installing || s.projectIsCurrent() {
		return nil
	}
	text, err := s.treesText(sim.SeenFrom(s.files.support, s.operator.Dir))
	if err != nil {
		return err
	}
	if _, err := s.export(filepath.Join(s.files.support, treesFile), text); err != nil || s.files.keep == "" || s.tree != nil {
		return err
	}
	binding, err := tree.Bind(s.sourceTree(), "main", s.operator.Pod)
	if err != nil {
		return err
	}
	// The constraint hides the file from go test, go vet and go mod tidy. vmreplay ignores it.
	_, err = s.export(filepath.Join(s.files.keep, bindingFile), append([]byte("\n//go:build ignore\n\n"), binding...))
	return err
}

// removeOutdated deletes the generated scenarios that this session did not generate again.
func (s *session) removeOutdated() error {
	if len(s.files.exported) == 0 || len(s.Choice.Kinds) > 0 || s.findings.blocked {
		return nil
	}
	dir := scenariosIn(s.files.keep)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	current := slices.Collect(maps.Values(s.files.exported))
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if was, _ := originOf(path); was == generated && !slices.Contains(current, path) {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}

// replayCommand returns the command that runs a scenario that this session has saved.
func (s *session) replayCommand(path string) string {
	if s.installing || s.projectIsCurrent() {
		return s.runCommand(path)
	}
	return s.runCommand(path, filepath.Join(s.files.support, treesFile))
}

// runCommand returns the command that runs a scenario from the working directory, with the given
// files of trees.
func (s *session) runCommand(path string, trees ...string) string {
	projectFile := s.project.Path
	if s.installing {
		projectFile = s.projectPath()
	}
	prefix, place := "", relative
	if dir := absolute(filepath.Dir(projectFile)); projectFile != "" && !filepath.IsLocal(sim.SeenFrom(dir, ".")) {
		// The project's stubs and settings apply only within its folder.
		prefix, place = "cd "+report.Quote(dir)+" && ", func(path string) string { return sim.SeenFrom(dir, path) }
	}
	args := []string{place(path)}
	for _, file := range trees {
		args = append(args, "--trees", place(file))
	}
	return prefix + "vmreplay run" + plan.ShellArgs(args)
}
