package page

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// A failure is one card at the top of the page: a cause that a search found, or a check that fails
// unexpectedly in one or more variants of a scenario.
type failure struct {
	Runs []entry // the runs that fail in this way; the card shows the first
	What string  // the failed check and the first line of its message
}

// groupFailures groups the unexpected runs that fail in the same way.
func groupFailures(runs []entry) (all []*failure) {
	known := map[[3]string]*failure{}
	for _, r := range runs {
		if r.AsExpected() {
			continue
		}
		check, what := describeFailure(r.Result)
		key := [3]string{r.Scenario, r.Path, check}
		if r.Cause != "" {
			key = [3]string{r.Cause} // several scenarios can share a cause
		}
		if known[key] == nil {
			known[key] = &failure{What: what}
			all = append(all, known[key])
		}
		known[key].Runs = append(known[key].Runs, r)
	}
	return all
}

// describeFailure describes a run by its cause, else by its first failed check, else by the reason
// why it has no verdict. Runs of one scenario with equal keys fail in the same way.
func describeFailure(r report.Result) (key, text string) {
	if len(r.Why) > 0 {
		return r.Unexpected, r.Unexpected
	}
	for _, c := range r.Checks {
		if !c.OK {
			first, _, _ := strings.Cut(c.Message, "\n")
			return c.Name, c.Name + ": " + first
		}
	}
	if r.Status != "" {
		first, _, _ := strings.Cut(r.Detail, "\n")
		return r.Status, r.Status + ": " + first
	}
	return r.Unexpected, r.Unexpected
}

// Others returns all runs but the first.
func (f *failure) Others() []entry { return f.Runs[1:] }

// First returns the run that the card shows.
func (f *failure) First() entry { return f.Runs[0] }
