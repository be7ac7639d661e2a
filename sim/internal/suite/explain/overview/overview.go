// Package overview tells the failures of one vmreplay test on one screen. It groups the failures of all suites by their
// explain.FailureCause, so that one cause is explained once, and so is each note about several tests.
package overview

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An ExaminedFailure is a failed test with all that the repetitions have shown.
type ExaminedFailure struct {
	suite.FailedTest
	// Package is the folder of the suite, and Description names the test in a sentence.
	Package, Description string
	// Repetition is nil unless the recorded repetition was meant to reach the test.
	Repetition *repeat.ExplainedFailure
	// ExpectsControls reports that control runs were meant to reach the test.
	ExpectsControls bool
}

// An Overview holds the failures of a command.
type Overview struct {
	failures []ExaminedFailure
	// groups are in the order of their first failures.
	groups []group
}

// A group holds the failures with one cause. The first provides the evidence.
type group []ExaminedFailure

// New groups failures. Of the failures of one test, as -count or a rerun gives them, the first counts.
func New(failures []ExaminedFailure) *Overview {
	type testOfPackage struct {
		pkg  string
		test wire.Test
	}
	o := &Overview{}
	isSeen := map[testOfPackage]bool{}
	for _, f := range failures {
		id := testOfPackage{f.Package, f.Test}
		if isSeen[id] {
			continue
		}
		isSeen[id] = true
		o.failures = append(o.failures, f)
		if f.hasCause() {
			o.addToGroup(f)
		}
	}
	o.groups = slices.DeleteFunc(o.groups, group.addsNothing)
	return o
}

// Count returns the number of failed tests.
func (o *Overview) Count() int { return len(o.failures) }

func (o *Overview) addToGroup(f ExaminedFailure) {
	i := slices.IndexFunc(o.groups, func(g group) bool { return g[0].Repetition.Cause.Equals(f.Repetition.Cause) })
	if i < 0 {
		o.groups = append(o.groups, group{f})
		return
	}
	o.groups[i] = append(o.groups[i], f)
}

// hasCause reports whether the recorded repetition explains the failure. A test that passes in a control run with the usual
// timing has a note instead.
func (f ExaminedFailure) hasCause() bool {
	return f.Repetition != nil && f.Repetition.State == wire.Failed && !f.PassesAgain
}

// addsNothing reports whether all that is known about a group is the line that go test has printed.
func (g group) addsNothing() bool { return len(g) == 1 && g[0].Repetition.Report == nil }
