package compare

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/summary"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/upgrades"
	"github.com/vmreplay/vmreplay/sim/internal/explore/replay"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/findings/baseline"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/workload/upgrade"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// The labels of the sections of a comparison's summary.
const (
	labelFixed     = "fixed"
	labelUnchanged = "unchanged"
	labelBehaviour = "behaviour"
	labelRequests  = "requests"
	labelChanged   = "changed"
)

// maxChanges is how many differences in behaviour a summary lists.
const maxChanges = 10

// result returns what the comparison has found.
func (c *Comparison) result(takeovers int, fixed []*findings.Finding) *Result {
	c.head.Triage.Findings.Drop(c.shared)
	c.head.Triage.Findings.Blocked = true // this search is too narrow to call a baseline entry gone
	sum := summary.New(c.head)
	r := &Result{Result: sum.Result(), Comparison: behaviour.NewComparison(c.base.Copy.Revision.Commit)}
	for _, change := range c.behaviour.Changes {
		r.Add(inputOf(&change), change.Differences)
	}
	sum.AddCoverage(r.Result)
	sum.Summarize(r.Result)
	var sections []finding.Section
	for _, f := range fixed {
		r.Fixed = append(r.Fixed, behaviour.Fixed{ID: f.ID, Title: f.Summary()})
		sections = append(sections, finding.Section{Label: labelFixed, Text: f.Summary() + " (" + f.ID + ")"})
	}
	if n := len(c.shared); n > 0 {
		sections = append(sections, finding.Section{Label: labelUnchanged, Text: finding.Plural(n, "finding") + " that the base has too; vmreplay try shows them"})
	}
	sections = finding.WithRole(finding.Outcome, slices.Concat(sections, c.behaviour.sections(), c.behaviour.effortSections()))
	sections = append(sections, finding.Section{Label: string(notice.Upgrades), Text: finding.Plural(takeovers, "takeover") + " from " + c.base.Copy.Revision.String()})
	ran, never := upgrades.ChangedLines(sum.Coverage(), c.head.Subject.Module(), c.head.Learner.Changed)
	for _, span := range never {
		r.NeverRan = append(r.NeverRan, Lines{workdir.Relative(filepath.Join(c.head.Subject.Module(), span.File)), span.Span})
	}
	r.Summary.Sections = slices.Concat(sections, changedSection(ran, r.NeverRan), sum.CoverageSections(false), c.head.Guesses.Sections())
	r.Summary.Nothing, r.Summary.Next = strings.Replace(r.Summary.Nothing, "nothing was found", "nothing new was found", 1), nil
	if c.behaviour.compared == 0 {
		r.Summary.Remarks = append(r.Summary.Remarks, "no behaviour was compared")
	}
	if takeovers == 0 && !c.head.Scope.Interrupted() && r.Shortfall == replay.Passed {
		r.Shortfall, r.Summary.Nothing = replay.Inconclusive, "no verdict: no upgrade could run"
	}
	if fresh, _, _ := r.Summary.Counts(); fresh > 0 {
		if f := &r.Summary.Findings[0]; f.Scenario != upgrade.Name {
			r.Summary.SuggestReplay(true)
		}
		r.Summary.Next = append(r.Summary.Next, fmt.Sprintf("to accept what you intend, end a commit message with \"%s: ID\", or pass --accept ID", baseline.AcceptTrailer))
	} else {
		bound := limits{expired: c.head.Clock.Expired, unselected: c.head.Subject.Operator.Unselected}
		r.Summary.Next = []string{cmp.Or(sum.Unblock(), r.stepWithoutNewFindings(bound))}
	}
	return r
}

// limits says what has bounded a comparison.
type limits struct {
	// expired reports that --for has ended some work.
	expired bool
	// unselected are the kinds that --kind has left out.
	unselected []string
}

// stepWithoutNewFindings returns the most useful step after a comparison that has neither a new finding nor a gap.
func (r *Result) stepWithoutNewFindings(bound limits) string {
	lacksTime := bound.expired && r.Shortfall == replay.Inconclusive
	switch {
	case len(r.Differences) > 0 && !lacksTime:
		return "check that you intend the differences in behaviour above"
	case len(r.NeverRan) > 0:
		step := "raise --histories or add a sample"
		if bound.expired {
			step = "give --for more time"
		}
		if len(bound.unselected) > 0 {
			step = "name their kinds with --kind, or " + step + "; not selected: " + summary.Listed(bound.unselected)
		}
		return "to reach the changed lines that never ran, " + step
	case lacksTime:
		return "give --for more time, so that the upgrade runs"
	}
	return "vmreplay try also searches the code that the change does not touch"
}

// sections describes the differences in the resulting objects.
func (b *behaviourState) sections() (all []finding.Section) {
	text := "no difference"
	if len(b.Changes) > 0 {
		text = finding.Plural(len(b.Changes), "difference")
	}
	text += fmt.Sprintf(" in %d histories", b.compared)
	if b.compared == 1 {
		text = strings.TrimSuffix(text, "ies") + "y"
	}
	if b.incomparable > 0 {
		text += fmt.Sprintf("; %d more have input that the base rejects", b.incomparable)
	}
	all = append(all, finding.Section{Label: labelBehaviour, Text: text})
	for _, change := range b.Changes[:min(len(b.Changes), maxChanges)] {
		all = append(all, finding.Section{Text: "when " + inputOf(&change) + ":", Details: behaviour.YAML(change.Differences), Listing: "diff"})
	}
	if more := len(b.Changes) - maxChanges; more > 0 {
		all = append(all, finding.Section{Text: fmt.Sprintf("and %d more", more)})
	}
	return all
}

// inputOf describes the history of a change.
func inputOf(change *behaviour.Change) string {
	p := change.Subject.(pair)
	return cmp.Or(strings.Join(p.Script(change.History).Sentences, "; then "), "the user creates the sample "+p.creation.Sample.GetKind())
}

// effortSections describes the changes in requests, permissions and times.
func (b *behaviourState) effortSections() []finding.Section {
	var lines []string
	for _, side := range []struct {
		text     string
		requests []behaviour.Request
	}{{"now needs", b.after.Without(b.before)}, {"no longer needs", b.before.Without(b.after)}} {
		var names []string
		for _, r := range side.requests {
			names = append(names, r.String())
		}
		if len(names) > 0 {
			lines = append(lines, "the operator "+side.text+" permission to "+summary.Listed(names))
		}
	}
	for _, e := range b.efforts {
		var counts []string
		for _, c := range e.Requests {
			counts = append(counts, fmt.Sprintf("%s %d -> %d", c.Request, c.Before, c.After))
		}
		if len(counts) > 0 {
			lines = append(lines, "for a new "+e.kind+": "+summary.Listed(counts))
		}
		if e.Before != e.After {
			lines = append(lines, fmt.Sprintf("a new %s converges in %s instead of %s", e.kind, syntax.ShortDuration(e.After), syntax.ShortDuration(e.Before)))
		}
	}
	var all []finding.Section
	for _, line := range lines {
		all = append(all, finding.Section{Label: labelRequests, Text: line})
	}
	return all
}

// changedSection says which changed lines never ran.
func changedSection(ran []upgrades.FileSpan, never []Lines) []finding.Section {
	covered, missed := 0, 0
	var places []string
	for _, span := range ran {
		covered += span.Last - span.First + 1
	}
	for _, l := range never {
		missed, places = missed+l.Last-l.First+1, append(places, l.File+":"+l.Span.String())
	}
	if covered+missed == 0 {
		return nil
	}
	text := fmt.Sprintf("%d of %s with statements ran", covered, finding.Plural(covered+missed, "changed line"))
	if missed > 0 {
		text += "; these never did: " + summary.Listed(places)
	}
	return []finding.Section{{Label: labelChanged, Text: text}}
}
