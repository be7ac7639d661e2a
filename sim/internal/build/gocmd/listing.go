package gocmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A ListedPackage holds the fields of go list that vmreplay asks for.
type ListedPackage struct {
	ImportPath, Dir string
	Name            string `json:",omitempty"`
	// Deps are the import paths of all dependencies.
	Deps []string `json:",omitempty"`
	// Export is set, with the flag -export, if the package compiles. Error says why it does not, unless a dependency is at fault.
	Export string                `json:",omitempty"`
	Error  *struct{ Err string } `json:",omitempty"`
	// Incomplete reports an error in the package or in a dependency, which the flag -e tolerates.
	Standard, Incomplete bool          `json:",omitempty"`
	Module               *ListedModule `json:",omitempty"`

	GoFiles, CgoFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SFiles []string `json:",omitempty"`
	SwigFiles, SwigCXXFiles, SysoFiles, EmbedFiles                      []string `json:",omitempty"`
	IgnoredGoFiles, IgnoredOtherFiles                                   []string `json:",omitempty"`
}

// listedFields are those that name the inputs of a package.
const listedFields = "ImportPath,Dir,Standard,Incomplete,Module,GoFiles,CgoFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SFiles," +
	"SwigFiles,SwigCXXFiles,SysoFiles,EmbedFiles,IgnoredGoFiles,IgnoredOtherFiles"

// A ListedModule is the module of a ListedPackage.
type ListedModule struct {
	Path, Version, Dir, GoMod string
	Main                      bool
	Replace                   *ListedModule
}

// Files returns the package's files, relative to its directory. The files that build constraints
// exclude count too, so that machines with and without a C compiler have the same Fingerprint.
func (p *ListedPackage) Files() []string {
	return slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SFiles,
		p.SwigFiles, p.SwigCXXFiles, p.SysoFiles, p.EmbedFiles, slices.DeleteFunc(slices.Clone(p.IgnoredGoFiles), source.IsTest), p.IgnoredOtherFiles)
}

// Source returns the module that provides the package's files, which may replace p.Module.
func (p *ListedPackage) Source() *ListedModule { return cmp.Or(p.Module.Replace, p.Module) }

// IsDownloaded reports whether a package of a module is in the module cache, which is read-only.
func (t *GoTool) IsDownloaded(p *ListedPackage) bool {
	_, isCached := t.InModuleCache(p.Dir)
	return isCached && p.Source().Version != ""
}

// ListPackages returns the package in PackageDir, the packages with the import paths added, and all that those import.
// flags are added to the build flags. The answer may come from the cache.
func (t *GoTool) ListPackages(flags, added []string) ([]ListedPackage, error) {
	args := slices.Concat([]string{"-deps", "-json=" + listedFields}, flags, []string{"--", "."}, added)
	began := time.Now()
	cached := t.cachedListing(slices.Concat(t.BuildFlags(), args))
	if all, isCurrent := cached.load(); isCurrent {
		return all, nil
	}
	all, err := t.List(args...)
	if err != nil {
		return nil, err
	}
	cached.save(all, began)
	return all, nil
}

// List runs go list with the build flags, and with arguments that ask for JSON.
func (t *GoTool) List(args ...string) ([]ListedPackage, error) {
	out, err := t.Run(slices.Concat([]string{"list"}, t.BuildFlags(), args)...)
	if err != nil {
		return nil, err
	}
	var all []ListedPackage
	for listing := json.NewDecoder(bytes.NewReader(out)); listing.More(); {
		var p ListedPackage
		if err := listing.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list in %s: %w", t.PackageDir(), err)
		}
		all = append(all, p)
	}
	return all, nil
}

// PlainImportPath returns "p" for "p [q.test]", which is how go list names a package that is compiled again for a test.
func PlainImportPath(listed string) string {
	plain, _, _ := strings.Cut(listed, " [")
	return plain
}
