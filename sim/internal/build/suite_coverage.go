package build

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

var errCoversPatches = errors.New("expected -coverpkg to match no patched module, because the cover tool ignores the overlay: use stock Go")

// coversPatches reports whether -coverpkg may match a package that has files in a target's overlay.
func coversPatches(b *Builder, t *target) bool {
	patterns := gocmd.FlagValue(slices.Concat(b.Go.UserFlags(), t.flags), "coverpkg")
	if patterns == "" {
		return false
	}
	var roots []string // import paths and folders
	for _, p := range b.patchesFor(t) {
		if p.IsOfGo() {
			roots = append(roots, p.ChangedPackages()...)
			continue
		}
		roots = append(roots, p.Module)
		dir := b.rootOf(p)
		_, isDownloaded := b.Go.InModuleCache(dir)
		if !isDownloaded && !strings.HasSuffix(dir, "/vendor/"+p.Module) { // no wildcard matches a vendor folder
			roots = append(roots, dir)
		}
	}
	for pattern := range strings.SplitSeq(patterns, ",") {
		first, _, _ := strings.Cut(pattern, "/")
		if first == "." || first == ".." {
			pattern = filepath.Join(b.Go.PackageDir(), pattern)
		}
		if slices.ContainsFunc(roots, func(root string) bool { return mayMatchWithin(pattern, root) }) {
			return true
		}
	}
	return false
}

// mayMatchWithin reports whether a pattern of the go command may match root, or a path below it.
func mayMatchWithin(pattern, root string) bool {
	if pattern == "all" || pattern == "std" || strings.HasPrefix(pattern+"/", root+"/") {
		return true
	}
	prefix, _, hasWildcard := strings.Cut(pattern, "...")
	return hasWildcard && strings.HasPrefix(root, prefix)
}
