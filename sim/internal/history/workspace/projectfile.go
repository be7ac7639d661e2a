package workspace

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// BaselineFile is the name of the baseline that init creates.
const BaselineFile = "baseline.yaml"

// An Installer writes the files with which init sets up a repository.
type Installer struct {
	Subject *setup.OperatorUnderTest
	Folders *Folders
	// Installation is the installation that the user has chosen with a flag, or "". It becomes an answer.
	Installation string

	// original returns the project file as it was before this command.
	original func() ([]byte, error)
}

// ExportUnlearned saves the scenarios that have no file yet. Existing files keep the checks that
// an earlier init learned.
func (in *Installer) ExportUnlearned() error {
	for _, sc := range history.All(in.Subject.Operator) {
		if was, _ := generated.AuthorOf(filepath.Join(ScenariosIn(in.Folders.Keep), sc.Name+".yaml")); was != generated.Absent || sc.Redundant() || sc.Sample.Base != nil {
			continue
		}
		if err := in.Folders.ExportScenario(sc); err != nil {
			return err
		}
	}
	return nil
}

// RelocateFindings makes the unedited saved findings use the same CRDs as the scenarios. Those that
// try --keep saved before init refer to a copy, which would become outdated.
func (in *Installer) RelocateFindings() error {
	for _, path := range scenariofiles.SavedFindings(&project.File{Findings: in.Folders.Found}) {
		if was, _ := generated.AuthorOf(path); was != generated.Generated {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		_, body, _ := bytes.Cut(text, []byte("\n"))
		doc, err := in.Folders.Relocate(body, path)
		if err == nil {
			body, err = doc.Bytes()
		}
		if err == nil {
			_, err = in.Folders.Export(path, body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CreateIfMissing writes a file that does not exist or is empty.
func CreateIfMissing(path, text string) error {
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		return nil
	}
	if err := wholefile.Folder(filepath.Dir(path)); err != nil {
		return err
	}
	return wholefile.Replace(path, []byte(text))
}

// WriteProject writes vmreplay.yaml. An existing file keeps its keys and comments: it gets the
// keys that it lacks, and the pods that have changed. A second call replaces what the first has added.
func (in *Installer) WriteProject() error {
	path := in.Subject.ProjectPath()
	wanted, err := in.sketch(filepath.Dir(path))
	if err != nil {
		return err
	}
	if in.original == nil {
		in.original = sync.OnceValues(func() ([]byte, error) { return os.ReadFile(path) })
	}
	text, err := in.original()
	merged := wanted
	if err == nil {
		if merged, err = in.mergeProject(text, wanted); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if merged, err = in.withInstallation(merged); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if !bytes.Equal(merged, text) {
		if err := wholefile.Replace(path, merged); err != nil {
			return err
		}
	}
	installed, err := (&project.Sketch{Programs: in.Subject.Installed}).YAML()
	if err != nil {
		return err
	}
	comment := yamledit.Comment("What the installation gave the programs when init last ran. Comparing it with " + project.Name + "\nshows what you changed there. Edit that file, not this one.")
	_, err = in.Folders.Export(filepath.Join(in.Folders.Keep, setup.InstalledFile), append([]byte(comment), installed...))
	return err
}

// withInstallation returns a project file whose answers name the chosen installation.
func (in *Installer) withInstallation(text []byte) ([]byte, error) {
	if in.Installation == "" {
		return text, nil
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	const key = "installation"
	path := filepath.ToSlash(filepath.Clean(in.Installation))
	if list := yamledit.Field(doc.Root, operator.AnswersKey); list != nil {
		if i := slices.IndexFunc(list.Content, func(n *yaml.Node) bool { return yamledit.Field(n, key) != nil }); i >= 0 {
			yamledit.Set(list.Content[i], key, path, "")
			return doc.Bytes()
		}
	}
	yamledit.Append(doc.Root, operator.AnswersKey, []map[string]string{{key: path}}, "")
	return doc.Bytes()
}

// sketch returns the project file for a repository that has none.
func (in *Installer) sketch(dir string) ([]byte, error) {
	crds, err := in.Folders.exportCRDs()
	if err != nil {
		return nil, err
	}
	sketch := project.Sketch{Programs: setup.AnswersOf(in.Subject).ProjectPrograms(), InstalledBy: in.Subject.Operator.Source, Findings: run.SeenFrom(dir, in.Folders.Found)}
	for _, path := range crds {
		sketch.CRDs = append(sketch.CRDs, run.SeenFrom(dir, path))
	}
	if _, err := os.Stat(ScenariosIn(in.Folders.Keep)); err == nil {
		sketch.Scenarios = []string{run.SeenFrom(dir, ScenariosIn(in.Folders.Keep))}
	}
	return sketch.YAML()
}

// mergeProject adds what wanted has to the user's file. It returns text itself if nothing changes.
func (in *Installer) mergeProject(text, wanted []byte) ([]byte, error) {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	want, err := yamledit.Parse(wanted)
	if err != nil {
		return nil, err
	}
	changed := false
	for pair := range slices.Chunk(want.Root.Content, 2) {
		key, value := pair[0].Value, pair[1]
		switch have := yamledit.Field(doc.Root, key); {
		case have == nil:
			doc.Root.Content, changed = append(doc.Root.Content, pair...), true
		case key == "trees":
			changed = in.mergeTrees(have, value) || changed
		case key == "crds":
			changed = addPaths(have, value) || changed
		case key == "scenarios" && !in.listsScenarios():
			have.Content, changed = append(have.Content, value.Content...), true
		}
	}
	if !changed {
		return text, nil
	}
	return doc.Bytes()
}

// addPaths appends the wanted paths that no listed path contains, such as the CRDs of a new dependency.
func addPaths(have, want *yaml.Node) (changed bool) {
	for _, path := range want.Content {
		if !slices.ContainsFunc(have.Content, func(listed *yaml.Node) bool { return filepath.IsLocal(run.SeenFrom(listed.Value, path.Value)) }) {
			have.Content, changed = append(have.Content, path), true
		}
	}
	return changed
}

// listsScenarios reports whether the project already includes the generated scenarios.
func (in *Installer) listsScenarios() bool {
	return slices.ContainsFunc(in.Subject.Project.Scenarios, func(dir string) bool {
		return filepath.IsLocal(run.SeenFrom(dir, ScenariosIn(in.Folders.Keep))) || userfile.Absolute(dir) == userfile.Absolute(filepath.Join(in.Folders.Keep, setup.FormerScenariosFolder))
	})
}

// mergeTrees adds the missing trees, and replaces the pods that have changed. The wanted pods
// already include the user's edits.
func (in *Installer) mergeTrees(have, want *yaml.Node) (changed bool) {
	for i, p := range setup.AnswersOf(in.Subject).ProjectPrograms() {
		at := slices.IndexFunc(have.Content, func(n *yaml.Node) bool { return yamledit.Text(n, "name") == p.Name })
		switch pod := setup.PodOf(in.Subject.Project, p.Name); {
		case at < 0:
			have.Content, changed = append(have.Content, want.Content[i]), true
		case in.Subject.Tree != nil && pod != nil && !setup.SamePod(pod, p.Pod):
			yamledit.Update(yamledit.Field(have.Content[at], "main"), yamledit.Field(want.Content[i], "main"))
			changed = true
		}
	}
	return changed
}
