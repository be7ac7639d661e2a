package checkout

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// explainUnbuilt says why the build leaves out the Go code that a patch changes, and what to do. It returns "" if the build
// has that code.
func explainUnbuilt(s *Subject, patch Patch) string {
	unbuilt := unbuiltChangesOf(s, patch)
	inTree := func(paths ...string) string {
		var names []string
		for _, path := range paths {
			if name, err := filepath.Rel(userfile.RealPath(s.tree.Dir), path); err == nil && filepath.IsLocal(name) {
				path = name
			}
			names = append(names, path)
		}
		return firstFew(names)
	}
	if len(unbuilt.Copies) > 0 { // such a patch is a mistake, which --allow-inert would hide
		changed := slices.Sorted(maps.Keys(unbuilt.Copies))
		return fmt.Sprintf("it changes %s, but the build compiles %s instead. Make the patch change that copy too, "+
			"or let the build use the changed file, as with a replace directive and go mod vendor", inTree(changed[0]), inTree(unbuilt.Copies[changed[0]]))
	}
	if !unbuilt.IsEverything || len(unbuilt.Folders) == 0 {
		return ""
	}
	own := filepath.Clean(s.tree.Package)
	allow := "--allow-inert " + shellword.Quote(patch.Name)
	for _, folder := range unbuilt.Folders {
		if programs := gocmd.ProgramsWith(s.binaries.Builder.Go, folder); len(programs) > 0 {
			return fmt.Sprintf("it changes %s, which is part of another program (%s), and the scenarios run %s. "+
				"Check the patch in a gate for that program, and allow it here with %s", inTree(folder), inTree(programs...), own, allow)
		}
	}
	return fmt.Sprintf("it changes %s, which %s does not import. Allow the patch with %s", inTree(unbuilt.Folders...), own, allow)
}

// unbuiltChangesOf examines a patch in the build of the whole series. The result is empty if that build cannot be listed.
func unbuiltChangesOf(s *Subject, patch Patch) (unbuilt build.UnbuiltChanges) {
	if s.binaries == nil {
		return unbuilt
	}
	all, _ := parseSet(s.Patches, All) // the name is valid
	changes, _ := s.changesOf(all)     // Open has applied the series
	names, _ := touchedPaths(patch)    // and has read each patch
	unbuilt, _ = s.binaries.Unbuilt(names, changes)
	return unbuilt
}
