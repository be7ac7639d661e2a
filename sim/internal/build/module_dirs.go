package build

import (
	"maps"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// apiPackage is a package that every version of gocmd.APIModule has. No patch leads to the folder of that module.
const apiPackage = gocmd.APIModule + "/core/v1"

// moduleDirs returns the argument of GoTool.CompilerFlags. found holds the listed packages by their import paths.
func (t *target) moduleDirs(files *overlay, found map[string]*gocmd.ListedPackage) map[string]string {
	if !t.namesFolders {
		return nil
	}
	dirs := maps.Clone(files.patchedModules)
	if p := found[apiPackage]; p != nil {
		dirs[gocmd.APIModule] = strings.TrimSuffix(p.Dir, strings.TrimPrefix(apiPackage, gocmd.APIModule))
	}
	return dirs
}
