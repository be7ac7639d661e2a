package diff

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Requirements are the flags with which a user makes the answer about a change fail the command.
type Requirements struct {
	// SameObjects allows no difference in objects, and SameBehaviour none at all.
	SameObjects, SameBehaviour bool
	// MinChangedLines is the percentage of the changed lines that must run.
	MinChangedLines float64
}

// Judge records what the answer about a change means for the command. It also sets the differences in objects.
func (r *DiffResult) Judge(answer *effect.ChangeReport, required Requirements) {
	if len(answer.Unparsed) > 0 {
		r.Planned.Set(parsedChange, verdict.Unfinished, answer.Unparsed.Problem())
		r.Summary.Nothing = "no verdict"
	}
	// A comparison without a verdict cannot say what the change does, so it fails no requirement either.
	unmet := verdict.Failed
	if r.Planned.Result() == verdict.Unfinished {
		unmet = verdict.Unfinished
	}
	require := func(flag string, isMet bool, problem string) {
		result := unmet
		if isMet {
			result = verdict.Passed
		}
		r.Require(flag, result, flag+": "+problem)
	}

	others := r.sortDifferences(answer)
	if required.SameObjects {
		require("--fail-on-behaviour", len(r.Differences) == 0, "expected the same objects as on the base, found "+render.Plural(len(r.Differences), "difference"))
	}
	if required.SameBehaviour {
		require("--fail-on-difference", len(answer.Examples) == 0, "expected the same behaviour as on the base, found "+render.Plural(len(answer.Examples), "example")+" of another")
	}
	if lines := answer.Lines; required.MinChangedLines > 0 {
		problem := fmt.Sprintf("expected at least %g%% of the changed lines to run, found %d of %d", required.MinChangedLines, lines.Ran, lines.Changed)
		require("--min-changed-lines", lines.Reaches(required.MinChangedLines), problem)
	}
	if text := allowedDifferences(required, len(r.Differences) > 0, others); text != "" {
		r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: "allowed", Text: text, Role: render.Outcome})
	}
	r.recordTests(answer.Tests)
}

// sortDifferences adds the differences in objects to the result, and returns the aspects of the others.
func (r *DiffResult) sortDifferences(answer *effect.ChangeReport) (others []string) {
	for _, e := range answer.Examples {
		for _, d := range e.Differences {
			if d.Aspect == behaviour.Objects {
				r.Differences = append(r.Differences, d)
			} else if !slices.Contains(others, string(d.Aspect)) {
				others = append(others, string(d.Aspect))
			}
		}
	}
	return others
}

// allowedDifferences says which of the shown differences fail nothing, or returns "". others are the aspects beside objects.
func allowedDifferences(required Requirements, objectsDiffer bool, others []string) string {
	differs := objectsDiffer || len(others) > 0
	switch {
	case required.SameBehaviour || !differs:
		return ""
	case !required.SameObjects:
		return "a difference fails nothing without --fail-on-difference"
	case len(others) == 0:
		return ""
	}
	return "a difference in " + strings.Join(others, " or ") + " fails nothing, because --fail-on-behaviour counts only objects; --fail-on-difference counts all"
}

// recordTests records the new and edited specs and Go tests. A scenario has an item of its own, because
// it may expect its failure.
func (r *DiffResult) recordTests(tests []effect.ChangedTest) {
	for _, t := range tests {
		item := verdict.Item{Kind: verdict.Test, Group: t.File, Name: t.Name}
		switch {
		case filepath.Ext(t.File) != ".go":
		case t.Guard == effect.FailsHere:
			r.Planned.Set(item, verdict.Failed, t.Name+" fails on the working tree: "+t.Detail)
		case t.Guard == effect.TestNotRun && t.Result != verdict.Passed:
			r.Planned.Set(item, t.Result, t.Name+" did not run: "+t.Detail)
		}
	}
}
