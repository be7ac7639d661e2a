package run

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/setting"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// Status says whether a run produced a verdict, that is, pass or fail results for its checks.
type Status string

// The statuses of a run. Only a Judged run has a verdict.
const (
	Judged           Status = ""
	Nondeterministic Status = "nondeterministic" // two runs with the same inputs differ
	Hung             Status = "hung"             // the processes stopped making progress
	// Aborted means that a signal or a time limit has ended the run. It says nothing about the controllers, and
	// appears in no report.
	Aborted Status = "aborted"
)

// A Result is the outcome of one run of a scenario with one variant.
type Result struct {
	Scenario *LoadedScenario
	Variant  string
	Seed     uint64
	Status   Status
	// Detail explains any Status other than Judged.
	Detail string
	Checks []check.Result
	Trace  *engine.Trace
	// Value is the value of the expression Options.Value at the end of the run.
	Value string
	// Unapplied lists the faults that had no effect, each by the request or event that it targets.
	Unapplied []string
	// Remarks are messages about gaps in the scenario that matter even if every check passes, one
	// for each gap.
	Remarks []string
	// Advice holds the same information as Remarks, in the same order, as typed values.
	Advice []Advice
	// Exits are the processes that failed the no-panic or the no-exit check: a panic first, then by name.
	// Recovered panics are in Trace.Recovered instead.
	Exits []Exit
	// Denials are the permissions that processes lacked, in the order of their first requests.
	Denials []Denial
	// Grants are the permissions of the processes' ServiceAccounts, if Options.Grants is set.
	Grants []setting.Grant
	// Branches are the code branches that controllers built from source trees took. For Shared, see
	// protocol.Report.
	Branches []protocol.Branch
	Shared   bool
	// Blocks are the IDs of the blocks of statements that those controllers executed.
	Blocks []uint64
	// CacheReads are the reads that controllers built from source trees served from controller-runtime's cache.
	CacheReads []protocol.CacheRead
	// Reads are the variables, files, programs and cached objects that those controllers looked up.
	Reads []protocol.Read
	// Violations describes the failed checks of oracles, and NotCompared why oracles did not apply.
	Violations  []OracleFailure
	NotCompared []Exemption

	// Events are the timeline events that the run has carried out, in order.
	Events []DoneEvent

	stubs StubUse
}

// Failed returns the sorted names of the checks that failed.
func (r *Result) Failed() []string {
	var names []string
	for _, c := range r.Checks {
		if !c.OK {
			names = append(names, c.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Red reports whether any check failed.
func (r *Result) Red() bool { return len(r.Failed()) > 0 }

// Surprise describes how the result differs from the verdict that the scenario expects for this
// variant. It returns "" if they match.
func (r *Result) Surprise() string {
	if r.Status != Judged {
		return string(r.Status)
	}
	expected, failed := r.Scenario.Expected(r.Variant), r.Failed()
	if slices.Equal(expected, failed) {
		return ""
	}
	return fmt.Sprintf("expected %s, found %s", verdictText(expected), verdictText(failed))
}

func verdictText(checks []string) string {
	if len(checks) == 0 {
		return "green"
	}
	return "red by " + strings.Join(checks, ", ")
}

// Confirm compares two runs of the same scenario, variant and seed. It returns the first, marked
// Nondeterministic if they differ. If the second has no verdict, it returns the second.
func Confirm(first, second *Result) *Result {
	if second.Status != Judged {
		return second
	}
	if first.Trace.Hash == second.Trace.Hash {
		return first
	}
	first.Status = Nondeterministic
	first.Detail = Difference(first.Trace, second.Trace)
	return first
}

// Difference describes the first step at which two traces diverge.
func Difference(a, b *engine.Trace) string {
	for i := range max(len(a.Steps), len(b.Steps)) {
		x, y := lineOf(a, i), lineOf(b, i)
		if x != y {
			return fmt.Sprintf("two runs diverge at step %d:\n  %s\n  %s\nlikely causes are map iteration order, an unseeded random number or a race between goroutines", i+1, x, y)
		}
	}
	return "two runs take the same steps and end with different hashes"
}

func lineOf(t *engine.Trace, i int) string {
	if i >= len(t.Steps) {
		return "the run ends here"
	}
	s := &t.Steps[i]
	return fmt.Sprintf("%v %s: %s rv %d", s.At, s.Point, s.Outcome, s.Version)
}

// A DoneEvent is a timeline event that was carried out.
type DoneEvent struct {
	Index  int // in the scenario's timeline
	Step   int // in the trace
	Failed bool
}
