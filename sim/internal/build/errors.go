package build

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// A CompileError means that the user's code does not compile.
type CompileError struct {
	// Tree is the name of the source tree, if the run has several.
	Tree string
	err  error
}

// NewCompileError blames the user's code for an error.
func NewCompileError(err error) *CompileError { return &CompileError{err: err} }

func (e *CompileError) Error() string {
	if e.Tree != "" {
		return fmt.Sprintf("the tree %s: %v", e.Tree, e.err)
	}
	return e.err.Error()
}

func (e *CompileError) Unwrap() error { return e.err }

// A PatchError means that a required patch does not match or does not compile.
type PatchError struct {
	// Patches has several entries if a package that all of them change does not compile.
	Patches []*patch.Patch
	// Version names Go or the patched module, with the version that the checkout uses.
	Version string
	Misfit  Misfit
	// toolchainAdvice is the result of orSetToolchain.
	toolchainAdvice string
}

// patchError returns the error for some required patches of one module, or of Go.
func patchError(b *Builder, patches []*patch.Patch, misfit Misfit) *PatchError {
	return &PatchError{Patches: patches, Version: b.versionOf(patches[0]), Misfit: misfit, toolchainAdvice: orSetToolchain(b.Go)}
}

func (e *PatchError) names() string {
	const maxNames = 3 // most patches of Go change package runtime
	if len(e.Patches) > maxNames {
		return fmt.Sprintf("%s or one of %d others", e.Patches[0].Name, len(e.Patches)-1)
	}
	var names []string
	for _, p := range e.Patches {
		names = append(names, p.Name)
	}
	return strings.Join(names, " or ")
}

// Cause says which patch fails and why, without advice.
func (e *PatchError) Cause() string {
	return fmt.Sprintf("vmreplay's required patch %s %s %s: %s", e.names(), e.Misfit.verb(), e.Version, e.Misfit.Detail)
}

func (e *PatchError) Error() string {
	if e.Patches[0].IsOfGo() {
		return fmt.Sprintf("%s\nthe simulation needs the patched Go runtime, which is tested with %s: update vmreplay or install one of those versions%s",
			e.Cause(), goruntime.TestedVersions, e.toolchainAdvice)
	}
	return fmt.Sprintf("%s\nexpected envtest as in %s: update vmreplay, use one of those versions, or list the package under realEnvtest in vmreplay.yaml",
		e.Cause(), libraries.EnvtestVersions)
}

// StockGoWarning is for a binary that can do without the patches, and is built with stock Go after this error.
func (e *PatchError) StockGoWarning() string {
	return "built without the patched Go runtime, so runs may be nondeterministic and may hang if a lock is held during a request: " +
		strings.ReplaceAll(e.Cause(), "\n", " ") + " (supported: " + goruntime.TestedVersions + ")"
}

// A Misfit says why a patch cannot be used.
type Misfit struct {
	// Matches reports that the patch has found its places, but does not compile.
	Matches bool
	// Detail is the error of the anchor or of the compiler.
	Detail string
}

type misfits map[*patch.Patch]Misfit

func (m Misfit) verb() string {
	if m.Matches {
		return "does not compile with"
	}
	return "does not match"
}
