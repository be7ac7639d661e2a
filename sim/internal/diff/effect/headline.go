package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// outcomes lists the outcomes of functions in the order in which a summary shows them.
var outcomes = []struct {
	Effect
	label string
	// one and several complete a sentence about one function, and about several.
	one, several string
}{
	{Differs, "differs", "behaves differently", "behave differently"},
	{NoDifference, "ran", "ran with no difference seen", "ran with no difference seen"},
	{NotCompared, "untested", "ran but was not compared", "ran but were not compared"},
	{NotRun, "untested", "did not run", "did not run"},
}

// headline says what the change does, how much of it is untested, and whether its tests guard it.
func (r *ChangeReport) headline() string {
	clauses := []string{r.aboutFunctions()}
	switch missed := r.Lines.Changed - r.Lines.Ran; {
	case len(r.Functions) > 0 && len(r.with(Differs))+len(r.with(NoDifference)) == 0:
		clauses[0] = "the change is untested: " + clauses[0]
	case missed > 0:
		clauses = append(clauses, fmt.Sprintf("%d of %s %s untested", missed, render.Plural(r.Lines.Changed, "changed line"), byNumber(missed, "is", "are")))
	}
	if n := len(r.Examples); n > 0 && len(r.with(Differs)) == 0 {
		clauses = append(clauses, "the revisions differ in "+render.Plural(n, "example"))
	}
	if n := len(r.Unmapped); n > 0 {
		clauses = append(clauses, render.Plural(n, "changed file")+" may affect any function")
	}
	clauses = append(clauses, r.aboutTests()...)
	for _, gap := range r.Gaps {
		if gap.Summary != "" && slices.ContainsFunc(r.Gaps, func(other Gap) bool { return other.Summary == gap.Summary && other.Text != gap.Text }) {
			gap.Text = gap.Summary
		}
		if !slices.Contains(clauses, gap.Text) {
			clauses = append(clauses, gap.Text)
		}
	}
	return strings.Join(clauses, "; ")
}

func (r *ChangeReport) aboutFunctions() string {
	var counts []string
	for _, o := range outcomes {
		switch n := len(r.with(o.Effect)); {
		case n == 0:
		case len(r.Functions) == 1:
			return r.Functions[0].Name + " " + o.one
		case len(r.Functions) == n:
			return fmt.Sprintf("the %d changed functions %s", n, o.several)
		default:
			counts = append(counts, fmt.Sprint(n, " ", byNumber(n, o.one, o.several)))
		}
	}
	if len(counts) == 0 && len(r.Unparsed) > 0 {
		return "the changed functions are unknown"
	}
	if len(counts) == 0 {
		return "no function has changed"
	}
	return fmt.Sprintf("of %d changed functions, %s and %s", len(r.Functions), strings.Join(counts[:len(counts)-1], ", "), counts[len(counts)-1])
}

func (r *ChangeReport) aboutTests() (clauses []string) {
	if len(r.Tests) == 0 {
		return nil
	}
	counts, flaky := map[Guard]int{}, 0
	for _, t := range r.Tests {
		if counts[t.Guard]++; t.Flaky != "" {
			flaky++
		}
	}
	noun := " new or edited test"
	for _, g := range guards {
		if n := counts[g.Guard]; n > 0 {
			if noun != "" && n > 1 {
				noun += "s"
			}
			clauses, noun = append(clauses, fmt.Sprint(n, noun, " ", byNumber(n, g.one, g.several))), ""
		}
	}
	if flaky > 0 {
		clauses = append(clauses, fmt.Sprint(flaky, byNumber(flaky, " is flaky", " are flaky")))
	}
	return []string{strings.Join(clauses, ", ")}
}

// guards is like outcomes, for tests.
var guards = []struct {
	Guard
	one, several string
}{
	{FailsHere, "fails on the working tree", "fail on the working tree"},
	{FailsOnBase, "fails on the base", "fail on the base"},
	{PassesOnBase, "passes on the base too", "pass on the base too"},
	{NotBuiltOnBase, "cannot be built on the base", "cannot be built on the base"},
	{TestNotRun, "did not run", "did not run"},
}

func byNumber(n int, one, several string) string {
	if n == 1 {
		return one
	}
	return several
}
