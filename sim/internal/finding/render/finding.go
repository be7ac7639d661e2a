package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// A Description is one bug, in the words and the order in which people read it. All its texts are plain
// text, which may come from the code under test.
type Description struct {
	// Number is the finding's number in the output of one command, or 0.
	Number int
	// ID identifies the finding in a baseline file. It is empty for an inconclusive run.
	ID string
	// Title names the object and what goes wrong.
	Title string
	// Consequence is the rank that people see. Rank orders the findings of one consequence by how long they last.
	Consequence consequence.Level
	Rank        consequence.HealingRank
	// Harm is that of the Account.
	Harm string
	// Class is set for the finding of a suite, such as "race of the test". People see it in place of Consequence. Of two
	// such findings, the one that needs less BadLuck is likelier.
	Class   string
	BadLuck float64
	// Trigger lists the user's actions and the faults that the failure needs. It is empty if there is none.
	Trigger []string
	// Faults counts the faults among them. Of two findings with one consequence, the one with fewer is likelier.
	Faults int
	// Effect says what is wrong in the cluster, and Cause what the operator does to get there.
	Effect, Cause []string
	// Lasts says how long the effect lasts, or is empty.
	Lasts string
	// Affects lists the other fields, kinds or permissions that the mistake affects.
	Affects []string
	// Source is the line to look at, or nil.
	Source *Excerpt
	// callers lead to that line, innermost first. They have no listings.
	callers []*Excerpt
	// Notes are assumptions that the finding depends on, and what the baseline file says about it.
	Notes []string
	// Replay is the command that reproduces the failure on this machine, and Elsewhere the one for any
	// checkout of the same code.
	Replay, Elsewhere string

	// Known reports that the baseline file accepts the finding.
	Known bool
	// Doubt names what the simulation lacks to judge the finding, or is empty. Remedy says how to settle the doubt.
	Doubt, Remedy string
	// IsAdvice reports that the finding fails nothing until the user saves it. A known finding is never advice.
	IsAdvice bool
	// isQuestion reports that no test objects to the behaviour in Title, so only the user can say whether it is a mistake.
	isQuestion bool
	// Inconclusive reports that this is not a bug, but a run that hung or was nondeterministic.
	Inconclusive bool

	// Scenario is where the finding was seen. Check is the name of the check that fails, or the status
	// of an inconclusive run.
	Scenario, Check string
	// Runs is the number of schedules that failed with this cause.
	Runs int
	// Also describes the other ways to the same bug, and Details the analysis with its call stacks.
	// A terminal shows them only with --verbose.
	Also, Details []string
	// Locations are the relevant source lines, the likeliest first.
	Locations []Location
}

// WordAsQuestion makes the title of a finding a question in texts for people.
func (f *Description) WordAsQuestion() { f.isQuestion = true }

// AddCaller adds the next caller of the marked line.
func (f *Description) AddCaller(at Location, function string) {
	f.callers = append(f.callers, &Excerpt{File: at.File, Line: at.Line, Function: function})
}

// A Location is a line in a file, whose path is absolute or relative to the working directory.
type Location struct {
	File string
	Line int
}

// Inconclusive describes a run of a scenario that hung or was nondeterministic, which is its status.
func Inconclusive(scenario, status, detail string, trigger []string) *Description {
	return &Description{
		Title: "A run of " + scenario + " is " + status, Scenario: scenario, Check: status, Inconclusive: true,
		Trigger: trigger, Effect: strings.Split(detail, "\n"),
	}
}

// Fails reports whether the finding fails a search: it is neither known, doubtful nor advice.
func (f *Description) Fails() bool { return !f.Known && f.Doubt == "" && !f.IsAdvice }

// When returns the trigger as a clause: "when the create fails".
func (f *Description) When() string { return "when " + strings.Join(f.trigger(), ", and ") }

func (f *Description) trigger() []string {
	if len(f.Trigger) == 0 {
		return []string{"no fault is injected"}
	}
	return f.Trigger
}

// ProbeClass stands in place of the class of a probe's finding. A probe cannot know what the author intends, so it blames nobody.
const ProbeClass = "found by a probe"

// AsQuestion turns a statement about the behaviour of a controller into a question for its author.
func AsQuestion(statement string) string { return statement + ": is that intended?" }

// TitleOf returns the title of a finding, as people see it.
func TitleOf(f *Description) string { return f.worded(f.Title) }

// TitleWithTrigger describes a finding and its trigger in one sentence.
func TitleWithTrigger(f *Description) string { return f.worded(f.Title + ", " + f.When()) }

func (f *Description) worded(statement string) string {
	if f.isQuestion {
		return AsQuestion(statement)
	}
	return statement
}

// heading returns the number and the title.
func (f *Description) heading() string {
	if f.Number == 0 {
		return TitleOf(f)
	}
	return fmt.Sprintf("%d. %s", f.Number, TitleOf(f))
}

// standing returns the rank, and whether the finding is known or doubtful.
func (f *Description) standing() string {
	switch {
	case f.Inconclusive:
		return "inconclusive"
	case f.Known:
		return strings.TrimSuffix("known, "+RankOf(f), ", ")
	case f.Doubt != "":
		return "doubtful"
	case f.IsAdvice:
		return "advice"
	}
	return RankOf(f)
}

// RankOf returns the rank or the class of a finding, as people see it.
func RankOf(f *Description) string {
	if f.Consequence == consequence.Drift {
		return cmp.Or(f.Class, f.Harm, f.Consequence.String())
	}
	return cmp.Or(f.Class, f.Consequence.String())
}

// EffectLines returns the effect, followed by how long it lasts.
func (f *Description) EffectLines() []string {
	if f.Lasts == "" {
		return f.Effect
	}
	return append(slices.Clone(f.Effect), f.Lasts)
}

// affected names as many of the other affected fields as fit into width columns, and counts the rest. It returns ""
// if there are none.
func (f *Description) affected(width int) (line string) {
	for n := range f.Affects {
		longer := report.OneLine("also affects " + strings.Join(f.Affects[:n+1], ", "))
		if more := len(f.Affects) - n - 1; more > 0 {
			longer += fmt.Sprintf(" and %d more", more)
		}
		if n == 0 || textfit.Width(longer) <= width {
			line = longer
		}
	}
	return textfit.Clip(line, width)
}

// notes returns the doubt and the notes.
func (f *Description) notes() []string {
	return append(f.DoubtLines(), f.Notes...)
}

// DoubtLines says what a doubtful finding needs, and how to settle the doubt. It returns nil for any other finding.
func (f *Description) DoubtLines() []string {
	if f.Doubt == "" {
		return nil
	}
	lines := []string{"this is doubtful: it needs " + f.Doubt}
	if f.Remedy != "" { // the report of an earlier release has none
		lines = append(lines, "to settle it, "+f.Remedy)
	}
	return lines
}

// A SearchSummary is the result of searching one scenario.
type SearchSummary struct {
	Scenario, Variant string
	// Product is the name by which users know the code under test, or "".
	Product string
	// File is where a finding without a source location is reported.
	File string
	// Module is the folder of the code under test, or "" for a built-in controller.
	Module      string
	Schedules   int
	Failed      int
	Interrupted bool
	Findings    []Description
	// Inconclusive lists the runs that hung or were nondeterministic.
	Inconclusive []Description
	// Gone lists the baseline entries that the search no longer finds. Unconfirmed lists those
	// that only a larger search could call gone.
	Gone, Unconfirmed []BaselineEntry
	// NeverEvaluated lists the checks whose precondition never held, and NeverTrue the
	// "sometimes" conditions that held in no run.
	NeverEvaluated, NeverTrue []string
	// Statistics are details of the search for --verbose, one line each.
	Statistics []string
}

// A BaselineEntry is an entry of a baseline file. Its fields are those of finding.Known.
type BaselineEntry struct {
	ID, Scenario, Test, Reason, Owner string
	Budget, Depth                     int
}

// Label returns the entry's reason, and its owner if it has one.
func (e BaselineEntry) Label() string {
	if e.Owner == "" {
		return e.Reason
	}
	return fmt.Sprintf("%s (%s)", e.Reason, e.Owner)
}

// BaselineNotes describes the baseline entries that the search did not find, one line each.
func (s *SearchSummary) BaselineNotes() (lines []string) {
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

// Listed joins the first few items, and counts the others.
func Listed(items []string) string {
	const maxListed = 5
	return abridge.Join(items, ", ", maxListed)
}
