package initcmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// verifyScenarios runs the generated scenarios from their saved files, as vmreplay run --strict does, and returns those that do not pass.
func verifyScenarios(ctx context.Context, p *pipeline.Pipeline) ([]report.Result, error) {
	paths := slices.DeleteFunc(slices.Sorted(maps.Values(p.Folders.Exported)), func(path string) bool {
		was, _ := generated.AuthorOf(path) // the file has just been written
		return was != generated.Generated
	})
	if len(paths) == 0 && p.Subject.Tree != nil && p.Subject.Started { // the files of the user or of an earlier init stay
		return nil, nil
	} else if len(paths) == 0 {
		return nil, fmt.Errorf("%s is written, but no scenario, because no sample runs: %s", p.Subject.ProjectPath(),
			cmp.Or(p.Asker.Step(), "add a sample to config/samples, and run vmreplay init again"))
	}
	s := p.Scratch.Selection()
	s.Trees.File, s.Trees.Shared = p.Subject.ProjectPath(), nil
	planned, err := s.Plan(paths)
	if err != nil {
		return nil, err
	}
	defer planned.Close()
	r := &replay.PlanRunner{T: p.Options.Search.T, Seed: 1, Repeat: 1, Jobs: p.Loop.Jobs, Strict: true}
	return slices.DeleteFunc(page.Results(r.RunUntil(ctx, planned.Cases)), report.Result.AsExpected), nil
}
