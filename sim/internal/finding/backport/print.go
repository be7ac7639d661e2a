package backport

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// A listSection is a heading and its entries. An entry is a line, followed by the lines that detail it.
type listSection struct {
	heading string
	entries [][]string
}

// Headline counts the scenarios of a list that is not empty.
func (l BugList) Headline() string {
	const accepted = "red with every patch set, which the gate accepts"
	if n := l.scenarioCount(); n > 1 {
		return fmt.Sprintf("%d scenarios are %s, because the unpatched tree fails them too; --verbose has the details", n, accepted)
	}
	return "1 scenario is " + accepted + ", because the unpatched tree fails it too; --verbose has the details"
}

// Describe returns a text about the known bug that explains a failed run, or "".
func Describe(r report.Result, known operator.KnownBugs) string {
	for _, bug := range known.Bugs {
		if !bug.Explains(r.Scenario, r.FailedChecks()) {
			continue
		}
		upstream := "not fixed upstream, as of " + known.AsOf
		if bug.Fix != nil {
			upstream = describeFix(bug.Fix)
		}
		return "known bug: " + bug.Effect + "\n" + upstream
	}
	return ""
}

func describeFix(fix *operator.UpstreamFix) string {
	return fmt.Sprintf("fixed by %s (%s), first in %s", fix.PullRequest, fix.Commit, abridge.Enumerate(fix.Releases, "and"))
}

// sections leaves out those without entries.
func (l BugList) sections() (all []listSection) {
	fixed := listSection{heading: "To backport"}
	unfixed := listSection{heading: "Not fixed upstream, as of " + l.AsOf}
	unexplained := listSection{heading: "No known bug explains"}
	for _, bug := range l.Bugs {
		shownBy := "shown by " + strings.Join(bug.Scenarios, ", ")
		if bug.Fix == nil {
			unfixed.entries = append(unfixed.entries, []string{bug.Effect, shownBy})
			continue
		}
		fixed.entries = append(fixed.entries, []string{bug.Effect, describeFix(bug.Fix), shownBy})
	}
	for _, sc := range l.Unexplained {
		unexplained.entries = append(unexplained.entries, []string{sc.Name + ", which fails " + abridge.Enumerate(sc.Checks, "and")})
	}
	for _, s := range []listSection{fixed, unfixed, unexplained} {
		if len(s.entries) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// Text returns the list without its headline, for a terminal. Each section begins with an empty line.
func (l BugList) Text() string {
	var b strings.Builder
	for _, s := range l.sections() {
		fmt.Fprintf(&b, "\n%s:\n", s.heading)
		for _, lines := range s.entries {
			fmt.Fprintf(&b, "  %s\n", strings.Join(lines, "\n    "))
		}
	}
	return b.String()
}

// Markdown is Text for a pull request comment or a job summary.
func (l BugList) Markdown() string {
	var b strings.Builder
	for _, s := range l.sections() {
		fmt.Fprintf(&b, "\n**%s**\n\n", report.MarkdownText(s.heading))
		for _, lines := range s.entries {
			fmt.Fprintf(&b, "- %s\n", report.MarkdownText(lines[0]))
			for _, detail := range lines[1:] {
				fmt.Fprintf(&b, "  - %s\n", report.MarkdownText(detail))
			}
		}
	}
	return b.String()
}
