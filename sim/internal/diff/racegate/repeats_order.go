package racegate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// This file chooses the repeats that the base gets, and those that go first.

// repeatsIn returns the failures at the assertions that a race explains. Of those with the same faults, it keeps the first.
func repeatsIn(report *races.SuiteReport) (repeats []races.RoundFailure) {
	isUnexplained := map[string]bool{}
	for _, f := range slices.Concat(report.Unsettled, report.Unrepeatable, report.Excused) {
		isUnexplained[races.SiteOf(f.Test, &f.Failure)] = true
	}
	isTaken := map[string]bool{}
	for _, f := range report.Failures {
		site := races.SiteOf(f.Test, f.Failure)
		key := fmt.Sprint(f.Test.Name, site, f.Stalled, operationsOf(f.Schedule.Last().Faults), f.Alone().HasErrors())
		if !isUnexplained[site] && !isTaken[key] {
			isTaken[key] = true
			repeats = append(repeats, f)
		}
	}
	return repeats
}

func siteInTest(f races.RoundFailure) string {
	return f.Test.Name + " " + races.SiteOf(f.Test, f.Failure)
}

// splitOffFlakes takes one failure without an injected error for each assertion of each new or edited test.
func splitOffFlakes(repeats []races.RoundFailure, edits specs.TestEdits) (flakes, others []races.RoundFailure) {
	isTaken := map[string]bool{}
	for _, f := range repeats {
		if f.Alone().HasErrors() || isTaken[siteInTest(f)] || !isChangedTest(f.Test.Name, edits) {
			others = append(others, f)
			continue
		}
		isTaken[siteInTest(f)] = true
		flakes = append(flakes, f)
	}
	return flakes, others
}

// isChangedTest reports whether the change may have added or edited a spec, a Go test or a subtest, which is given by its full name.
// A test that is only renamed or moved is not changed.
func isChangedTest(name string, edits specs.TestEdits) bool {
	top, _, _ := strings.Cut(name, "/")
	isDeclared := false
	for _, d := range edits.Tests {
		isItsSpec := d.IsSpec && strings.HasSuffix(name, d.Title)
		if !isItsSpec && d.Title != top {
			continue
		}
		isDeclared = true
		mayDiffer := d.IsEdited || edits.ChangesHeaders
		if mayDiffer && !d.IsRenamed {
			return true
		}
	}
	return !isDeclared && edits.ChangesCode
}
