package run

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// UntracedChecks returns the names of the checks that a run could not evaluate, because a binary lacks the capability to trace
// its work queues.
func (r *Result) UntracedChecks() (names []string) {
	if r.Trace == nil || len(r.Trace.MissingCapabilities) == 0 {
		return nil
	}
	for _, c := range r.Scenario.Expect {
		switch c.Demand.(type) {
		case *check.Backoff, *check.RetriesBackOff:
			if slices.ContainsFunc(r.Checks, func(result check.Result) bool { return result.Name == c.Name && result.Vacuous }) {
				names = append(names, c.Name)
			}
		}
	}
	return names
}
