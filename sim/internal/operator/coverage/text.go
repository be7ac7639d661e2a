package coverage

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// String returns the share and the total, such as "61% of 1200 statements". It rounds down, so that
// 100% means all.
func (c Count) String() string {
	return fmt.Sprintf("%.0f%% of %s", math.Floor(c.Percent()), statements(c.Statements))
}

func statements(n int) string {
	if n == 1 {
		return "1 statement"
	}
	return fmt.Sprintf("%d statements", n)
}

// String returns the position as file:line.
func (p Position) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Headline returns the report in one line, such as "61% of 1200 reconcile statements ran; 1 of 2 kinds
// exercised".
func (r *Measurement) Headline() string {
	code := "statements were not counted"
	if r.Statements > 0 {
		code = strings.Replace(r.Count.String(), " statement", " reconcile statement", 1) + " ran"
	}
	kinds := "kinds"
	switch len(r.Kinds) {
	case 0:
		return code
	case 1:
		kinds = "kind"
	}
	return fmt.Sprintf("%s; %d of %d %s exercised", code, len(r.Kinds)-len(r.NotExercised()), len(r.Kinds), kinds)
}

// Lines returns the details that belong below the Headline: one line for each controller and each kind.
func (r *Measurement) Lines() (lines []string) {
	width := 0
	for _, c := range r.Controllers {
		width = max(width, len(c.Name))
	}
	for _, k := range r.Kinds {
		width = max(width, len(k.Name))
	}
	for _, c := range r.Controllers {
		text := c.Count.String()
		if c.Covered == 0 {
			text = "never ran (" + statements(c.Statements) + ")"
		}
		lines = append(lines, fmt.Sprintf("%-*s  %s", width, c.Name, text))
	}
	for _, k := range r.Kinds {
		text := k.Readiness.String()
		if k.Fields > 0 {
			text += fmt.Sprintf("; %d of %d fields tried", k.FieldsTried, k.Fields)
		}
		lines = append(lines, fmt.Sprintf("%-*s  %s", width, k.Name, text))
	}
	return lines
}

var stateText = map[ObjectStage]string{
	NotRun:     "not exercised: it did not run",
	Idle:       "not exercised: the operator did nothing for it",
	NeverReady: "not exercised: it never became ready",
	Steady:     "exercised, although it never became ready",
	Unreported: "no readiness reported",
	Ready:      "became ready",
}

// String describes the state and its evidence.
func (r Readiness) String() string {
	if r.Evidence == "" {
		return stateText[r.State]
	}
	return stateText[r.State] + " (" + r.Evidence + ")"
}

// BlockerHeadline returns the blockers in one line, or "" if there are none.
func (r *Measurement) BlockerHeadline() string {
	total := 0
	for _, b := range r.Blockers {
		total += b.Statements
	}
	switch len(r.Blockers) {
	case 0:
		return ""
	case 1:
		return statements(total) + " did not run because of one condition"
	}
	return fmt.Sprintf("%s did not run because of %d conditions", statements(total), len(r.Blockers))
}

// BlockerLines returns two or three lines for each blocker: its position and weight, its source line, and
// what it needs.
func (r *Measurement) BlockerLines() (lines []string) {
	for _, b := range r.Blockers {
		lines = append(lines, fmt.Sprintf("%s %s, which keeps %s from running", b.Position, b.Outcome.Text(), statements(b.Statements)), "    "+b.Source)
		if needs := b.NeedsText(); needs != "" {
			lines = append(lines, "    "+needs)
		}
	}
	return lines
}

var outcomeText = map[BranchOutcome]string{
	NeverTrue:      "was never true",
	AlwaysTrue:     "was always true",
	NeverIterated:  "never iterated",
	EndedLoop:      "always cut its loop short",
	NeverCompleted: "was never passed",
}

// Text returns the outcome as a predicate, such as "was never true".
func (o BranchOutcome) Text() string { return outcomeText[o] }

var needText = map[NeedType]string{
	NeedsAnswer:   "waits for an answer from %s",
	NeedsObject:   "waits for %s, which does not exist",
	NeedsFile:     "needs %s, which does not exist",
	NeedsField:    "depends on %s",
	NeedsFlag:     "depends on the flag %s",
	NeedsVariable: "depends on the environment variable %s",
	NeedsFailure:  "needs %s to fail",
	NeedsCall:     "%s always failed",
}

// NeedsText describes the blocker's needs in one line, or returns "".
func (b *Blocker) NeedsText() string {
	var parts []string
	for i, n := range b.Needs {
		if i > 0 && n.Type == NeedsField && b.Needs[i-1].Type == NeedsField {
			parts[len(parts)-1] += " and " + n.Name
		} else {
			parts = append(parts, fmt.Sprintf(needText[n.Type], n.Name))
		}
	}
	return strings.Join(parts, "; ")
}

// InputLines returns one line for each input, such as "Secret default/token: deleted, late". If the inputs are for several
// kinds, each line begins with its kind.
func InputLines(inputs []VariedInput) (lines []string) {
	hasSeveralKinds := slices.ContainsFunc(inputs, func(in VariedInput) bool { return in.For != inputs[0].For })
	for _, in := range inputs {
		line := in.Name + ": " + strings.Join(in.States, ", ")
		if hasSeveralKinds {
			line = "for the " + in.For + ", " + line
		}
		lines = append(lines, line)
	}
	return lines
}
