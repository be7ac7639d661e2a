package search

import (
	"fmt"
	"io"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// Table writes reports for a person.
func Table(w io.Writer, reports []*Report) error {
	var b strings.Builder
	for i, r := range reports {
		if i > 0 {
			b.WriteString("\n")
		}
		r.table(&b)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// mostLines is how many faults that never applied a table lists.
const mostLines = 5

func (r *Report) table(b *strings.Builder) {
	say := func(format string, args ...any) { fmt.Fprintf(b, format+"\n", args...) }
	c := r.Schedules
	say("%s, variant %s: %s", r.Scenario, r.Variant, r.headline())
	part := ""
	if len(r.Shards) < r.Of {
		part = fmt.Sprintf(", shards %s of %d", joinInts(r.Shards), r.Of)
	}
	say("  seed %d, budget %d, depth %d, bound %s%s", r.Seed, r.Budget, r.Depth, r.Bound, part)
	say("  schedules  %d: %d as written, %d with many of a sort, %d with one fault, %d pairs, %d of PCT, %d random; %d failed",
		c.Total(), c.Written, c.Together, c.Singles, c.Pairs, c.PCT, c.Random, c.Red)
	say("  pairs      %d: %d of an order that was there already, %d independent, %d exclusive, %d left",
		r.Pairs.All, r.Pairs.SameOrder, r.Pairs.Independent, r.Pairs.Exclusive, r.Pairs.Kept)
	say("  PCT        a schedule meets an order of depth %d with probability 1/(n k^%d) = %.3g at least: n = %d threads, k = %d decisions",
		r.PCT.Depth, r.PCT.Depth-1, r.PCT.Probability, r.PCT.Threads, r.PCT.Decisions)
	say("  coverage   %d of %d decisions had a fault; %d kinds of decision, %d rules that enqueue, %d phases reached",
		r.Coverage.Perturbed, r.Coverage.Points, len(r.Coverage.Decisions), len(r.Coverage.Rules), len(r.Coverage.States))
	if r.Unapplied > 0 {
		say("  unapplied  %d schedules had a fault that found nothing to change", r.Unapplied)
	}
	for i, line := range r.NeverApplied {
		if i == mostLines {
			say("    and %d more", len(r.NeverApplied)-mostLines)
			break
		}
		say("    never applied: %s", line)
	}
	if r.Unplayed > 0 {
		say("  unplayed   %d schedules in which an event of the timeline could not happen, with nothing else wrong", r.Unplayed)
	}
	if len(r.Coverage.NeverJudged) > 0 {
		say("  never put to the test: %s", strings.Join(r.Coverage.NeverJudged, ", "))
	}
	if len(r.Coverage.NeverReached) > 0 {
		say("  never true, and should be sometimes: %s", strings.Join(r.Coverage.NeverReached, ", "))
	}
	for i := range r.Findings {
		r.Findings[i].table(say, r)
	}
	for _, line := range r.Baseline() {
		say("\n  %s", line)
	}
	for _, n := range r.NoVerdict {
		if n.Status == report.Hung { // or its process died
			say("\n  schedule %d did not come to its end: %s", n.Number, n.Detail)
		} else {
			say("\n  schedule %d is %s: %s", n.Number, n.Status, n.Detail)
		}
	}
}

func (r *Report) headline() string {
	text := "nothing found"
	if n := len(r.Findings); n > 0 {
		text = plural(n, "cause") + " found"
		if known := n - r.New(); known > 0 {
			text += fmt.Sprintf(", %d of them known", known)
		}
	}
	if len(r.NoVerdict) > 0 {
		text += fmt.Sprintf(", %d runs without a verdict", len(r.NoVerdict))
	}
	if r.Interrupted {
		text += ", ended early"
	}
	return text
}

func (f *Finding) table(say func(string, ...any), r *Report) {
	say("\n  %s", f.Cause)
	say("    %s, first by number %d", plural(f.Runs, "schedule"), f.First)
	for _, line := range f.Baseline() {
		say("    %s", line)
	}
	if len(f.Story) == 0 {
		say("    the order that is written, without any fault: mend that first, for it hides other ways to fail this check")
	}
	for _, line := range f.Story {
		say("    - %s", line)
	}
	for _, line := range append(f.lines(), f.Why...) {
		say("    %s", line)
	}
	if f.File != "" {
		say("    vmreplay run %s --variant %s%s", report.Quote(f.File), r.Variant, r.Flags)
	}
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

func joinInts(list []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ", ")
}
