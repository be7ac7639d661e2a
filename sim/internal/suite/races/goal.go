package races

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A ReportedFailure is a reported failure. A search for it fails no request, because real envtest fails none, and ends when it has
// found that failure.
type ReportedFailure struct {
	// Tests names the Go tests around the test that has failed, outermost first, and then that test.
	Tests []string
	// Matches reports whether a failure of the test is the reported one.
	Matches func(*wire.FailedAssertion) bool
	// ShowsTimeout reports whether the report has the message of a matching failure in which the test has run out of time.
	// If it is nil, the search makes no operation slower than the test's limits.
	ShowsTimeout func(*wire.FailedAssertion) bool
	// IsAtLine, if set, reports whether a stack has the reported line.
	IsAtLine func([]wire.StackLine) bool
}

func (g *ReportedFailure) test() string { return g.Tests[len(g.Tests)-1] }

// IsMetBy reports whether a test's failure is the reported one. g may be nil.
func (g *ReportedFailure) IsMetBy(t wire.Test, f *wire.FailedAssertion) bool {
	return g != nil && IsWithin(t, g.test()) && g.Matches(f)
}

func (g *ReportedFailure) isAtLine(stack []wire.StackLine) bool {
	return g.IsAtLine != nil && g.IsAtLine(stack)
}

// keepsGoal reports whether a failure at the suspect's line is still the reported one, if the suspect's is. A report may
// identify its failure by the message, which a smaller schedule can change.
func (a *analysis) keepsGoal(test *suite.TestRun) bool {
	return !a.search.meetsGoal(a.suspect) || a.search.options.Goal.IsMetBy(test.Test, test.Failure)
}

// IsWithin reports whether a test has a name, or is a subtest of the Go test with that name. A report may name only the parent.
func IsWithin(t wire.Test, name string) bool {
	isSubtest := t.Kind != wire.Spec && strings.HasPrefix(t.Name, name+"/")
	return t.Name == name || isSubtest
}

// after returns the goal's tests with other specs before the one that has failed.
func (g *ReportedFailure) after(specs ...[]string) []string {
	return slices.Concat(g.Tests[:len(g.Tests)-1], slices.Concat(specs...), []string{g.test()})
}

// position finds the goal's spec in Ginkgo's order. It returns the index of its group or -1, and the specs before it there.
func (g *ReportedFailure) position(order [][]string) (group int, earlier []string) {
	for i, specs := range order {
		if k := slices.Index(specs, g.test()); k >= 0 {
			return i, specs[:k]
		}
	}
	return -1, nil
}

// companyInterval says which rounds run other specs first, and maxCompany how many groups of them.
const companyInterval, maxCompany = 4, 4

// company returns the function for rounds.company. A spec may fail because of what another has left behind. It first runs
// after those specs that precede it in Ginkgo's order, the nearest first, and then after any others.
func (g *ReportedFailure) company(order [][]string, seed uint64) func(number int) []string {
	own, earlier := g.position(order)
	isAlone := len(order) == 1 && len(earlier) == 0
	if own < 0 || isAlone {
		return nil
	}
	others := slices.Concat(order[own+1:], order[:own])
	return func(number int) []string {
		if number%companyInterval != 0 {
			return nil
		}
		// What a spec leaves behind may be gone after the next one, so every other turn moves back by only one group.
		turn := number/companyInterval - 1
		end := len(others) - turn/2*maxCompany
		if turn%2 == 1 {
			end = len(others) - 1 - turn/2
		}
		if end <= 0 {
			end = rand.New(rand.NewPCG(seed, uint64(number))).IntN(len(others) + 1)
		}
		return g.after(slices.Concat(others[max(end-maxCompany, 0):end]...), earlier)
	}
}
