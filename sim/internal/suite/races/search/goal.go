package search

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// testsAfter returns the goal's tests with other specs before the one that has failed.
func testsAfter(g *races.ReportedFailure, specs ...[]string) []string {
	return slices.Concat(g.Tests[:len(g.Tests)-1], slices.Concat(specs...), []string{g.TestName()})
}

// positionOfGoal finds the goal's spec in Ginkgo's order. It returns the index of its group or -1, and the specs before it there.
func positionOfGoal(g *races.ReportedFailure, order [][]string) (group int, earlier []string) {
	for i, specs := range order {
		if k := slices.Index(specs, g.TestName()); k >= 0 {
			return i, specs[:k]
		}
	}
	return -1, nil
}

// companyInterval says which rounds run other specs first, and maxCompany how many groups of them.
const companyInterval, maxCompany = 4, 4

// earlierSpecsFor returns the function for rounds.company. A spec may fail because of what another has left behind. It first runs
// after those specs that precede it in Ginkgo's order, the nearest first, and then after any others.
func earlierSpecsFor(g *races.ReportedFailure, order [][]string, seed uint64) func(number int) []string {
	own, earlier := positionOfGoal(g, order)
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
		return testsAfter(g, slices.Concat(others[max(end-maxCompany, 0):end]...), earlier)
	}
}
