package testlog

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Modules are the Go modules in a folder. All other paths are relative to Root, and have slashes.
type Modules struct {
	Root string
	// files holds the Go files by their base names, and tests the test files by their folders.
	files, tests map[string][]string
	// modules holds the path of each module by its folder.
	modules map[string]string
	parsed  map[string]*source
	// sharedSpecs returns the specs outside test files, which any suite may include.
	sharedSpecs func() []*declaration
}

// OpenModules lists the files of the module around a folder, with the modules below that.
func OpenModules(dir string) (*Modules, error) {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return nil, err
	}
	c := &Modules{Root: dir, files: map[string][]string{}, tests: map[string][]string{}, modules: map[string]string{}, parsed: map[string]*source{}}
	for !slices.ContainsFunc([]string{"go.mod", "go.work", ".git"}, func(name string) bool { return userfile.Exists(c.Path(name)) }) {
		if c.Root == filepath.Dir(c.Root) {
			return nil, errors.New("expected a Go module in " + dir + ", found none: run the command in a checkout of the tests, or pass --dir")
		}
		c.Root = filepath.Dir(c.Root)
	}
	c.sharedSpecs = sync.OnceValue(c.findSharedSpecs)
	return c, fs.WalkDir(os.DirFS(c.Root), ".", c.add)
}

func (c *Modules) add(file string, d fs.DirEntry, err error) error {
	switch name := path.Base(file); {
	case file == ".":
		return err
	case d.IsDir() && isIgnoredFolder(name):
		return fs.SkipDir
	case name == "go.mod":
		c.modules[path.Dir(file)] = modfile.ModulePath(c.read(file))
	case path.Ext(name) == ".go":
		c.files[name] = append(c.files[name], file)
		if strings.HasSuffix(name, "_test.go") {
			c.tests[path.Dir(file)] = append(c.tests[path.Dir(file)], file)
		}
	}
	return nil
}

func (c *Modules) findSharedSpecs() (all []*declaration) {
	for name, files := range c.files {
		for _, file := range files {
			if !strings.HasSuffix(name, "_test.go") && bytes.Contains(c.read(file), []byte("onsi/ginkgo")) {
				all = append(all, c.parse(file).tests...)
			}
		}
	}
	return all
}

// HasTests reports whether a folder has test files.
func (c *Modules) HasTests(dir string) bool { return c.tests[dir] != nil }

// Path returns the absolute path of a file.
func (c *Modules) Path(file string) string { return filepath.Join(c.Root, file) }

func (c *Modules) read(file string) []byte {
	text, _ := os.ReadFile(c.Path(file)) // the build reports a file that it needs and cannot read
	return text
}

// moduleOf returns the folder of the module that has a package.
func (c *Modules) moduleOf(dir string) string {
	for dir != "." && c.modules[dir] == "" {
		dir = path.Dir(dir)
	}
	return dir
}

// affinity returns how well a path of the log fits one of the checkout, or 0. One must end with the other.
func (c *Modules) affinity(logged, own string) int {
	module := c.moduleOf(own)
	inModule := strings.TrimPrefix(own+"/", module+"/")
	logged = "/" + path.Clean(logged)
	for _, form := range []string{path.Join(c.modules[module], inModule), own, path.Clean(inModule)} {
		if strings.HasSuffix(logged, "/"+form) {
			return 1 + len(form)
		}
	}
	if strings.HasSuffix("/"+own, logged) {
		return 1
	}
	return 0
}

// best returns the paths that fit a path of the log best.
func (c *Modules) best(logged string, paths []string) (found []string) {
	highest := 1
	for _, own := range paths {
		if a := c.affinity(logged, own); a > highest {
			highest, found = a, []string{own}
		} else if a == highest {
			found = append(found, own)
		}
	}
	return found
}

// filesFor returns the files that a path of the log may stand for. Package testing prints only base names.
func (c *Modules) filesFor(logged string) []string {
	if strings.Contains(logged, "@v") || strings.Contains(logged, "/vendor/") {
		return nil
	}
	if !strings.Contains(logged, "/") {
		return c.files[logged]
	}
	return c.best(logged, c.files[path.Base(logged)])
}

// isIgnoredFolder reports whether a folder holds dependencies, or is one that the go command ignores.
func isIgnoredFolder(name string) bool {
	return name == "vendor" || name == "node_modules" || name[0] == '.' || name[0] == '_' || strings.Contains(name, "@")
}
