package diff

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// NamesForeignTree reports whether one of the scenarios or findings in args runs a tree of the project that is in another
// repository than the working directory. Discovery cannot find that tree, so the project's trees must run.
func NamesForeignTree(p *project.File, args []string) bool {
	here := render.RepositoryRoot(".")
	isForeign := func(controller *yaml.Node) bool {
		return slices.ContainsFunc(p.Trees, func(t project.Tree) bool {
			return t.Name == yamledit.Text(controller, "tree") && render.RepositoryRoot(t.Tree.Dir) != here
		})
	}
	paths, _ := autoproject.Resolve(args) // the command reports every error
	for i, arg := range paths {
		paths[i], _, _ = scenariofiles.ResolveFinding(new(scenariofiles.Selection), arg)
	}
	for _, root := range scenariofiles.Documents(paths) {
		if slices.ContainsFunc(yamledit.Items(root, "controllers"), isForeign) {
			return true
		}
	}
	return false
}
