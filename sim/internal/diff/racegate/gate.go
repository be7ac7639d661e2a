package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A gate is the state of one call of Search.
type gate struct {
	options gotest.Options
	limits  findings.Limits
	change  *change
	// listed holds the suites that the user's arguments select. It is empty if only their build can tell which those are.
	listed launch.SuiteListing
	// gaps holds the reasons, each with its remedy, why the change cannot pass even if no search finds anything.
	gaps []string
}

// Search searches the tests that reach the change since o.Base, and asks that revision about each finding.
func Search(ctx context.Context, o gotest.Options, l findings.Limits) (*summary.SearchText, error) {
	c, err := openChange(ctx, o.Base)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("--base: %w", err))
	}
	defer c.base.Remove()
	g := &gate{options: o, limits: l, change: c}
	if len(c.files) == 0 {
		g.gaps = append(g.gaps, fmt.Sprintf("expected a change, found that the working tree equals %s: "+
			"name the revision before the change, such as HEAD^ for the last commit", c.base.Revision))
		return g.withoutSearch(ctx), nil
	}
	if o.Command == nil {
		if g.listed, err = launch.ListSuites(ctx, o.Options); err != nil {
			return nil, cmp.Or(ctx.Err(), err)
		}
	}
	// Any suite may read a changed file, and only a run shows that. A test file, though, belongs to one package.
	hasOnlyTests := !slices.ContainsFunc(c.files, func(file string) bool { return !source.IsTest(file) })
	if len(g.listed.Suites) == 0 || !hasOnlyTests {
		return g.search(ctx, o.Args, 0)
	}
	var reached []string
	for _, s := range g.listed.Suites {
		if len(c.filesReaching(s, slices.Concat(o.Args, o.Env))) > 0 {
			reached = append(reached, s.ImportPath)
		}
	}
	if len(reached) == 0 {
		return g.withoutSearch(ctx), nil
	}
	given := goargs.Parse(o.Args)
	return g.search(ctx, slices.Concat(given.Except(), reached, given.Rest), len(g.listed.Suites)-len(reached))
}

// withoutSearch returns the outcome of a change that is empty, or that reaches none of the listed suites.
func (g *gate) withoutSearch(ctx context.Context) *summary.SearchText {
	here := userfile.Absolute(".")
	j := &g.options.Judging
	collector := findings.NewCollector(j, &suite.BuiltSuite{Dir: here, Module: suite.ModuleOf(here)})
	g.describe(collector, len(g.listed.Suites), "suite")
	g.noteTestsLeftOut(collector, nil)
	for _, gap := range g.gaps {
		collector.NoteGap(gap)
	}
	collector.NoteNotRun(g.listed.NotRun)
	return summary.OfSearch(findings.Conclude(ctx, j, []*findings.SuiteCollector{collector}))
}
