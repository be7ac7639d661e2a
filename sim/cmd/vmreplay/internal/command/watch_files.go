package command

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// files returns the paths to watch: the scenario files and folders, and the fixtures, CRDs,
// source trees and patches that they use.
func (w *ScenarioWatcher) files() []string {
	all := slices.Concat(w.Paths, w.Selection.CRDs)
	if p, err := scenariofiles.Project("."); err == nil && p.Path != "" {
		all = append(append(all, p.Path), p.CRDs...)
	}
	all = append(all, w.sources...)
	all = slices.AppendSeq(all, maps.Values(w.Selection.Trees.RealChoice().Folders()))
	all = append(all, w.Selection.Trees.File)
	if t, err := w.Selection.Trees.Config(); err == nil {
		all = append(all, t.Tree.Dir, t.Binding)
	}
	all = append(all, w.patches()...)
	for _, sc := range w.scenarios {
		all = append(append(all, sc.Pos.File), sc.Given.CRDs...)
		all = append(all, syntax.Texts(sc.Given.Stages)...)
		for _, o := range sc.Given.Objects {
			all = append(all, o.Pos.File)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// patches returns the patch files of the selected tree and of the project's other trees, which --real may run.
func (w *ScenarioWatcher) patches() (files []string) {
	patterns := []string{w.Selection.Trees.Patches}
	if t, err := w.Selection.Trees.Config(); err == nil {
		patterns = append(patterns, t.Patches)
	}
	if p, err := scenariofiles.Project("."); err == nil {
		for _, t := range p.Trees {
			patterns = append(patterns, t.Patches)
		}
	}
	for _, pattern := range patterns {
		matches, _ := filepath.Glob(pattern) // a replay reports a bad pattern
		files = append(files, matches...)
	}
	return files
}

// watched lists the file extensions that matter within a folder. unwatched lists the folders that only tools write
// to.
var (
	watched   = []string{".yaml", ".yml", ".go", ".mod", ".txt"}
	unwatched = []string{".git", "vendor", "node_modules"}
)

// snapshot returns a string that changes when a file in paths, or below them, changes. It follows
// symbolic links, as the go command does.
func snapshot(paths []string) string {
	var b strings.Builder
	entered := map[string]bool{} // the targets of links to folders, so that a link to a parent ends
	var look fs.WalkDirFunc
	look = func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case slices.Contains(unwatched, d.Name()):
			if d.IsDir() {
				return filepath.SkipDir
			}
		case d.Type() == fs.ModeSymlink && userfile.CheckFolder(name) == nil:
			if target := userfile.RealPath(name); !entered[target] {
				entered[target] = true
				return userfile.WalkDir(name, look)
			}
		case d.IsDir():
		case slices.Contains(paths, name), slices.Contains(watched, filepath.Ext(name)):
			b.WriteString(stamp(name))
		}
		return nil //nolint:nilerr // a file that cannot be read now is seen by a later look
	}
	for _, path := range paths {
		if err := filepath.WalkDir(path, look); err != nil {
			fmt.Fprintf(&b, "%s: %v\n", path, err)
		}
	}
	return b.String()
}

// stamp returns a file's name, size and modification time. A file that cannot be read counts as
// absent.
func stamp(name string) string {
	info, err := os.Stat(name)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s %d %d\n", name, info.Size(), info.ModTime().UnixNano())
}

// fingerprint hashes a scenario's file, the objects of its fixtures, and its CRDs.
func fingerprint(sc *run.LoadedScenario) string {
	h := sha256.New()
	if text, err := os.ReadFile(sc.Pos.File); err == nil {
		h.Write(text)
	}
	h.Write([]byte(snapshot(sc.Simulator().CRDs())))
	for _, o := range sc.Given.Objects {
		text, err := json.Marshal(o.Content)
		if err != nil {
			panic("an object of a scenario cannot be encoded as JSON: " + err.Error())
		}
		h.Write(text)
	}
	return string(h.Sum(nil))
}
