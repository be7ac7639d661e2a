package findings

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// Without --verbose, a trigger names at most that many tests that run first, and as many that run in parallel.
const maxTestClauses = 3

// briefTrigger shortens the lists of other tests in the trigger of a race. It leaves out no fault.
func briefTrigger(r *races.Race) []string {
	if len(r.Trigger) == 0 { // a file need not describe its schedule
		return cause.DescribeFaults(r.Schedule.Faults())
	}
	return foldTests(foldTests(r.Trigger, r.Schedule, "first"), r.Schedule, "in parallel")
}

// foldTests replaces the clauses that only say when another test runs with their number. The last one stays, because the
// tests before it are mostly set-up.
func foldTests(trigger []string, s races.Schedule, when string) []string {
	var naming []int
	for i, clause := range trigger {
		if slices.ContainsFunc(s.Entries, func(e races.FaultedTest) bool { return clause == strconv.Quote(e.Name)+" runs "+when }) {
			naming = append(naming, i)
		}
	}
	if len(naming) <= maxTestClauses {
		return trigger
	}
	folded := naming[:len(naming)-1]
	var brief []string
	for i, clause := range trigger {
		if i == folded[0] {
			brief = append(brief, fmt.Sprintf("%d other tests run %s", len(folded), when))
		} else if !slices.Contains(folded, i) {
			brief = append(brief, clause)
		}
	}
	return brief
}
