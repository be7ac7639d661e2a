package gocmd

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// ProgramsWith returns the folders of the main packages that are built from the package in a folder. It searches that
// package's module, and downloads nothing, so the answer may be incomplete.
func ProgramsWith(t *GoTool, folder string) (programs []string) {
	module, err := filepath.Rel(userfile.RealPath(t.Dir), source.ModuleOf(folder))
	if err != nil {
		return nil
	}
	offline := *t
	offline.Package = module
	offline.staysOffline = true
	listed, _ := offline.List("-e", "-json=Dir,Name,ImportPath,Deps", "./...") // without a list, no program is known
	own := slices.IndexFunc(listed, func(p ListedPackage) bool { return userfile.RealPath(p.Dir) == folder })
	if own < 0 {
		return nil
	}
	for i := range listed {
		p := &listed[i]
		hasPackage := i == own || slices.Contains(p.Deps, listed[own].ImportPath)
		if p.Name == "main" && hasPackage {
			programs = append(programs, userfile.RealPath(p.Dir))
		}
	}
	return programs
}
