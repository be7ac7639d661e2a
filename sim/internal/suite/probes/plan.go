package probes

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Planned is a probe that is worth a run.
type Planned struct {
	wire.PlannedProbe
	// Tests names the tests of that run, in order: those around the probe's test, the earlier specs of its Ordered
	// container, and the test itself.
	Tests []string
	// Operations is how many operations those tests have without the probe.
	Operations int

	// role is the sort of object that the probe is about. features are what the probe would test, such as the deletion of an
	// object that a certain line reads.
	role     string
	features []string
}

// An Agenda holds the probes of a suite, the most promising first.
type Agenda struct {
	// Novel holds probes that each test something that no earlier one does, so a hundred similar specs cost one probe.
	Novel []Planned
	// Further holds the same for the other tests, whose worlds differ in ways that no line shows.
	Further []Planned
}

// Plan returns the probes for the tests that have passed in a run without faults. That run must keep their operations.
func Plan(r *suite.SuiteResult) (s Agenda) {
	var all []Planned
	for _, test := range r.Tests {
		if test.Kind != wire.SuiteNode && !test.HasSpecs && test.State == wire.Passed && test.FailedAttempt == nil && r.Test(test.Name) == test {
			all = append(all, candidatesOf(test, prerequisitesOf(test, r))...)
		}
	}
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(cmp.Compare(len(b.features), len(a.features)), cmp.Compare(a.Operations, b.Operations))
	})
	isCovered := map[string]bool{}
	type testAndRole struct{ test, role string }
	isUsed := map[testAndRole]bool{}
	var others []Planned
	for _, p := range all {
		if !slices.ContainsFunc(p.features, func(f string) bool { return !isCovered[f] }) {
			others = append(others, p)
			continue
		}
		for _, f := range p.features {
			isCovered[f] = true
		}
		isUsed[testAndRole{p.Test, p.role}] = true
		s.Novel = append(s.Novel, p)
	}
	for _, p := range others {
		if !isUsed[testAndRole{p.Test, p.role}] {
			isUsed[testAndRole{p.Test, p.role}] = true
			s.Further = append(s.Further, p)
		}
	}
	return Agenda{Novel: inTurns(s.Novel), Further: inTurns(s.Further)}
}

// inTurns lets the roles take turns, so that a short search deletes every sort of object once.
func inTurns(all []Planned) []Planned {
	var turns [][]Planned
	counts := map[string]int{}
	for _, p := range all {
		turn := counts[p.role]
		counts[p.role]++
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn] = append(turns[turn], p)
	}
	return slices.Concat(turns...)
}

// prerequisitesOf returns the tests that must run before a test, in the order of their starts.
func prerequisitesOf(test *suite.TestRun, r *suite.SuiteResult) (earlier []*suite.TestRun) {
	var group []string
	if i := slices.IndexFunc(r.Order, func(specs []string) bool { return slices.Contains(specs, test.Name) }); i >= 0 {
		group = r.Order[i]
	}
	for _, other := range r.Tests {
		if other == test {
			break
		}
		if slices.Contains(test.Parents, other.Name) || slices.Contains(group, other.Name) {
			earlier = append(earlier, other)
		}
	}
	return earlier
}
