package tree

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// oldestGo is the first version of Go that has testing/synctest.
const oldestGo = "go1.25"

// suggestedGo is the supported toolchain that error messages recommend.
const suggestedGo = "go1.26.0"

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

	// goEnv holds the answer to askForGoEnv. It is nil until that is known.
	goEnv map[string]string
	// cacheDir is Config.Cache.
	cacheDir string
	// forceReadOnly overrides -mod=mod in the user's flags, which would let go modify go.mod and
	// go.sum.
	forceReadOnly bool
	// goroot, if set, is the alternative path through which the toolchain is used.
	goroot string
	// workFile, if set, is the value of GOWORK.
	workFile string
	// experiment is a GOEXPERIMENT value that the tree needs.
	experiment string
	// localToolchain makes the go command ignore the toolchain line of go.mod.
	localToolchain bool
	// stallTimeout replaces defaultStallTimeout if it is not zero.
	stallTimeout time.Duration
	// stalled is the error of a download that timed out. Later downloads return it at once.
	stalled error
	// debug is set if the tree is built for a debugger.
	debug *debugBuild
}

// module holds the fields of go list that the overlay needs.
type module struct {
	packageDir, packageName, importPath string
	path, dir                           string
}

func (t *Tree) context() context.Context {
	if t.Context == nil {
		return context.Background()
	}
	return t.Context
}

func (t *Tree) packageDir() string { return filepath.Join(t.Dir, t.Package) }

// moduleDir returns the directory of the package's module, or the package's own if it has no
// module.
func (t *Tree) moduleDir() string { return cmp.Or(source.ModuleOf(t.packageDir()), t.packageDir()) }

// check checks that the tree and its package exist, makes the paths absolute and selects the
// toolchain.
func (t *Tree) check() error {
	var err error
	if t.Dir, err = filepath.Abs(t.Dir); err != nil {
		return err
	}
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
	if t.isBundled() {
		return nil
	}
	t.selectToolchain()
	if err := t.readGoEnv(); err != nil {
		return err
	}
	// A bundle has only a part of a vendor folder, so its dependencies come from the module cache.
	t.forceReadOnly = bundle.Containing(t.Dir) != nil || slices.ContainsFunc(slices.Concat(t.goFlags(), t.Flags), func(flag string) bool {
		return strings.Trim(flag, "-'\"") == "mod=mod"
	})
	return nil
}

// buildFlags returns the flags for every go command that loads packages. They make go report what
// is missing from go.mod instead of adding it.
func (t *Tree) buildFlags() []string {
	flags := slices.Clone(t.Flags)
	if t.ModFile != "" {
		flags = append(flags, "-modfile="+t.ModFile)
	}
	if t.forceReadOnly {
		flags = append(flags, "-mod=readonly")
	}
	return flags
}

// find returns the controller's package and module.
func (t *Tree) find() (*module, error) {
	args := append([]string{"list", "-find", "-json=Dir,Name,ImportPath,Module"}, t.buildFlags()...)
	out, err := t.run(append(args, ".")...)
	if err != nil {
		return nil, err
	}
	var found struct {
		Dir, Name, ImportPath string
		Module                *struct{ Path, Dir string }
	}
	if err := json.Unmarshal(out, &found); err != nil {
		return nil, fmt.Errorf("go list in %s: %w", t.packageDir(), err)
	}
	if found.Module == nil {
		return nil, fmt.Errorf("%s: the package is not in a module: expected a go.mod in it or above it", t.packageDir())
	}
	return &module{found.Dir, found.Name, found.ImportPath, found.Module.Path, found.Module.Dir}, nil
}
