package setup

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// RunFolder is the temporary folder from which every run reads its scenario, CRDs, installation and programs.
type RunFolder struct {
	Scope     *stop.Scope
	Subject   *OperatorUnderTest
	Isolation isolation.Settings
	// Amendment is added to every scenario before it is written.
	Amendment yamledit.Amendment
	// Dir is the folder. Create sets it.
	Dir string

	// source keeps the built programs from one run to the next.
	source scenariofiles.SharedTree
	// trees is the content of the trees file from which source was built.
	trees []byte
	// crds are the names of the CRDs that have been written.
	crds []string
	// key caches the result of Key without further files, until the inputs are written again.
	key *shard.RunKey
}

// Create creates the folder. The caller must call Close.
func (s *RunFolder) Create() (err error) {
	s.Dir, err = os.MkdirTemp("", "vmreplay-try")
	return err
}

// Close ends the operator's processes and removes the folder.
func (s *RunFolder) Close() {
	s.source.Close()
	_ = os.RemoveAll(s.Dir) // a leftover temporary folder does not change the result
}

// WriteInputs writes what every scenario needs into the temporary folder.
func (s *RunFolder) WriteInputs() error {
	s.key = nil
	if err := errors.Join(history.WriteInstallation(s.Dir, s.Subject.Operator), s.writeCRDs(), s.useEditedInstallation()); err != nil {
		return err
	}
	text, err := s.Subject.TreesText(s.Subject.Operator.Dir)
	if err != nil {
		return err
	}
	if !bytes.Equal(text, s.trees) { // a pod or a companion has changed
		s.source.Close()
	}
	s.trees = text
	return wholefile.Replace(filepath.Join(s.Dir, TreesFile), text)
}

// useEditedInstallation replaces the generated installation with the saved one, if the user has edited that.
func (s *RunFolder) useEditedInstallation() error {
	if s.Subject.Home == "" {
		return nil
	}
	path := filepath.Join(s.Subject.Home, history.InstallationFile)
	if was, err := generated.AuthorOf(path); err != nil || was != generated.Edited && was != generated.HandWritten {
		return err
	}
	if answered := s.Subject.Answered; len(answered) > 0 && s.Subject.Log.FirstTime(path) {
		s.Subject.Log.Notifyf(render.Warning, "%s: the objects of the answers are not added, because you have edited %s; delete that file, or put the objects there", answered[0].Pos, path)
	}
	return CopyFile(path, filepath.Join(s.Dir, history.InstallationFile))
}

// writeCRDs writes the CRDs if they are other ones. A CRD never changes, and encoding a large one takes longer than a run.
func (s *RunFolder) writeCRDs() error {
	crds := s.Subject.Operator.CRDs
	var names []string
	for _, d := range crds {
		names = append(names, d.GetName())
	}
	if names != nil && slices.Equal(s.crds, names) {
		return nil
	}
	err := history.WriteCRDs(s.Dir, crds)
	if err == nil {
		s.crds = names
	}
	return err
}

// WriteScenario writes a scenario into the temporary folder.
func (s *RunFolder) WriteScenario(sc *history.Scenario) (path string, err error) {
	text, err := s.ScenarioText(sc)
	if err != nil {
		return "", err
	}
	return s.write(sc.Name, text)
}

// WriteText is WriteScenario for a scenario that a pack has written.
func (s *RunFolder) WriteText(name string, text []byte) (path string, err error) {
	if text, err = s.adapt(text); err != nil {
		return "", err
	}
	return s.write(name, text)
}

func (s *RunFolder) write(scenario string, text []byte) (path string, err error) {
	name := ScenariosFolder + "/" + scenario + ".yaml"
	return filepath.Join(s.Dir, name), history.WriteFile(s.Dir, name, text)
}

// ScenarioText renders a scenario for a folder beside crds and fixtures.
func (s *RunFolder) ScenarioText(sc *history.Scenario) ([]byte, error) {
	text, err := sc.YAML()
	if err != nil {
		return nil, err
	}
	return s.adapt(text)
}

// adapt applies the Amendment to a scenario, and selects the operator's tree.
func (s *RunFolder) adapt(text []byte) (_ []byte, err error) {
	text, err = s.Amendment.Apply(text)
	if err != nil || s.Subject.TreeName() == scenariofiles.OperatorTree || len(s.Subject.Project.Trees) == 1 {
		return text, err
	}
	// The operator's tree is not the project's default, so the scenario has to name it.
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	own := yamledit.Field(doc.Root, "controllers").Content[0]
	yamledit.Delete(own, "type")
	yamledit.Set(own, "tree", s.Subject.TreeName(), "")
	return doc.Bytes()
}

// OpenProgram opens the source tree of the operator or of a companion, without building it.
func (s *RunFolder) OpenProgram(name string) (*checkout.Subject, error) {
	var scenarios []*run.LoadedScenario // they name the handlers that are compiled in
	selection := s.Selection()
	for _, sc := range s.Subject.Creations() {
		path, err := s.WriteScenario(sc)
		if err != nil {
			return nil, err
		}
		if scenarios, err = selection.Load([]string{path}); err == nil {
			break
		}
	}
	return selection.Trees.OpenAlone(name, scenarios)
}

// ReplayName is the name under which a finding of another revision runs.
const ReplayName = "replay"

// ReplayPath returns the file from which a finding of another revision runs.
func (s *RunFolder) ReplayPath() string {
	return filepath.Join(s.Dir, ScenariosFolder, ReplayName+".yaml")
}

// Selection returns the flags with which scenarios run the operator.
func (s *RunFolder) Selection() scenariofiles.Selection {
	trees := scenariofiles.Trees{Dir: s.Subject.TreeName(), File: filepath.Join(s.Dir, TreesFile), Progress: s.Subject.Progress, Warnings: s.Subject.Progress, Shared: &s.source, Context: s.Scope.Context()}
	trees.Isolation = s.Isolation
	if t := s.Subject.Tree; t != nil {
		trees.Patches, trees.ModFile, trees.Isolate = t.Patches, t.Tree.ModFile, t.Isolate
	}
	return scenariofiles.Selection{CodeSource: scenariofiles.CodeSource{ProjectDir: s.Subject.Operator.Dir, Trees: trees}}
}

// Load writes a scenario and loads it, without building anything.
func (s *RunFolder) Load(sc *history.Scenario) (*run.LoadedScenario, error) {
	path, err := s.WriteScenario(sc)
	if err != nil {
		return nil, err
	}
	return s.LoadFile(path)
}

// LoadFile is Load for a scenario that has been written.
func (s *RunFolder) LoadFile(path string) (*run.LoadedScenario, error) {
	selection := s.Selection()
	loaded, err := selection.Load([]string{path})
	if err != nil {
		return nil, err
	}
	return loaded[0], nil
}

// CopyFile replaces the file to with a copy of the file from.
func CopyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return wholefile.Replace(to, text)
}
