package main

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// answer adds the answer about the change to a result, and applies the flags that judge or save that answer.
func (o *diffOptions) answer(result *diff.DiffResult, verbose bool) *effect.ChangeReport {
	answer := result.Sheet.Report()
	answer.Verbose = verbose
	answer.AddTo(result.Summary)
	result.Judge(answer, o.required)
	if o.save != "" {
		o.saveExamples(result)
	}
	return answer
}

func (o *diffOptions) saveExamples(result *diff.DiffResult) {
	paths, skipped, err := result.Sheet.Save(o.save)
	if err != nil {
		result.Unsaved = errors.Join(result.Unsaved, fmt.Errorf("--save: %w", err))
	}
	s := result.Summary
	add := func(label, text string, details []string) {
		s.Sections = append(s.Sections, render.Section{Label: label, Text: text, Details: details, Listing: "text", Role: render.Outcome})
	}
	if len(paths) > 0 {
		add("saved", render.Plural(len(paths), "scenario")+" with the behaviour of the working tree", paths)
		step := "if you intend the differences above, commit the saved scenarios; vmreplay run " + shellword.Quote(o.save) + " runs them"
		if fresh, _, _ := s.Counts(); fresh > 0 {
			step = "fix or accept the new findings before you commit the saved scenarios, because those may expect the wrong behaviour"
		}
		s.Next = slices.Insert(s.Next, 0, step)
	}
	if len(skipped) > 0 {
		add("not saved", render.Plural(len(skipped), "example"), skipped)
	}
}

// writer returns the writer of the result. It is write, unless the format is JSON, which has the comparison and the answer too.
func (o *diffOptions) writer(write func(io.Writer, *explore.SessionResult) error, c behaviour.Changes, answer *effect.ChangeReport) func(io.Writer, *explore.SessionResult) error {
	if o.format != "json" {
		return write
	}
	return func(w io.Writer, r *explore.SessionResult) error {
		return report.WriteJSON(w, struct {
			behaviour.Changes
			explore.JSONOutcome
			Change  *effect.ChangeReport `json:"change"`
			Reports []*finding.Report    `json:"reports"`
		}{c, r.Outcome, answer, r.Reports})
	}
}
