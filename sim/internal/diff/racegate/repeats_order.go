package racegate

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// This file chooses the repeats that the base gets, and those that go first.

// A repeat is a failure of a round at an assertion that some race explains.
type repeat struct {
	races.RoundFailure
	// alone is the failure without the tests that its own test does not need. Its sites are those of its own test.
	alone seenRace
}

// repeatsIn returns the repeats in the search of a module's suite. Of those with faults at the same places, it keeps the first.
func repeatsIn(report *races.SuiteReport, module suite.Module) (repeats []repeat) {
	isUnexplained := map[string]bool{}
	for _, f := range slices.Concat(report.Unsettled, report.Unrepeatable, report.Excused) {
		isUnexplained[races.SiteOf(f.Test, &f.Failure)] = true
	}
	isTaken := map[string]bool{}
	for _, f := range report.Failures {
		assertion := races.SiteOf(f.Test, f.Failure)
		if isUnexplained[assertion] {
			continue
		}
		alone := seenRace{raceOf(f, f.Alone()), sitesIn(module, f.Faulted)}
		var faults []string
		for _, site := range alone.sites {
			faults = append(faults, fmt.Sprint(site.key(), site.isError))
		}
		slices.Sort(faults)
		inOtherTests := alone.Schedule.WithoutTests(func(name string) bool { return name == f.Test.Name }).Faults()
		key := fmt.Sprint(f.Test.Name, assertion, slices.Compact(faults), operationsOf(inOtherTests), alone.Schedule.HasErrors())
		if !isTaken[key] {
			isTaken[key] = true
			repeats = append(repeats, repeat{f, alone})
		}
	}
	return repeats
}

// raceOf returns a failure with some form of its schedule, as a race that has had no analysis.
func raceOf(f races.RoundFailure, s races.Schedule) *races.Race {
	return &races.Race{Test: f.Test, Failure: *f.Failure, Schedule: s}
}

// changedFirst begins with the repeats whose assertion or faults are at changed lines. The first new race ends the comparison, and
// those are the likeliest to have one.
func changedFirst(repeats []repeat, lines *lineMap) []repeat {
	var changed, others []repeat
	for _, f := range repeats {
		isChanged := func(site faultSite) bool { return slices.ContainsFunc(site.lines, lines.isNew) }
		if lines.isNew(f.Failure.Place) || slices.ContainsFunc(f.alone.sites, isChanged) {
			changed = append(changed, f)
		} else {
			others = append(others, f)
		}
	}
	return slices.Concat(changed, others)
}
