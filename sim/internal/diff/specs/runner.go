package specs

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// maxRunnerCandidates bounds the runs of findRunner, because a dry run executes an ordinary Go test in full.
const maxRunnerCandidates = 5

// dryRun returns the run in which Ginkgo lists the specs of a Go test.
func (c *catalog) dryRun(test string) suite.Invocation {
	listing := c.builder.suites[coverage.Head].Case(c.Seed, &suite.FaultPlan{})
	listing.Args = suite.Args{"-test.run=^" + test + "$", "-ginkgo.dry-run"}
	return listing
}

// findRunner finds the Go test that runs the specs through a helper outside the package's test files. It tries the shortest
// tests first.
func (c *catalog) findRunner(t *loop.T) {
	declaresSpec := func(d *declaration) bool { return d.isSpec }
	if len(c.runners) > 0 || !slices.ContainsFunc(c.declared, declaresSpec) {
		return
	}
	tests := slices.DeleteFunc(c.builder.declarations(c.files), declaresSpec)
	slices.SortStableFunc(tests, func(a, b *declaration) int { return len(a.own) - len(b.own) })
	for _, test := range tests[:min(len(tests), maxRunnerCandidates)] {
		r := c.simulate(t, c.dryRun(test.title))[0]
		if r == nil {
			return
		}
		if len(r.Order) > 0 {
			c.runners = []string{test.title}
			c.declared = slices.DeleteFunc(c.declared, func(d *declaration) bool { return !d.isSpec && d.title == test.title })
			return
		}
	}
}
