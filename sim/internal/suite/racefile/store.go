package racefile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// Folder holds the saved findings of a package.
const Folder = "testdata/vmreplay"

// The cache has two files for a finding: its text, and the folder of its module.
const cachedText, cachedModule = "race.yaml", "module"

// Remember puts a race into the cache, so that Find knows its ID.
func Remember(s *suite.BuiltSuite, r *races.Race) error {
	_, err := Of(s, r).Cache()
	return err
}

// RememberText is like Remember, for the content of a file that another machine has made for the package in dir.
func RememberText(dir, content string) error {
	if _, err := os.Stat(dir); err != nil {
		return err
	}
	f, err := read(fstest.MapFS{cachedText: {Data: []byte(content)}}, cachedText)
	if err == nil {
		f.Dir = userfile.Absolute(dir)
		_, err = f.Cache()
	}
	return err
}

// Cache puts the finding into the cache, and returns its path there.
func (f *RaceFile) Cache() (string, error) { return f.cacheAs(f.Race.ID) }

// Supersede is like Cache, but also lets the provisional ID of an unfinished analysis name the finding.
func (f *RaceFile) Supersede(provisional string) (string, error) {
	if _, err := f.cacheAs(provisional); err != nil {
		return "", err
	}
	return f.Cache()
}

func (f *RaceFile) cacheAs(id string) (string, error) {
	module := f.moduleDir()
	if _, err := scenariofiles.AddFindingFile(module, id, cachedModule, []byte(module)); err != nil {
		return "", err
	}
	return scenariofiles.AddFindingFile(module, id, cachedText, []byte(f.Text()))
}

// Save writes the finding into its package's Folder, and returns its path there. If it replaces a file, the finding stays
// accepted. It replaces no damaged file, which may hold the user's edits.
func (f *RaceFile) Save() (string, error) {
	path, kept := filepath.Join(f.Dir, Folder, f.Race.ID+".yaml"), *f
	if userfile.Exists(path) {
		earlier, err := open(path)
		if err != nil {
			return "", err
		}
		kept.Accepted = cmp.Or(earlier.Accepted, f.Accepted)
		text, _ := os.ReadFile(path) // open has just read it
		hasSecret := mask.Text(string(text)) != string(text)
		if kept.Text() == earlier.Text() && !hasSecret { // the user's comments stay
			return path, nil
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return "", err
	}
	return path, wholefile.Replace(path, []byte(kept.Text()))
}

// Saved returns the saved findings of the package in dir. It also returns the intact ones if some are damaged.
func Saved(dir string) (all []*RaceFile, _ error) {
	entries, err := os.ReadDir(filepath.Join(dir, Folder))
	if err != nil && userfile.Exists(filepath.Join(dir, Folder)) {
		return nil, err
	}
	var damaged scenario.Errors
	for _, e := range entries {
		path := filepath.Join(dir, Folder, e.Name())
		isYAML := filepath.Ext(path) == ".yaml" || filepath.Ext(path) == ".yml"
		if isYAML && e.Name()[0] != '.' && isFinding(path) {
			f, err := open(path)
			if problems, is := errors.AsType[scenario.Errors](err); is {
				damaged = append(damaged, problems...)
			} else if err != nil {
				return all, err
			} else {
				all = append(all, f)
			}
		}
	}
	return all, damaged.OrNil()
}

// MisplacedIn returns the folder in whose testdata a finding lies where Saved does not look, or "" for any other file of a module.
func MisplacedIn(module, path string) string {
	dir, within, isTestData := strings.Cut(strings.TrimPrefix(path, module), "/testdata/")
	isYAML := filepath.Ext(path) == ".yaml" || filepath.Ext(path) == ".yml"
	if !isTestData || !isYAML || packageOf(path) != "" {
		return ""
	}
	isBelowFolder := strings.HasPrefix("testdata/"+within, Folder+"/")
	isNamedByID := idPattern.MatchString(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)))
	mayBeFinding := isBelowFolder || isNamedByID // the other files are too many to read
	if !mayBeFinding || !isFinding(path) {
		return ""
	}
	return module + dir
}

// Find returns the finding that the argument of a command names: a path, or an ID in the testdata of this module or in the
// cache. It returns nil and no error if the argument names no finding of a suite.
func Find(arg string) (*RaceFile, error) {
	path := arg
	if scenariofiles.NamesFinding(arg) {
		path = inModule(arg)
		if path == "" {
			path = inCache(arg)
		}
	}
	if !isFinding(path) {
		return nil, nil
	}
	return open(path)
}

var kindLine = regexp.MustCompile(`(?m)^\x{feff}?kind: *["']?` + kind + `\b`)

// isFinding reports whether a file is meant to be a finding of a suite, even if it is damaged.
func isFinding(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	if packageOf(path) != "" && idPattern.MatchString(strings.TrimSuffix(info.Name(), ".yaml")) {
		return true
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, 64<<10)) // the reader of scenarios reports the error
	return kindLine.Match(start)
}

// packageOf returns the package in whose Folder a file is, or "".
func packageOf(path string) string {
	if dir, is := strings.CutSuffix(filepath.Dir(userfile.Absolute(path)), "/"+Folder); is {
		return dir
	}
	return ""
}

func currentModule() string { return source.ModuleOf(userfile.Absolute(".")) }

// moduleFolders yields the Folder of each package that the current module may have. It need not exist.
func moduleFolders(yield func(string) bool) {
	root := currentModule()
	_ = fs.WalkDir(os.DirFS(root), ".", func(dir string, e fs.DirEntry, err error) error { // a folder that cannot be read has no finding
		if err == nil && e.IsDir() {
			if dir != "." && isIgnoredFolder(e.Name()) {
				return fs.SkipDir
			}
			if !yield(filepath.Join(root, dir, Folder)) {
				return fs.SkipAll
			}
		}
		return nil
	})
}

func inModule(id string) string {
	for folder := range moduleFolders {
		if path := filepath.Join(folder, id+".yaml"); userfile.Exists(path) {
			return path
		}
	}
	return ""
}

// SavedIDs returns the IDs of the findings in the testdata of the current module.
func SavedIDs() (ids []string) {
	for folder := range moduleFolders {
		entries, _ := os.ReadDir(folder) // most packages have none
		for _, e := range entries {
			if id := strings.TrimSuffix(e.Name(), ".yaml"); idPattern.MatchString(id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// inCache prefers what a search of this checkout has found.
func inCache(id string) string {
	all := scenariofiles.FindingFiles(id, cachedText)
	if len(all) == 0 {
		return ""
	}
	return all[max(slices.IndexFunc(all, func(path string) bool { return searchedModule(path) == currentModule() }), 0)]
}

// searchedModule returns the module in which a file of the cache was found, or "" for any other file.
func searchedModule(path string) string {
	if filepath.Base(path) != cachedText {
		return ""
	}
	dir, _ := os.ReadFile(filepath.Join(filepath.Dir(path), cachedModule))
	return string(dir)
}

// open reads a file and finds its package. In another checkout of the module that was searched, that is the user's package.
func open(path string) (*RaceFile, error) {
	shown := userfile.Relative(path)
	f, err := read(scenario.OnDisk(filepath.Dir(shown)), filepath.Base(shown))
	if err != nil {
		return nil, err
	}
	f.Path, f.Dir = userfile.Absolute(path), packageOf(path)
	if f.Dir != "" {
		return f, nil
	}
	module := currentModule()
	if searched := searchedModule(path); userfile.Exists(searched) && source.ModulePath(searched) != source.ModulePath(module) {
		module = searched
	}
	f.Dir = filepath.Join(module, f.Package)
	if module == "" || !userfile.Exists(f.Dir) {
		return nil, fmt.Errorf("%s: expected the package %s of finding %s, found no such folder in this module: run the command in the module that was searched", shown, f.Package, f.Race.ID)
	}
	return f, nil
}

// isIgnoredFolder reports whether a folder holds dependencies, or is one that the go command ignores.
func isIgnoredFolder(name string) bool {
	return strings.ContainsAny(name[:1], "._") || name == "vendor" || name == "node_modules"
}
