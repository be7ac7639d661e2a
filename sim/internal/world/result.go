package world

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// Status says whether a run can be believed.
type Status string

// A run is Judged, or it is one of the others and has no verdict.
const (
	Judged           Status = ""
	Nondeterministic Status = "nondeterministic" // two runs of one story differ
	Hung             Status = "hung"             // the bubble stopped making progress
)

// A Result is what one run of one story under one variant gave.
type Result struct {
	Story   *Story
	Variant string
	Seed    uint64
	Status  Status
	// Detail explains a Status that is not Judged.
	Detail string
	Checks []check.Result
	Trace  *engine.Trace
	// Value is what Options.Value was at the end of the run.
	Value string
	// Unapplied are the points of the schedule at which nothing was changed.
	Unapplied []string
	// Remarks are what a reader should know of a green run too, each about something else.
	Remarks []string
	// Advice holds the same information as Remarks, in the same order, as typed values.
	Advice []Advice
	// Exits are the processes that failed the no-panic or the no-exit check: a panic first, then by name.
	Exits []Exit
	// Branches are those that the code of source trees took, and Shared is as in lockstep.Report.
	Branches []lockstep.Branch
	Shared   bool
}

// Failed are the names of the checks that do not hold, sorted.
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

// Red says that some check does not hold.
func (r *Result) Red() bool { return len(r.Failed()) > 0 }

// Surprise says how the run differs from the verdict that the story has written
// down for its variant; it is empty if it does not.
func (r *Result) Surprise() string {
	if r.Status != Judged {
		return string(r.Status)
	}
	expected, failed := r.Story.Expected(r.Variant), r.Failed()
	if slices.Equal(expected, failed) {
		return ""
	}
	return fmt.Sprintf("expected %s, found %s", colour(expected), colour(failed))
}

func colour(checks []string) string {
	if len(checks) == 0 {
		return "green"
	}
	return "red by " + strings.Join(checks, ", ")
}

// Judge plays a story under a variant, and a second time if it fails: a failure
// that does not repeat exactly is no verdict, it is a result of its own.
func Judge(t *testing.T, story *Story, variant string, o Options) *Result {
	first := Run(t, story, variant, o)
	if first.Status != Judged || !first.Red() {
		return first
	}
	if o.Second == nil {
		return Confirm(first, Run(t, story, variant, o))
	}
	o.Runner = o.Second
	r := Confirm(first, Run(t, story, variant, o))
	if r.Status == Nondeterministic {
		r.Detail += "\nor what an earlier run left in a variable of a package: the second run had a process of its own, and with --isolate each has"
	}
	return r
}

// Confirm compares two runs of one story, variant and seed. It returns the first
// one, as Nondeterministic if they differ.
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

// Difference describes the first step in which two traces part.
func Difference(a, b *engine.Trace) string {
	for i := range max(len(a.Steps), len(b.Steps)) {
		x, y := lineOf(a, i), lineOf(b, i)
		if x != y {
			return fmt.Sprintf("two runs part at step %d:\n  %s\n  %s\na map order, an unseeded random number or a goroutine that did not wait may be the cause", i+1, x, y)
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
