package build

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// overlayFor returns a target's files with all patches that fit. It warns of each optional patch that the binary needs and
// lacks, and records the missing capabilities in the binary. A required patch that does not match is a *PatchError.
func (b *Builder) overlayFor(t *target) (*overlay, error) {
	files, leftOut, err := b.applyPatches(t, b.broken)
	if err != nil {
		return nil, err
	}
	for _, p := range b.patches {
		if t.imports[p.ImportPath()] && b.found[p.ImportPath()] == nil {
			return nil, fmt.Errorf("expected a folder for %s, which vmreplay patches, found none: make `go list %[1]s` pass in %s", p.ImportPath(), b.Go.PackageDir())
		}
	}
	var lacking []*patch.Patch
	for _, p := range b.patchesFor(t) {
		misfit, isLeftOut := leftOut[p]
		if !isLeftOut {
			continue
		}
		if t.imports == nil && !p.IsOfGo() {
			t.imports = b.listImports(t)
		}
		if !t.needs(p) || t.hasNoUseFor(p) {
			continue
		}
		if p.Necessity == patch.Required {
			return nil, patchError(b, []*patch.Patch{p}, misfit)
		}
		lacking = append(lacking, p)
	}
	for _, p := range lacking {
		firstLine, _, _ := strings.Cut(leftOut[p].Detail, "\n")
		b.progress.warnOnce(fmt.Sprintf("vmreplay's patch %s %s %s and is left out, so %s: %s", p.Name, leftOut[p].verb(), b.versionOf(p), p.Loss(), firstLine))
	}
	t.missing.record(files, lacking)
	return files, nil
}

// CheckUntestedGo reports, before any build, a required patch that does not match a Go with which vmreplay is not tested.
// For a tested Go it checks nothing, so that a command whose binary is in the cache parses none of Go's files.
func (b *Builder) CheckUntestedGo() *PatchError {
	if !b.IsPatched() || goruntime.IsTested(b.Go.Version()) {
		return nil
	}
	_, err := goruntime.Files(b.Go.Goroot())
	mismatch, isMismatch := errors.AsType[*goruntime.UnpatchableError](err)
	if !isMismatch {
		return nil
	}
	return patchError(b, []*patch.Patch{mismatch.Patch}, Misfit{Detail: mismatch.Err.Error()})
}

// needs reports whether the binary would use a patch. If its imports are unknown, it may use any.
func (t *target) needs(p *patch.Patch) bool {
	if p.Audience != patch.AllBinaries && !t.isSuite {
		return false
	}
	return p.IsOfGo() || t.imports == nil || t.imports[p.ImportPath()]
}

// hasNoUseFor reports whether a patch's capability only serves a cluster, and none of the target's test binaries has one.
// Outside the simulation, a binary only needs the required patches of Go, which call each other.
func (t *target) hasNoUseFor(p *patch.Patch) bool {
	if t.runsOutside {
		return !p.IsOfGo() || p.Necessity != patch.Required
	}
	hasNoCluster := t.isSuite && t.imports != nil && !t.imports[libraries.Envtest]
	return hasNoCluster && p.Necessity == patch.AddsCapability && !slices.Contains(capability.UsedWithoutCluster(), p.Capability)
}

// listImports returns the import paths of a target's packages, or nil if they are unknown.
func (b *Builder) listImports(t *target) map[string]bool {
	overlayFlag, err := t.files.flag()
	if err != nil || len(t.packages) == 0 {
		return nil
	}
	listed, err := b.Go.List(append([]string{"-e", "-deps", "-test", "-json=ImportPath", overlayFlag}, t.packages...)...)
	if err != nil {
		return nil
	}
	imports := map[string]bool{}
	for i := range listed {
		imports[gocmd.PlainImportPath(listed[i].ImportPath)] = true
	}
	return imports
}

// patchesFor returns the patches to apply to a target. That does not depend on what the target imports, because a patched
// module has another folder, and all binaries must compile it alike.
func (b *Builder) patchesFor(t *target) []*patch.Patch {
	if t.isOrdinary {
		return nil
	}
	b.findLibraries(t)
	var all []*patch.Patch
	for _, p := range b.patches {
		isProvided := p.IsOfGo() || b.found[p.ImportPath()] != nil
		if isProvided && t.runsOutside && !isInert(p, b.found[p.ImportPath()]) {
			continue
		}
		if isProvided && (t.isSuite || p.Audience != patch.OnlySuites) {
			all = append(all, p)
		}
	}
	return all
}

// isInert reports whether a patch changes nothing for tests outside the simulation. A replacement has its own behaviour,
// and a patch of the user's module would show in vet and in the coverage. found is nil for a patch of Go.
func isInert(p *patch.Patch, found *gocmd.ListedPackage) bool {
	isOfUser := found != nil && found.Module != nil && found.Module.Main
	return !p.ReplacesPackage && !isOfUser
}

// findLibraries sets b.found, unless that is set and has what the target imports.
func (b *Builder) findLibraries(t *target) {
	isMissing := func(p *patch.Patch) bool { return t.imports[p.ImportPath()] && b.found[p.ImportPath()] == nil }
	if b.found != nil && !slices.ContainsFunc(b.patches, isMissing) {
		return
	}
	var importPaths []string
	for _, p := range b.patches {
		if p.IsOfGo() || slices.Contains(importPaths, p.ImportPath()) {
			continue
		}
		if t.imports[p.ImportPath()] || b.Go.MayRequire(p.Module) {
			importPaths = append(importPaths, p.ImportPath())
		}
	}
	if t.imports[apiPackage] {
		importPaths = append(importPaths, apiPackage)
	}
	if t.imports != nil { // the go command that has listed the imports has downloaded their modules
		b.found = gocmd.FindDownloaded(b.Go, importPaths...)
		return
	}
	b.found = b.Go.Find(importPaths...)
}

// applyPatches returns a target's files with the patches that match and are not excluded. leftOut holds all others.
func (b *Builder) applyPatches(t *target, excluded misfits) (files *overlay, leftOut misfits, _ error) {
	files = t.files.clone()
	leftOut = maps.Clone(excluded)
	patchers := map[string]*cachedPatcher{} // by module
	var firstOfModule []*patch.Patch
	applied := map[string]bool{}
	for _, p := range b.patchesFor(t) {
		if applied[p.StandsInFor] {
			delete(leftOut, p) // the binary does not miss it
			continue
		}
		if _, isExcluded := excluded[p]; isExcluded {
			continue
		}
		if p.Needs != "" && !applied[p.Needs] {
			leftOut[p] = Misfit{Matches: true, Detail: "it needs the patch " + p.Needs}
			continue
		}
		if patchers[p.Module] == nil {
			patchers[p.Module] = openPatcher(b.rootOf(p), t.files)
			firstOfModule = append(firstOfModule, p)
		}
		if err := patchers[p.Module].Apply(p); err != nil {
			leftOut[p] = Misfit{Detail: err.Error()}
			continue
		}
		applied[p.Name] = true
	}
	for _, p := range firstOfModule {
		patchers[p.Module].save()
		if err := b.addPatchedFiles(files, p, patchers[p.Module].Files()); err != nil {
			return nil, nil, err
		}
	}
	return files, leftOut, diskcache.ExplainFull(files.err)
}

// addPatchedFiles adds the changed files of a patch's module to an overlay.
func (b *Builder) addPatchedFiles(files *overlay, p *patch.Patch, changed map[string][]byte) error {
	root := b.rootOf(p)
	dir := root
	if len(changed) > 0 && !p.IsOfGo() {
		var err error
		dir, err = b.editableDir(files, b.found[p.ImportPath()].Module, root)
		if err != nil {
			return err
		}
	}
	files.patchedModules[p.Module] = dir
	for name, text := range changed {
		files.putOrRemove(filepath.Join(dir, name), text, filepath.Join(root, name)+" (patched by vmreplay)")
	}
	return nil
}

// rootOf returns the folder to which the paths of a patch are relative.
func (b *Builder) rootOf(p *patch.Patch) string {
	if p.IsOfGo() {
		return filepath.Join(b.Go.Goroot(), "src")
	}
	// A vendored module has no folder of its own in the answer of go list.
	return strings.TrimSuffix(b.found[p.ImportPath()].Dir, filepath.FromSlash("/"+p.Package))
}

// versionOf names the code that a patch changes, with its version.
func (b *Builder) versionOf(p *patch.Patch) string {
	if p.IsOfGo() {
		return b.Go.Version()
	}
	found := b.found[p.ImportPath()]
	if found.Module == nil {
		return p.Module
	}
	return strings.TrimSpace(found.Source().Path + " " + found.Source().Version)
}
