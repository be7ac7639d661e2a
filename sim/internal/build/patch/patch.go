// Package patch describes and applies changes to other people's Go code. It changes no file: the results go into the
// overlay of a build.
//
// A Patch is a named unit with one purpose. Each of its edits finds its place by the name of a declaration, and if
// necessary by a statement within that declaration:
//
//	patch.Func("os/proc.go", "Exit").Prepend(`hook(code)`)
//	patch.Func("runtime/proc.go", "park_m").Statement("bubble.incActive()").After(`hook(gp)`)
//
// Code is compared token by token, so comments and white space do not matter. New code is joined into one line, so stack
// traces keep the line numbers of the installed source.
//
// docs/contributing/patches.md explains how to repair a patch.
package patch

import (
	"maps"
	"path"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// A Necessity says what happens to a build if a patch does not match or does not compile.
type Necessity int

const (
	// Required means that no simulation is right without the patch, so the build fails.
	Required Necessity = iota + 1
	// AddsCapability means that the patch is left out, and that each run reports the missing Patch.Capability.
	AddsCapability
	// SavesTime means that the patch is left out, and that runs are slower.
	SavesTime
)

// An Audience says which binaries use a patch.
type Audience int

const (
	// AllBinaries are operators, bindings and suites.
	AllBinaries Audience = iota
	// OnlySuites means that other binaries do not get the patch.
	OnlySuites
	// SuitesAndSharedPackage means that only suites use the patch, but that operators import the patched package too.
	// Operators get the patch as well, so that the package and its importers are compiled once for both.
	SuitesAndSharedPackage
)

// A Patch is a change that applies as a whole, or not at all.
type Patch struct {
	// Name identifies the patch in messages. With underscores for hyphens, it is also the name of the file that defines it.
	Name string
	// Purpose completes the sentence "The patch ...".
	Purpose   string
	Necessity Necessity
	// Capability is set if Necessity is AddsCapability.
	Capability capability.Capability
	Audience   Audience
	// Needs names an earlier, optional patch whose code this patch calls.
	Needs string
	// StandsInFor names an earlier, optional patch. This patch then applies only if that one is left out.
	StandsInFor string

	// Module is the path of the patched module. It is empty for Go's standard library.
	Module string
	// Package is the public package of Module whose importers need the patch, relative to Module. It is not the edited
	// package if that is internal, because a library may move an internal package, and the patch must then fail to match.
	Package string

	// Edits change existing files.
	Edits []SourceEdit
	// Adds holds the content of new files, by their paths relative to Module or to GOROOT/src.
	Adds map[string]string
	// ReplacesPackage removes all existing Go files of Package, so that it consists of Adds.
	ReplacesPackage bool
	// Older holds other Edits and Adds for earlier versions, newest first. The first form that matches applies.
	Older []PatchForm
}

// A PatchForm is a patch's change for some versions of the patched code.
type PatchForm struct {
	Edits []SourceEdit
	Adds  map[string]string
}

func (p *Patch) forms() []PatchForm {
	return append([]PatchForm{{Edits: p.Edits, Adds: p.Adds}}, p.Older...)
}

// IsOfGo reports whether the patch changes Go's runtime or standard library.
func (p *Patch) IsOfGo() bool { return p.Module == "" }

// ImportPath returns the import path of Package.
func (p *Patch) ImportPath() string { return path.Join(p.Module, p.Package) }

// Changes reports whether the patch edits or adds a file of a package.
func (p *Patch) Changes(importPath string) bool {
	return slices.Contains(p.ChangedPackages(), importPath)
}

// ChangedPackages returns the sorted import paths of the packages in which the patch edits or adds a file.
func (p *Patch) ChangedPackages() []string {
	all := map[string]bool{}
	for _, form := range p.forms() {
		for _, e := range form.Edits {
			all[path.Join(p.Module, path.Dir(e.anchor.files[0]))] = true
		}
		for name := range form.Adds {
			all[path.Join(p.Module, path.Dir(name))] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// Loss says what happens without an optional patch, as a clause that can follow "so".
func (p *Patch) Loss() string {
	if p.Necessity == SavesTime {
		return "runs are slower"
	}
	return p.Capability.Loss()
}
