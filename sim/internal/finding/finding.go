// Package finding renders the results of a search: for a terminal, as a Markdown summary and as
// SARIF. Every command prints a finding through this package.
package finding

import "fmt"

// A Finding is one bug, with the smallest schedule that shows it.
type Finding struct {
	// ID identifies the finding in a baseline file. It is empty for an inconclusive run.
	ID       string
	Scenario string
	// Check is the name of the check that fails, or the status of an inconclusive run.
	Check string
	// Cause describes in one line what the controller did wrong, if that is known.
	Cause string
	// Trigger lists the faults that the failure needs. It is empty if there is none.
	Trigger []string
	// Effect is the message of the check, and Analysis explains how the trigger leads to it.
	Effect, Analysis []string
	// Healing says how long the effect lasts, such as "never recovers". It is empty if that is unknown.
	Healing string
	// Notes are assumptions that the finding depends on, and what the baseline file says about it.
	Notes []string
	// Known reports that the baseline file accepts the finding.
	Known bool
	// Inconclusive reports that this is not a bug, but a run that hung or was nondeterministic.
	Inconclusive bool
	// Locations are the relevant source lines, the likeliest first.
	Locations []Location
	// Runs is the number of schedules that failed with this cause.
	Runs int
	// Replay is the command that reproduces the failure.
	Replay string
}

// A Location is a line in a file, whose path is absolute or relative to the working directory.
type Location struct {
	File string
	Line int
}

// Title describes the finding in one line: by its cause, or else by the start of its effect.
func (f *Finding) Title() string {
	what := f.Cause
	if what == "" && len(f.Effect) > 0 {
		what = f.Effect[0]
	}
	if what == "" {
		return f.Check
	}
	return f.Check + ": " + what
}

// A Search is the result of searching one scenario.
type Search struct {
	Scenario, Variant string
	// File is where a finding without a source location is reported.
	File        string
	Schedules   int
	Failed      int
	Interrupted bool
	Findings    []Finding
	// Inconclusive lists the runs that hung or were nondeterministic.
	Inconclusive []Finding
	// Gone lists the baseline entries that the search no longer finds. Unconfirmed lists those
	// that only a larger search could call gone.
	Gone, Unconfirmed []Entry
	// NeverEvaluated lists the checks whose precondition never held, and NeverTrue the
	// "sometimes" conditions that held in no run.
	NeverEvaluated, NeverTrue []string
	// Statistics are details of the search for --verbose, one line each.
	Statistics []string
}

// An Entry is an entry of a baseline file. Its fields are those of search.Known.
type Entry struct {
	ID, Scenario, Reason, Owner string
	Budget, Depth               int
}

// Label returns the entry's reason, and its owner if it has one.
func (e Entry) Label() string {
	if e.Owner == "" {
		return e.Reason
	}
	return fmt.Sprintf("%s (%s)", e.Reason, e.Owner)
}

// BaselineNotes describes the baseline entries that the search did not find, one line each.
func (s *Search) BaselineNotes() (lines []string) {
	for _, e := range s.Gone {
		lines = append(lines, fmt.Sprintf("gone: %s, %s: --update-baseline removes it from the baseline", e.ID, e.Label()))
	}
	for _, e := range s.Unconfirmed {
		lines = append(lines, fmt.Sprintf("not found: %s, %s: search with budget %d and depth %d to confirm that it is gone", e.ID, e.Label(), e.Budget, e.Depth))
	}
	return lines
}

// Plural returns a count with its noun: "1 finding", "2 findings".
func Plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
