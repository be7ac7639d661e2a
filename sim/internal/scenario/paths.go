package scenario

import (
	"bytes"
	"embed"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A Source locates a scenario file and the fixtures available to it.
type Source struct {
	FS       fs.FS
	Name     string // the path within FS
	Fixtures fs.FS

	renames     *migrate.Renames    // the built-in library's table of old names; nil if it has none
	deprecation migrate.Deprecation // set if the file was found by a path of an earlier release
}

// Path returns the file name as shown in reports and positions.
func (s Source) Path() string { return syntax.Display(s.FS, s.Name) }

// A Library holds the scenarios and fixtures that are built into a program. It may be empty.
type Library struct {
	Scenarios, Fixtures embed.FS
	// Renames, if not nil, maps names of an earlier release to current ones. It applies to all
	// scenarios that Open finds, built in or not.
	Renames *migrate.Renames
}

// library is the directory under which built-in scenarios are shown.
const library = "scenarios"

// Open finds the scenarios in the given files and directories, or all built-in scenarios if paths
// is empty. A path that does not exist on disk may refer to built-in scenarios in the form that
// reports print: "scenarios/DIR/NAME.yaml".
//
// A scenario's fixtures are looked up first in the directory "fixtures" of its nearest ancestor
// directory that has one, then in the library. The error is an Errors.
func (l Library) Open(paths []string) ([]Source, error) {
	if len(paths) == 0 {
		all, err := l.builtIn(".")
		return l.withRenames(all), err
	}
	var all []Source
	var errs Errors
	seen := map[string]bool{}
	for _, p := range paths {
		sources, err := l.open(p)
		problems, _ := errors.AsType[Errors](err)
		errs = append(errs, problems...)
		for _, s := range sources {
			if id := userfile.Absolute(s.Path()); !seen[id] {
				seen[id] = true
				all = append(all, s)
			}
		}
	}
	return l.withRenames(all), errs.OrNil()
}

func (l Library) withRenames(all []Source) []Source {
	for i := range all {
		all[i].renames = l.Renames
	}
	return all
}

func (l Library) open(p string) ([]Source, error) {
	dir, name := filepath.Split(p)
	info, err := os.Stat(p)
	if err == nil && info.IsDir() {
		dir, name = p, "."
	}
	// A built-in path is the library's directory followed by a name within it.
	within, isNamed := strings.CutPrefix(filepath.ToSlash(filepath.Clean(p))+"/", library+"/")
	if within = path.Clean(within); isNamed && errors.Is(err, fs.ErrNotExist) {
		if _, err := fs.Stat(l.Scenarios, within); err == nil {
			return l.builtIn(within)
		}
		if all, err := l.renamed(within); len(all) > 0 || err != nil {
			return all, err
		}
	}
	return find(OnDisk(filepath.Clean(dir)), name, l.fixturesFor)
}

func (l Library) builtIn(name string) ([]Source, error) {
	return find(folder{l.Scenarios, library}, name, func(string) fs.FS { return l.fixtures() })
}

func (l Library) fixtures() folder { return folder{l.Fixtures, "fixtures"} }

// fixturesFor returns the fixtures available to the scenario in file. If file is a relative path,
// messages show the fixtures with relative paths too.
func (l Library) fixturesFor(file string) fs.FS {
	for dir := filepath.Dir(file); ; dir = filepath.Join(dir, "..") {
		own, tree := filepath.Join(dir, "fixtures"), userfile.Absolute(dir)
		if info, err := os.Stat(own); err == nil && info.IsDir() {
			if there, err := filepath.EvalSymlinks(tree); err == nil {
				return layers{{confined{there}, own}, l.fixtures()}
			}
		}
		if tree == filepath.Dir(tree) {
			return l.fixtures()
		}
	}
}

// find returns the scenarios below the directory root, sorted by path, or root itself if it is a
// file. It skips directories named "fixtures" or starting with "." or "_", and manifests such as CRDs. It fails if a directory
// has no scenarios.
func find(fsys fs.FS, root string, fixtures func(file string) fs.FS) ([]Source, error) {
	source := func(name string) Source {
		return Source{FS: fsys, Name: name, Fixtures: fixtures(syntax.Display(fsys, name))}
	}
	if info, err := fs.Stat(fsys, root); err != nil || !info.IsDir() {
		return []Source{source(root)}, nil //nolint:nilerr // Load reads the file, and says what is wrong with it
	}
	var all []Source
	var errs Errors
	report := func(name, message string) {
		at := Pos{File: syntax.Display(fsys, name), Line: 1, Column: 1}
		errs = append(errs, &Error{Pos: at, Message: message})
	}
	isSkipped := func(folder string) bool { return folder == "fixtures" || strings.ContainsAny(folder[:1], "._") }
	walk := func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			report(name, "the folder cannot be read: "+err.Error())
		case entry.IsDir() && name != root && isSkipped(entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || holdsManifests(fsys, name):
		case path.Ext(name) == ".yaml":
			// vmreplay test saves the findings of a suite as testdata/vmreplay/ID.yaml.
			isID, _ := path.Match(strings.Repeat("[0-9a-f]", 8)+".yaml", entry.Name())
			if !isID || !strings.HasSuffix(path.Dir(syntax.Display(fsys, name)), "testdata/vmreplay") {
				all = append(all, source(name))
			}
		case path.Ext(name) == ".yml":
			report(name, "scenario files must end in .yaml: rename it")
		}
		return nil
	}
	_ = fs.WalkDir(fsys, root, walk) // walk reports its own errors
	if len(all) == 0 && len(errs) == 0 {
		report(root, "there is no scenario in this folder: expected a file that ends in .yaml")
	}
	slices.SortFunc(all, func(a, b Source) int { return strings.Compare(a.Name, b.Name) })
	return all, errs.OrNil()
}

// holdsManifests reports whether a YAML file has only objects of other APIs. A scenario with a mistake in its apiVersion or its kind
// does not count, so that loading reports the mistake.
func holdsManifests(fsys fs.FS, name string) bool {
	isYAML := path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"
	if info, err := fs.Stat(fsys, name); err != nil || !info.Mode().IsRegular() || !isYAML {
		return false
	}
	text, err := fs.ReadFile(fsys, name)
	if err != nil || bytes.Contains(text, []byte(APIVersion)) {
		return false
	}
	objects, err := manifest.Objects(name, text)
	return err == nil && len(objects) > 0 && !slices.ContainsFunc(objects, func(o *yaml.Node) bool {
		kind := yamledit.Text(o, "kind")
		return yamledit.Text(o, "apiVersion") == "" || kind == "" || kind == KindScenario || yamledit.Field(o, "expect") != nil
	})
}
