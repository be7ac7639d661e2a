package gotest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// Without --verbose, a trigger has that many clauses about other tests, and that many about faults. Only a schedule that
// was not shrunk has more faults.
const maxTestClauses, maxFaultClauses = 2, 10

// briefTrigger shortens the trigger of a race. Clauses about other tests never displace those about faults.
func briefTrigger(r *races.Race) []string {
	if len(r.Trigger) == 0 { // a file need not describe its schedule
		return cause.DescribeFaults(r.Schedule.Faults())
	}
	var brief []string
	var tests, faults int
	for _, clause := range r.Trigger {
		namesTest := slices.ContainsFunc(r.Schedule.Entries, func(e races.FaultedTest) bool { return strings.HasPrefix(clause, strconv.Quote(e.Name)) })
		if namesTest {
			tests++
		} else {
			faults++
		}
		if namesTest && tests <= maxTestClauses || !namesTest && faults <= maxFaultClauses {
			brief = append(brief, clause)
		}
	}
	more := len(r.Trigger) - len(brief)
	if more <= 1 {
		return r.Trigger
	}
	return append(brief, fmt.Sprintf("%d more conditions hold", more))
}
