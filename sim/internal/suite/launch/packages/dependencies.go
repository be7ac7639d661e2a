package packages

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"
)

// ListWithDeps returns what classify reads: the packages that some patterns match, and their test binaries. It computes Deps
// itself and only for the binaries, because go list would spend a third of its time on the Deps of every dependency.
func (p PackageLister) ListWithDeps(ctx context.Context, flags, patterns []string) ([]GoListEntry, error) {
	const fields = "-json=ImportPath,Name,Dir,ForTest,Match,Imports,DepOnly,Error,DepsErrors"
	all, err := p.goList(ctx, slices.Concat(flags, []string{"-e", "-test", "-deps", fields}, patterns))
	if err != nil {
		return nil, err
	}
	graph := importGraph{}
	folders := map[string]string{}
	for _, l := range all {
		graph[l.ImportPath] = l.Imports
		folders[l.ImportPath] = l.Dir
	}
	all = slices.DeleteFunc(all, func(l GoListEntry) bool { return l.DepOnly })
	for i, l := range all {
		reached := map[string]bool{}
		graph.addDependencies(reached, l.ImportPath)
		all[i].linksClientset = reached[clientsetPackage]
		if strings.HasSuffix(l.ImportPath, ".test") {
			all[i].Deps = slices.Sorted(maps.Keys(reached))
			for _, dependency := range all[i].Deps {
				all[i].Folders = append(all[i].Folders, folders[dependency])
			}
		}
	}
	sortByPatterns(all, patterns)
	return all, nil
}

// An importGraph holds the imports of each package.
type importGraph map[string][]string

func (g importGraph) addDependencies(set map[string]bool, importPath string) {
	for _, imported := range g[importPath] {
		if !set[imported] {
			set[imported] = true
			g.addDependencies(set, imported)
		}
	}
}

// sortByPatterns restores the user's order, in which go test prints. The flag -deps lists each package after its imports.
func sortByPatterns(all []GoListEntry, patterns []string) {
	positions := map[string]int{}
	for i, pattern := range slices.Backward(patterns) {
		positions[path.Clean(pattern)] = i
	}
	position := func(l GoListEntry) int {
		if len(l.Match) == 0 {
			return len(patterns)
		}
		return positions[path.Clean(l.Match[0])]
	}
	slices.SortStableFunc(all, func(a, b GoListEntry) int {
		return cmp.Or(position(a)-position(b), slices.Compare(strings.Split(a.ImportPath, "/"), strings.Split(b.ImportPath, "/")))
	})
}
