package tree

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"time"
)

// A listedPackage holds the fields of go list that name the inputs of a package.
type listedPackage struct {
	ImportPath, Dir string
	// Incomplete reports an error in the package or in a dependency, which the flag -e tolerates.
	Standard, Incomplete bool          `json:",omitempty"`
	Module               *listedModule `json:",omitempty"`

	GoFiles, CgoFiles, CFiles, CXXFiles, MFiles, HFiles, FFiles, SFiles []string `json:",omitempty"`
	SwigFiles, SwigCXXFiles, SysoFiles, EmbedFiles                      []string `json:",omitempty"`
	IgnoredGoFiles, IgnoredOtherFiles                                   []string `json:",omitempty"`
}

const listedFields = "ImportPath,Dir,Standard,Incomplete,Module,GoFiles,CgoFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SFiles," +
	"SwigFiles,SwigCXXFiles,SysoFiles,EmbedFiles,IgnoredGoFiles,IgnoredOtherFiles"

type listedModule struct {
	Path, Version, Dir, GoMod string
	Main                      bool
	Replace                   *listedModule
}

// files returns the package's files, relative to its directory. The files that build constraints
// exclude count too, so that machines with and without a C compiler have the same Fingerprint.
func (p *listedPackage) files() []string {
	return slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SFiles,
		p.SwigFiles, p.SwigCXXFiles, p.SysoFiles, p.EmbedFiles, slices.DeleteFunc(slices.Clone(p.IgnoredGoFiles), isTest), p.IgnoredOtherFiles)
}

// source returns the module that provides the package's files, which may replace p.Module.
func (p *listedPackage) source() *listedModule { return cmp.Or(p.Module.Replace, p.Module) }

// isDownloaded reports whether a package of a module is in the module cache, which is read-only.
func (t *Tree) isDownloaded(p *listedPackage) bool {
	rel, err := filepath.Rel(t.goEnv["GOMODCACHE"], p.Dir)
	return err == nil && filepath.IsLocal(rel) && p.source().Version != ""
}

// listPackages returns the tree's package, the packages with the import paths added, and all that those import. flags
// are added to the tree's build flags.
func (t *Tree) listPackages(flags, added []string) (all []listedPackage, _ error) {
	args := slices.Concat([]string{"list", "-deps", "-json=" + listedFields}, t.buildFlags(), flags, []string{"--", "."}, added)
	began := time.Now()
	cached := t.cachedListing(args)
	if all, isCurrent := cached.load(); isCurrent {
		return all, nil
	}
	out, err := t.run(args...)
	if err != nil {
		return nil, err
	}
	for listing := json.NewDecoder(bytes.NewReader(out)); listing.More(); {
		var p listedPackage
		if err := listing.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list in %s: %w", t.packageDir(), err)
		}
		all = append(all, p)
	}
	cached.save(all, began)
	return all, nil
}
