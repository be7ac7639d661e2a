package effect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// A summary has at most maxShownExamples examples, maxShownObstacles obstacles for each function, and maxShownTests tests of each
// outcome. It counts the others, and JSON has all.
const (
	maxShownExamples  = 10
	maxShownObstacles = 3
	maxShownTests     = 3
)

// AddTo puts the report at the start of a summary. The next steps about new findings stay the first.
func (r *ChangeReport) AddTo(s *render.Summary) {
	s.Lead = r.Headline
	s.Sections = append(render.WithRole(render.Outcome, slices.Concat(r.exampleSections(), r.functionSections(), r.testSections(), r.gapSections())), s.Sections...)
	first, later := r.nextSteps(), s.Next
	if fresh, _, _ := s.Counts(); fresh > 0 {
		first, later = later, first
	}
	s.Next = slices.Concat(first, slices.DeleteFunc(later, func(step string) bool { return slices.Contains(first, step) }))
}

func (r *ChangeReport) functionSections() (all []render.Section) {
	for _, o := range outcomes {
		functions := r.with(o.Effect)
		if len(functions) == 0 {
			continue
		}
		section := render.Section{Label: o.label, Text: render.Plural(len(functions), "function") + " " + byNumber(len(functions), o.one, o.several), Listing: "text"}
		for i := range functions {
			section.Details = append(section.Details, functions[i].describe(r.Examples)...)
		}
		all = append(all, section)
	}
	return all
}

func (f *FunctionAnswer) describe(examples []ReportedExample) []string {
	text := fmt.Sprintf("%s (%s:%d)", f.Name, f.File, f.Line)
	if f.Removed {
		text += ", removed"
	}
	if len(f.Reads) > 0 {
		text += ", which reads " + strings.Join(f.Reads, ", ")
	}
	if len(f.Examples) > 0 {
		text += ": example " + strconv.Itoa(f.Examples[0])
		if others := len(examples[f.Examples[0]-1].suspects) - 1; others > 0 {
			text += ", which " + render.Plural(others, "other function") + " may explain too"
		}
	} else if f.Cases > 0 {
		text += ": " + render.Plural(f.Cases, "case")
	}
	if len(f.Examples) == 0 && len(f.AlsoRunsIn) > 0 {
		text += "; it also runs in example " + strconv.Itoa(f.AlsoRunsIn[0])
	}
	lines := []string{text}
	for i, u := range f.Untested[:min(len(f.Untested), maxShownObstacles)] {
		lines = append(lines, "  "+u.place()+" did not run: "+u.Needs.Text)
		if u.Needs.Blocker != nil {
			lines = append(lines, "    "+u.Needs.Blocker.Source)
		}
		if i == 0 && u.Needs.Next != "" {
			lines = append(lines, "    to get there: "+u.Needs.Next)
		}
	}
	if more := len(f.Untested) - maxShownObstacles; more > 0 {
		lines = append(lines, "  --format json has "+render.Plural(more, "more place"))
	}
	return lines
}

// Spans returns the runs of consecutive lines.
func (u *Untested) Spans() (all []revision.Span) {
	for _, line := range u.Lines {
		if n := len(all) - 1; n >= 0 && all[n].Last == line-1 {
			all[n].Last = line
		} else {
			all = append(all, revision.Span{First: line, Last: line})
		}
	}
	return all
}

// place names the first and the last line.
func (u *Untested) place() string {
	text := byNumber(len(u.Lines), "line ", "lines ") + revision.Span{First: u.Lines[0], Last: u.Lines[len(u.Lines)-1]}.String()
	if u.Deleted {
		text += " of the base"
	}
	return text
}

func (r *ChangeReport) testSections() (all []render.Section) {
	var flaky []string
	for _, g := range guards {
		var lines []string
		for _, t := range r.Tests {
			if t.Guard != g.Guard {
				continue
			}
			lines = append(lines, t.describe(t.Detail))
			if t.Flaky != "" {
				flaky = append(flaky, t.describe(t.Flaky))
			}
		}
		if n := len(lines); n > 0 {
			if n > maxShownTests && !r.Verbose {
				lines = append(lines[:maxShownTests], "--verbose has "+render.Plural(n-maxShownTests, "more test"))
			}
			label := "tests"
			if g.Guard == FailsOnBase {
				label = "guarded"
			}
			all = append(all, render.Section{Label: label, Text: render.Plural(n, "new or edited test") + " " + byNumber(n, g.one, g.several), Details: lines, Listing: "text"})
		}
	}
	if len(flaky) > 0 {
		all = append(all, render.Section{Label: "flaky", Text: "a search has made " + render.Plural(len(flaky), "new spec") + " fail", Details: flaky, Listing: "text"})
	}
	return all
}

func (t *ChangedTest) describe(detail string) string {
	place := t.File
	if t.Line > 0 {
		place += ":" + strconv.Itoa(t.Line)
	}
	return strings.TrimSuffix(t.Name+" ("+place+"): "+strings.Join(strings.Fields(detail), " "), ": ")
}

func (r *ChangeReport) gapSections() (all []render.Section) {
	if n := len(r.Unmapped); n > 0 {
		const maxShown = 5 // an update of vendored code changes hundreds of files
		text := render.Plural(n, "changed file") + " may affect any function"
		if n > maxShown {
			text += ", such as"
		}
		all = append(all, render.Section{Label: "unmapped", Text: text, Details: r.Unmapped[:min(n, maxShown)], Listing: "text"})
	}
	for _, gap := range r.Gaps {
		section := render.Section{Label: render.LabelNotRun, Text: gap.Text, Details: slices.Clone(gap.Details)}
		if gap.Next != "" {
			section.Details = append(section.Details, gap.Next)
		}
		if len(section.Details) > 0 {
			section.Listing = "text"
		}
		all = append(all, section)
	}
	return all
}

// nextSteps returns what the user can do, the most useful first.
func (r *ChangeReport) nextSteps() (steps []string) {
	add := func(step string) {
		if step != "" && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	if slices.ContainsFunc(r.Tests, func(t ChangedTest) bool { return t.Guard == FailsHere }) {
		add("make the new and edited tests pass")
	}
	if len(r.Examples) > 0 {
		add("check that you intend the differences above; --save keeps them as scenarios")
	}
	open := slices.Concat(r.with(NotRun), r.with(NoDifference), r.with(NotCompared))
	for _, f := range open {
		if len(f.Untested) > 0 && f.Untested[0].Needs.NeedsSpec {
			add(f.Untested[0].Needs.Next)
		}
	}
	add(r.unblock)
	for _, f := range open {
		if len(f.Untested) > 0 {
			add(f.Untested[0].Needs.Next)
		}
	}
	if len(steps) == 0 && len(r.Functions) > 0 {
		add("if the behaviour is meant to change, " + writeScenario)
	}
	return steps
}
