package autoproject

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// UseCurrentRoles gives the project's generated scenarios and saved findings the roles that the installation has today.
// After an error, the cases can still run with their copies of the roles.
func UseCurrentRoles(ctx context.Context, o *pipeline.Options, trees *scenariofiles.Trees, cases []scenariofiles.PlannedRun) error {
	file, err := scenariofiles.Project(".")
	if err != nil || len(file.Trees) == 0 {
		return err
	}
	var copies []*run.LoadedScenario
	for i := range cases {
		sc := cases[i].Scenario
		if sc.Type() != run.TypeTree || cases[i].OnlyCast || !sc.Given.RBAC.Enforced() || slices.Contains(copies, sc) || !filepath.IsLocal(run.SeenFrom(filepath.Dir(file.Path), sc.Pos.File)) {
			continue
		}
		if origin, _ := generated.AuthorOf(sc.Pos.File); origin == generated.Generated || ids.IsSaved(sc.Metadata.Name) {
			copies = append(copies, sc)
		}
	}
	if len(copies) == 0 {
		return nil
	}
	tree, err := trees.Config()
	if err != nil || tree.Main == nil { // a binding has no installation
		return err
	}
	o.Dir = tree.Tree.Dir
	p, err := pipeline.OpenForSetups(ctx, o, nil)
	if err != nil {
		return err
	}
	defer p.Close()
	for _, sc := range copies {
		if p.Subject.RunsOperator(sc) {
			p.Subject.UseCurrentRoles(sc)
		}
	}
	return nil
}
