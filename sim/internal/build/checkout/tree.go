package checkout

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Tree is the user's checkout of a controller. It is never written to.
type Tree struct {
	// Dir is the root that patches apply to.
	Dir string
	// Package is the controller's package, relative to Dir, such as "./pkg/controller".
	Package string
	// ModFile replaces go.mod, like go build -modfile. It is relative to Dir.
	ModFile string
	// Flags are build flags for the go command, such as "-tags=integration".
	Flags []string
	// Handlers are the Go fakes of applications that are compiled into the binary.
	Handlers []Handler
	// Progress receives a line whenever the go command has to download modules or a toolchain.
	// If it is nil, Open uses Config.Progress.
	Progress io.Writer
	// Context, when it is done, kills the go commands of the tree. It may be nil.
	Context context.Context
}

// A Handler is a Go file that fakes an application. It is compiled into the controller's binary, with
// the controller's dependencies.
type Handler struct {
	Application string // the name of the application that it serves
	File        string
}

func (t *Tree) packageDir() string { return filepath.Join(t.Dir, t.Package) }

// moduleDir returns the directory of the package's module, or the package's own if it has no
// module.
func (t *Tree) moduleDir() string { return cmp.Or(source.ModuleOf(t.packageDir()), t.packageDir()) }

// check checks that the tree and its package exist, and makes the paths absolute.
func (t *Tree) check() error {
	dir, err := filepath.Abs(t.Dir)
	if err != nil {
		return err
	}
	t.Dir = dir
	if err := userfile.CheckFolder(t.Dir); err != nil {
		return fmt.Errorf("--tree: expected a directory with a controller's source, %w at %s", err, t.Dir)
	}
	if !filepath.IsLocal(t.Package) {
		return fmt.Errorf("--package: expected a directory inside the tree, found %q", t.Package)
	}
	if err := userfile.CheckFolder(t.packageDir()); err != nil {
		return fmt.Errorf("--package: there is no directory %s in %s: %w", t.Package, t.Dir, err)
	}
	if t.ModFile != "" && !filepath.IsAbs(t.ModFile) {
		t.ModFile = filepath.Join(t.Dir, t.ModFile)
	}
	return nil
}

// goTool checks the tree, and returns its go command. cacheDir is Config.Cache.
func (t *Tree) goTool(cacheDir string) (*gocmd.GoTool, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	return gocmd.Open(gocmd.Options{
		Dir:           t.Dir,
		Package:       t.Package,
		ModFile:       t.ModFile,
		Flags:         t.Flags,
		Progress:      t.Progress,
		Context:       t.Context,
		CacheDir:      cacheDir,
		IgnoresVendor: bundle.Containing(t.Dir) != nil, // a bundle has only a part of a vendor folder
	})
}

// PackageDir returns the folder of a package that the tree's program imports, or "" if there is none.
func (t *Tree) PackageDir(importPath string) string {
	if t.isBundled() {
		return t.bundledPackage(importPath)
	}
	tool, err := t.goTool("")
	if err != nil {
		return ""
	}
	if found := tool.Find(importPath)[importPath]; found != nil {
		return found.Dir
	}
	return ""
}
