package racegate

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// otherTests looks for the race of a new test with the base's own tests, because that test cannot run on the base's code. The search
// tries each line in only one test, and may have chosen the new one for an old line.
type otherTests struct {
	suite *suiteJudge
	base  *earlierSuite
}

// originOf returns the origin of a race that needs an injected error, or otherwise if no test of the base shows that race.
func (o otherTests) originOf(ctx context.Context, race *races.Race, otherwise findings.RaceOrigin) (findings.RaceOrigin, error) {
	r, err := o.runWithFaultsOf(ctx, race)
	if err != nil {
		return otherwise, err
	}
	pair := racePair{earlier: o.base}
	if pair.race, err = o.suite.withSites(ctx, o.suite.head, race); err != nil {
		return otherwise, err
	}
	hasFailed := func(test *suite.TestRun) bool { return test.Failure != nil && len(test.Faults) > 0 }
	failed := slices.DeleteFunc(slices.Clone(r.Tests), func(test *suite.TestRun) bool { return !hasFailed(test) })
	for _, test := range failed[:min(len(failed), maxAnalyses)] {
		seen := &races.Race{Test: test.Test, Failure: *test.Failure, Schedule: scheduleOf(test, r, o.base.suite.Seed)}
		isSame, err := o.suite.analysesAsSame(ctx, pair, seen, true)
		if err != nil {
			return otherwise, err
		}
		if isSame {
			return o.suite.exposed(fmt.Sprintf("the change's test exposes an old race, for which %q fails on %s", test.Name, o.suite.change.base.Revision)), nil
		}
	}
	return otherwise, nil
}

// scheduleOf returns the schedule of one test of a run, with the specs that precede it in its Ordered container.
func scheduleOf(test *suite.TestRun, r *suite.SuiteResult, seed uint64) races.Schedule {
	group := runquery.GroupOf(test.Name, r.Order)
	var needed []*suite.TestRun
	for _, name := range group[:max(slices.Index(group, test.Name), 0)] {
		if earlier := r.Test(name); earlier != nil {
			needed = append(needed, earlier)
		}
	}
	return races.Schedule{Seed: seed, Entries: runquery.EntriesFor(append(needed, test), r)}
}

// runWithFaultsOf runs the base once. Each test that has the faulted operations of a race gets their faults. The result is empty
// if no test has them.
func (o otherTests) runWithFaultsOf(ctx context.Context, race *races.Race) (*suite.SuiteResult, error) {
	base := o.base.suite
	onHead, err := o.suite.runRace(ctx, o.suite.head, race)
	if err != nil {
		return nil, err
	}
	plain, err := o.suite.plainRun(ctx, base)
	if err != nil {
		return nil, err
	}
	plan := &suite.FaultPlan{Faults: map[string]fault.Schedule{}}
	for _, test := range plain.Tests {
		if faults := movedFaults(onHead.Test(race.Test.Name), test, o.base.lines); faults != nil {
			plan.Faults[test.Name] = faults
		}
	}
	if len(plan.Faults) == 0 {
		return &suite.SuiteResult{}, nil
	}
	return runWith(ctx, o.suite.runCounted, base, base.Case(base.Seed, plan))
}

// movedFaults gives a passing test of the base the faults of a test of the working tree, each at the first operation that the same
// lines make. It returns nil unless there is such an operation for every fault.
func movedFaults(from, to *suite.TestRun, lines *lineMap) (moved fault.Schedule) {
	if from == nil || to.Failure != nil {
		return nil
	}
	for _, faulted := range runquery.Filter(from.Operations, runquery.HasFault) {
		i := slices.IndexFunc(to.Operations, func(o *suite.Operation) bool {
			return lines.keepsPlace(placeOfOperation(o), placeOfOperation(faulted)) && !races.HasPoint(moved, o.Point.String())
		})
		if i < 0 {
			return nil
		}
		f := faulted.Fault
		f.Point = to.Operations[i].Point.String()
		moved = append(moved, f)
	}
	return moved
}
