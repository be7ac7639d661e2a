// Package gocmd runs the go command in a user's checkout, and never lets it write there. It selects the toolchain, announces
// and limits downloads, and caches the lists of packages.
package gocmd

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Options say where and how the go command runs.
type Options struct {
	// Dir is the root of the checkout.
	Dir string
	// Package is the folder in which the go command runs, relative to Dir, such as "./pkg/controller".
	Package string
	// ModFile replaces go.mod, like go build -modfile. It may be relative to Dir.
	ModFile string
	// Flags are the user's build flags, such as "-tags=integration".
	Flags []string
	// Progress receives a line whenever the go command has to download modules or a toolchain. It may be nil.
	Progress io.Writer
	// Context, when it is done, kills the go commands. It may be nil.
	Context context.Context
	// CacheDir is the argument of cache.Open.
	CacheDir string
	// IgnoresVendor takes the dependencies from the module cache, even if the checkout has a vendor folder.
	IgnoresVendor bool
}

// A GoTool is the go command of one checkout.
type GoTool struct {
	Options

	// goEnv holds the answer to askForGoEnv. It is nil until that is known.
	goEnv map[string]string
	// forceReadOnly overrides -mod=mod in the user's flags, which would let go modify go.mod and
	// go.sum.
	forceReadOnly bool
	// goroot, if set, is the alternative path through which the toolchain is used.
	goroot string
	// workFile, if set, is the value of GOWORK.
	workFile string
	// experiment is a GOEXPERIMENT value that the tree needs.
	experiment string
	// toolchain, if set, replaces the user's GOTOOLCHAIN. With "local", the go command ignores the toolchain line of go.mod.
	toolchain string
	// staysOffline makes a go command fail if it needs a download.
	staysOffline bool
	// stallTimeout replaces defaultStallTimeout if it is not zero.
	stallTimeout time.Duration
	// stalled is the error of a download that timed out. Later downloads return it at once.
	stalled error
}

// Open selects the toolchain of a checkout, and downloads it if necessary.
func Open(o Options) (*GoTool, error) {
	dir, err := filepath.Abs(o.Dir)
	if err != nil {
		return nil, err
	}
	t := &GoTool{Options: o}
	t.Dir = dir
	if t.ModFile != "" && !filepath.IsAbs(t.ModFile) {
		t.ModFile = filepath.Join(t.Dir, t.ModFile)
	}
	t.selectToolchain()
	if err := t.readGoEnv(); err != nil {
		return nil, err
	}
	t.forceReadOnly = t.IgnoresVendor || FlagValue(t.UserFlags(), "mod") == "mod"
	return t, nil
}

// At returns the same go command for another copy of the checkout. workFile is the value of GOWORK there. It returns nil if
// that copy selects another toolchain.
func (t *GoTool) At(dir, workFile string) *GoTool {
	moved := *t
	moved.Dir = dir
	moved.workFile = workFile
	version := moved.runOffline("env", "GOVERSION").stdout
	if strings.TrimSpace(string(version)) != t.goEnv["GOVERSION"] {
		return nil
	}
	return &moved
}

func (t *GoTool) context() context.Context {
	if t.Context == nil {
		return context.Background()
	}
	return t.Context
}

// PackageDir returns the folder in which the go command runs.
func (t *GoTool) PackageDir() string { return filepath.Join(t.Dir, t.Package) }

// ModuleDir returns the directory of the package's module, or the package's own if it has no
// module.
func (t *GoTool) ModuleDir() string { return cmp.Or(source.ModuleOf(t.PackageDir()), t.PackageDir()) }

// IsCanceled reports whether Options.Context is done.
func (t *GoTool) IsCanceled() bool { return t.context().Err() != nil }
