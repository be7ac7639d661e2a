package gocode

import (
	"bytes"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// ImportGraph is the import graph of a repository's Go packages, and what the scan noticed in their files.
type ImportGraph struct {
	dir          string
	Mains        map[string][]string // the imports of each main package, by folder
	packages     map[string][]string // the imports of each other package, by folder
	managers     []string            // the folders of the packages that create a controller-runtime manager
	HasGatesFlag bool                // some Go file mentions the flag --feature-gates
}

// Module returns the module path, or "" for the root of a Go workspace, which has no go.mod.
func (code *ImportGraph) Module() string { return source.ModulePath(code.dir) }

// NewImportGraph returns the empty graph of the repository in dir.
func NewImportGraph(dir string) ImportGraph {
	return ImportGraph{dir: dir, Mains: map[string][]string{}, packages: map[string][]string{}}
}

// IsProgram reports whether a folder has a main package.
func (code *ImportGraph) IsProgram(folder string) bool { return code.Mains[folder] != nil }

// AddFile records a Go file's imports, and whether it creates a manager or has the flag --feature-gates.
func (code *ImportGraph) AddFile(folder string, text []byte) {
	code.HasGatesFlag = code.HasGatesFlag || bytes.Contains(text, []byte(`"feature-gates"`))
	mayCreate := bytes.Contains(text, []byte(".New(")) || bytes.Contains(text, []byte(".NewManager(")) // much faster than the pattern
	if mayCreate && newManager.Match(text) && !slices.Contains(code.managers, folder) {
		code.managers = append(code.managers, folder)
	}
	pkg, imported, err := source.Header(text)
	if err != nil {
		return // skip a file that does not parse; the compiler reports the error later
	}
	imports := code.packages
	if pkg == "main" {
		imports = code.Mains
	}
	imports[folder] = append(imports[folder], "")
	imports[folder] = append(imports[folder], imported...)
}

// newManager matches a call that creates a controller-runtime manager.
var newManager = regexp.MustCompile(`\b(ctrl|controllerruntime|manager)\.New(Manager)?\(`)

// CreatesManager reports whether an imported package of the module creates a manager. It follows
// imports to the given depth.
func (code *ImportGraph) CreatesManager(imports []string, module string, depth int) bool {
	return slices.ContainsFunc(imports, func(i string) bool {
		own, isOwn := strings.CutPrefix(i, module+"/")
		return isOwn && (slices.Contains(code.managers, own) || depth > 1 && code.CreatesManager(code.packages[own], module, depth-1))
	})
}

// importedBy returns the folder of a main package, followed by the folders of the repository's packages that the
// main package imports, directly or indirectly.
func (code *ImportGraph) importedBy(main string) []string {
	module, all := code.Module(), slices.Sorted(maps.Keys(code.packages))
	folders, seen := []string{main}, map[string]bool{}
	for queue := slices.Clone(code.Mains[main]); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		if seen[path] {
			continue
		}
		seen[path] = true
		i := slices.IndexFunc(all, func(folder string) bool {
			if module == "" { // the root of a workspace
				return strings.HasSuffix(path, "/"+filepath.ToSlash(folder))
			}
			return path == strings.TrimSuffix(module+"/"+filepath.ToSlash(folder), "/.")
		})
		if i >= 0 && !slices.Contains(folders, all[i]) {
			folders, queue = append(folders, all[i]), append(queue, code.packages[all[i]]...)
		}
	}
	return folders
}

// importsOf returns the imports of the Go files in a folder.
func (code *ImportGraph) importsOf(folder string) []string {
	return slices.Concat(code.Mains[folder], code.packages[folder])
}

// Closure returns the folders of the repository that a program is built from.
func (code *ImportGraph) Closure(program string) map[string]bool {
	all := map[string]bool{}
	for _, folder := range code.importedBy(filepath.Clean(program)) {
		all[folder] = true
	}
	return all
}

// controllerPackages are the packages of which every controller imports one.
var controllerPackages = []string{"k8s.io/client-go/util/workqueue", "sigs.k8s.io/controller-runtime", "sigs.k8s.io/controller-runtime/pkg/reconcile"}

// HasControllers reports whether any of the folders has a controller.
func (code *ImportGraph) HasControllers(folders map[string]bool) bool {
	for folder := range folders {
		if slices.ContainsFunc(code.importsOf(folder), func(i string) bool { return slices.Contains(controllerPackages, i) }) {
			return true
		}
	}
	return false
}
