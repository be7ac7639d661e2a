package specs

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// maxRunnerCandidates bounds the runs of findRunner, because a dry run executes an ordinary Go test in full.
const maxRunnerCandidates = 5

// dryRun returns the run in which Ginkgo lists the specs of a Go test.
func dryRun(built *races.BuiltSuite, seed uint64, test string) suite.Invocation {
	c := built.Case(seed, &suite.FaultPlan{})
	c.Args = suite.Args{"-test.run=^" + test + "$", "-ginkgo.dry-run"}
	return c
}

// findRunner finds the Go test that runs the specs through a helper outside the package's test files. It tries the shortest
// tests first.
func findRunner(t *loop.T, p *tester) {
	declaresSpec := func(d *declaration) bool { return d.isSpec }
	if len(p.runners) > 0 || !slices.ContainsFunc(p.declared, declaresSpec) {
		return
	}
	tests := slices.DeleteFunc(p.builder.declarations(p.files), declaresSpec)
	slices.SortStableFunc(tests, func(a, b *declaration) int { return len(a.own) - len(b.own) })
	for _, test := range tests[:min(len(tests), maxRunnerCandidates)] {
		r := p.simulate(t, dryRun(p.builder.suites[coverage.Head], p.Seed, test.title))[0]
		if r == nil {
			return
		}
		if len(r.Order) > 0 {
			p.runners = []string{test.title}
			p.declared = slices.DeleteFunc(p.declared, func(d *declaration) bool { return !d.isSpec && d.title == test.title })
			return
		}
	}
}
