package try

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

// writeProject writes vmreplay.yaml. An existing file keeps its keys and comments: it gets the
// keys that it lacks, and the pods that have changed.
func (s *session) writeProject() error {
	path := s.projectPath()
	wanted, err := s.sketch(filepath.Dir(path))
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	merged := wanted
	if err == nil {
		if merged, err = s.mergeProject(text, wanted); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if !bytes.Equal(merged, text) {
		if err := wholefile.Replace(path, merged); err != nil {
			return err
		}
	}
	base, err := (&project.Sketch{Programs: s.files.installed}).YAML()
	if err != nil {
		return err
	}
	comment := yamledit.Comment("What the installation gave the programs when init last ran. Comparing it with " + project.Name + "\nshows what you changed there. Edit that file, not this one.")
	_, err = s.export(filepath.Join(s.files.keep, installedFile), append([]byte(comment), base...))
	return err
}

// sketch returns the project file for a repository that has none.
func (s *session) sketch(dir string) ([]byte, error) {
	crds, err := s.exportCRDs()
	if err != nil {
		return nil, err
	}
	sketch := project.Sketch{Programs: s.programs(""), InstalledBy: s.operator.Source, Findings: sim.SeenFrom(dir, s.files.found)}
	for _, path := range crds {
		sketch.CRDs = append(sketch.CRDs, sim.SeenFrom(dir, path))
	}
	if _, err := os.Stat(scenariosIn(s.files.keep)); err == nil {
		sketch.Scenarios = []string{sim.SeenFrom(dir, scenariosIn(s.files.keep))}
	}
	return sketch.YAML()
}

// mergeProject adds what wanted has to the user's file. It returns text itself if nothing changes.
func (s *session) mergeProject(text, wanted []byte) ([]byte, error) {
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
			changed = s.mergeTrees(have, value) || changed
		case key == "scenarios" && !s.listsScenarios():
			have.Content, changed = append(have.Content, value.Content...), true
		}
	}
	if !changed {
		return text, nil
	}
	return doc.Bytes()
}

// listsScenarios reports whether the project already includes the generated scenarios.
func (s *session) listsScenarios() bool {
	return slices.ContainsFunc(s.project.Scenarios, func(dir string) bool {
		return filepath.IsLocal(sim.SeenFrom(dir, scenariosIn(s.files.keep))) || absolute(dir) == absolute(filepath.Join(s.files.keep, formerScenariosFolder))
	})
}

// mergeTrees adds the missing trees, and replaces the pods that have changed. The wanted pods
// already include the user's edits.
func (s *session) mergeTrees(have, want *yaml.Node) (changed bool) {
	for i, p := range s.programs("") {
		at := slices.IndexFunc(have.Content, func(n *yaml.Node) bool { return yamledit.Text(n, "name") == p.Name })
		switch pod := podOf(s.project, p.Name); {
		case at < 0:
			have.Content, changed = append(have.Content, want.Content[i]), true
		case s.tree != nil && pod != nil && !samePod(pod, p.Pod):
			yamledit.Update(yamledit.Field(have.Content[at], "main"), yamledit.Field(want.Content[i], "main"))
			changed = true
		}
	}
	return changed
}
