package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// A Summary is the outcome of all searches of one command.
type Summary struct {
	Searches []SearchSummary
	// Findings has one finding for each ID: the new ones, the known ones and the doubtful ones, each by rank.
	Findings []Description
	// Inherited counts the failures that are known, but have no finding, because the base of a change has them too.
	Inherited int
	// Scenarios and Schedules count what ran.
	Scenarios, Schedules int
	// Lead, if set, begins the headline. It is the answer of a command whose findings come second, such as diff.
	Lead string
	// Nothing, if set, replaces the headline "nothing was found". A search that did not exercise everything
	// sets it.
	Nothing string
	// Stopped says what ended the command early, such as "before the interrupt", or is empty.
	Stopped string
	// Remarks are clauses that the headline has with or without findings, such as what the command has left out.
	Remarks []string
	// Sections describe the coverage, what was not exercised, and the guesses.
	Sections []Section
	// Condensed are further sections of the brief summary. They stand for details that it leaves out.
	Condensed []Section
	// Next lists what the user can do now, the most useful first.
	Next []string
}

// NothingFound is the headline of a search that has no finding, and no gap to mention.
const NothingFound = "nothing was found"

// A Section is a labelled line with details.
type Section struct {
	Label, Text string
	Details     []string
	// Listing, if set, is the language of a code block in which Markdown shows Details.
	Listing string
	// Brief, if set, replaces Text where Details are left out.
	Brief string
	Role  SectionRole
}

// The labels of the sections that this package and explore add. Those of try are the topics of its notices.
const (
	LabelCoverage  = "coverage"
	LabelBlocked   = "blocked"
	LabelNotRun    = "not run"
	LabelNotTried  = "not tried"
	LabelHistories = "histories"
	LabelGuessed   = "guessed"
	LabelUnhealthy = "unhealthy"
)

// sectionColumns is the width of the column that holds the label of a Section.
const sectionColumns = 11

// String renders the section for a terminal, without wrapping.
func (s Section) String() string {
	text := fmt.Sprintf("%-*s%s\n", sectionColumns, s.Label+" ", s.Text)
	for _, line := range s.Details {
		text += "  " + line + "\n"
	}
	return text
}

// Summarize sorts the findings of searches, and numbers those that have no number. Findings with the same
// ID get the same number.
func Summarize(searches []SearchSummary) *Summary {
	s := &Summary{Searches: searches, Scenarios: len(searches)}
	var all []*Description
	last := 0
	for i := range searches {
		search := &searches[i]
		s.Schedules += search.Schedules
		if search.Interrupted {
			s.Stopped = "before the search was stopped"
		}
		s.Sections = append(s.Sections, search.gaps()...)
		slices.SortStableFunc(search.Findings, func(a, b Description) int { return compare(&a, &b) })
		for j := range search.Findings {
			all = append(all, &search.Findings[j])
			last = max(last, search.Findings[j].Number)
		}
	}
	slices.SortStableFunc(all, compare)
	numbers := map[string]int{}
	for _, f := range all {
		if number, seen := numbers[f.ID]; seen {
			f.Number = number
			continue
		}
		if f.Number == 0 {
			last++
			f.Number = last
		}
		numbers[f.ID] = f.Number
		s.Findings = append(s.Findings, *f)
	}
	return s
}

// compare orders findings for a summary: new before known before doubtful, then the worst rank first, then
// by number.
func compare(a, b *Description) int {
	class := func(f *Description) int {
		switch {
		case f.Fails():
			return 0
		case f.Known:
			return 1
		}
		return 2
	}
	return cmp.Or(
		cmp.Compare(class(a), class(b)), cmp.Compare(b.Consequence, a.Consequence), cmp.Compare(a.Faults, b.Faults),
		cmp.Compare(a.BadLuck, b.BadLuck), cmp.Compare(b.Rank, a.Rank), cmp.Compare(a.Number, b.Number),
	)
}

// gaps describes what the search did not exercise.
func (s *SearchSummary) gaps() (sections []Section) {
	if len(s.NeverEvaluated) > 0 {
		sections = append(sections, Section{Label: LabelNotRun, Text: s.Scenario + ": checks that were never evaluated: " + strings.Join(s.NeverEvaluated, ", ")})
	}
	if len(s.NeverTrue) > 0 {
		sections = append(sections, Section{Label: LabelNotRun, Text: s.Scenario + `: "sometimes" conditions that were never true: ` + strings.Join(s.NeverTrue, ", ")})
	}
	return sections
}

// Counts returns the numbers of new, known and doubtful findings.
func (s *Summary) Counts() (fresh, known, doubtful int) {
	known = s.Inherited
	for i := range s.Findings {
		switch f := &s.Findings[i]; {
		case f.Fails():
			fresh++
		case f.Known:
			known++
		case !f.IsAdvice:
			doubtful++
		}
	}
	return fresh, known, doubtful
}

// CountAdvice returns the number of findings that Counts leaves out, because they are advice.
func (s *Summary) CountAdvice() (advice int) {
	for i := range s.Findings {
		if s.Findings[i].IsAdvice {
			advice++
		}
	}
	return advice
}

// Headline says in one line what was found, and in how many runs.
func (s *Summary) Headline() string {
	fresh, known, doubtful := s.Counts()
	text := cmp.Or(s.Nothing, NothingFound)
	if len(s.Findings)+s.Inherited > 0 {
		text = fmt.Sprintf("%s, %d known", Plural(fresh, "new finding"), known)
	}
	if doubtful > 0 {
		text += fmt.Sprintf(", %d doubtful", doubtful)
	}
	if advice := s.CountAdvice(); advice > 0 {
		text += fmt.Sprintf(", %d as advice", advice)
	}
	if slices.ContainsFunc(s.Searches, func(s SearchSummary) bool { return len(s.Inconclusive) > 0 }) {
		text += ", but some runs were inconclusive"
	}
	if s.Lead != "" {
		return s.Lead + "; " + s.withRemarks(strings.TrimSpace(text+" "+s.Stopped))
	}
	return fmt.Sprintf("%s (%s, %s)", s.withRemarks(strings.TrimSpace(text+" "+s.Stopped)), Plural(s.Scenarios, "scenario"), Plural(s.Schedules, "schedule"))
}

func (s *Summary) withRemarks(headline string) string {
	return strings.Join(append([]string{headline}, s.Remarks...), "; ")
}

// SuggestReplay adds the commands that show the worst new finding step by step. debuggable reports that its
// controller is built from a source tree.
func (s *Summary) SuggestReplay(debuggable bool) {
	if len(s.Findings) == 0 || !s.Findings[0].Fails() {
		return
	}
	f := &s.Findings[0]
	if !strings.HasPrefix(f.Replay, ReplayByID(f.ID)) {
		s.Next = append(s.Next, fmt.Sprintf("replay finding %d with the command at its end", f.Number))
		return
	}
	s.Next = append(s.Next, fmt.Sprintf("vmreplay show %s prints every step of finding %d", f.ID, f.Number))
	if debuggable {
		s.Next = append(s.Next, fmt.Sprintf("vmreplay debug %s replays it under Delve", f.ID))
	}
}

// ReplayByID returns the command that replays the finding of a scenario that this machine has saved.
func ReplayByID(id string) string { return "vmreplay run " + id }

// ReplayInSuite returns the command that replays the finding of a suite. Every command prints this one, although vmreplay run
// takes such a finding too.
func ReplayInSuite(idOrFile string) string {
	return "vmreplay test --replay " + shellword.Quote(idOrFile)
}

// RenderAll renders each search with its findings, and then the summary.
func (s *Summary) RenderAll(l Layout) string {
	var parts []string
	for i := range s.Searches {
		parts = append(parts, s.Searches[i].Render(l))
	}
	return strings.Join(append(parts, s.Render(l)), "\n")
}

// Render renders the summary for a terminal.
func (s *Summary) Render(l Layout) string {
	fit := func(s Section) string { return report.Fit(s.String(), l.Width) }
	text := fit(Section{Label: "done", Text: s.Headline()})
	indented := func(line string) string {
		return "     " + strings.Join(wrap(line, l.columns()-5, "  "), "\n     ") + "\n"
	}
	apart := false
	for i := range s.Findings {
		f := &s.Findings[i]
		if !f.Fails() && !f.Known && !apart {
			text += fit(Section{Label: "doubtful", Text: "these may be due to what the simulation lacks"})
			apart = true
		}
		for _, line := range f.head(l.columns() - 2) {
			text += "  " + line + "\n"
		}
		if !f.Fails() && !f.Known {
			text += indented("needs " + report.OneLine(f.Doubt))
			if f.Remedy != "" {
				text += indented("to settle it, " + report.OneLine(f.Remedy))
			}
		}
		if l.Verbose { // these ways may have been found after the finding was printed
			for _, way := range f.Also {
				text += indented("also " + way)
			}
		} else if affected := f.affected(l.columns() - 5); affected != "" {
			text += indented(affected)
		}
	}
	for i := range s.Searches {
		for _, line := range s.Searches[i].BaselineNotes() {
			text += report.Fit("  "+line, l.Width)
		}
	}
	for _, section := range s.Sections {
		text += fit(section)
	}
	label := "next"
	for _, next := range s.Next {
		for _, line := range wrap(next, l.columns()-sectionColumns, "  ") {
			text += Section{Label: label, Text: line}.String()
			label = ""
		}
	}
	return text
}
