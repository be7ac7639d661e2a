package scenariofiles

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// OfPack returns the selected tree and its profile, if that tree runs the program of a pack.
func (t *Trees) OfPack() (*project.Tree, *operator.Profile) {
	tree, err := t.Config()
	if err != nil || tree.Main == nil {
		return nil, nil
	}
	if known := operator.ProfileOf(tree.Tree.Dir); known != nil && known.Runs(tree.Tree.Package) {
		return tree, known
	}
	return nil, nil
}

// installations returns the function for syntax.Catalog.Installed. It examines each tree once.
func installations(trees Trees) func(tree string) syntax.Installation {
	var known memo.Memo[string, syntax.Installation]
	return func(tree string) syntax.Installation {
		found, _ := known.Get(tree, func() (syntax.Installation, error) { return installationOf(trees, tree), nil })
		return found
	}
}

// installationOf returns what the pack of a tree installs. The name "" means the selected tree.
func installationOf(trees Trees, name string) syntax.Installation {
	trees.Dir = cmp.Or(name, trees.Dir)
	if trees.RealChoice().isNeighbour(trees.Dir) { // a neighbour brings its objects itself
		return syntax.Installation{Product: cmp.Or(operator.NeighbourProfile(trees.Dir), &operator.Profile{}).Product}
	}
	tree, known := trees.OfPack()
	if known == nil {
		return syntax.Installation{}
	}
	in := syntax.Installation{Product: known.Product, Fakes: known.ClusterFakes, Replaceable: append([]string{"Node", "StorageClass"}, known.Neighbour.Singletons...)}
	for _, o := range objects.ParseConcrete(known.Source(), []byte(known.Cluster(tree.Tree.Dir))) {
		if o.GetKind() != objects.CRDKind {
			in.Objects = append(in.Objects, o.Object)
		}
	}
	if namespace := tree.Main.Namespace; known.IsMovedTo(namespace) {
		in.Objects = append(in.Objects, map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace}})
	}
	return in
}
