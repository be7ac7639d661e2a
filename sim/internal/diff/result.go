package diff

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// The labels of the sections of a comparison's summary.
const (
	labelFixed     = "fixed"
	labelUnchanged = "unchanged"
)

// Unsearched returns the result of a command that has generated no history.
func Unsearched(sheet *effect.Sheet, base revision.Revision) *DiffResult {
	empty := &explore.SessionResult{Reports: []*finding.Report{}, Summary: &render.Summary{Nothing: "nothing was searched"}}
	return &DiffResult{SessionResult: empty, Changes: behaviour.NewChanges(base.Commit), Sheet: sheet}
}

// AddGap records why the operator could not be searched. There is a verdict only if scenarios and specs have compared every changed
// function.
func (r *DiffResult) AddGap(gap effect.Gap) {
	r.Sheet.Gaps = append(r.Sheet.Gaps, gap)
	if !comparesEveryFunction(r.Sheet) {
		r.object(SearchOfChange, verdict.Unfinished, "no verdict: nothing was searched")
		return
	}
	r.Planned.Set(SearchOfChange, verdict.Passed, "")
}

// The items of a comparison's record, beside its scenarios and findings.
var (
	// SearchOfChange is the search of the changed code with generated cases.
	SearchOfChange = verdict.Item{Kind: verdict.Search, Name: "the changed code"}
	someUpgrade    = verdict.Item{Kind: verdict.Requirement, Name: "an upgrade runs"}
	parsedChange   = verdict.Item{Kind: verdict.Requirement, Name: "the changed code can be parsed"}
)

// object records an item that has not passed, and says so in the headline.
func (r *DiffResult) object(item verdict.Item, result verdict.ItemResult, headline string) {
	r.Planned.Set(item, result, headline)
	r.Summary.Nothing = headline
}

func comparesEveryFunction(sheet *effect.Sheet) bool {
	functions := sheet.Report().Functions
	return len(functions) > 0 && !slices.ContainsFunc(functions, func(f effect.FunctionAnswer) bool { return f.Cases == 0 })
}

// result returns what the comparison has found.
func (c *OperatorPair) result(takeovers int, fixed []*finding.Finding) *DiffResult {
	p := c.Head
	if c.results != nil {
		recalled, made := c.results.memory.Counts()
		p.Log.Notifyf(render.Searched, "the base: %s taken from the cache, %d made", render.Plural(recalled, "run"), made)
	}
	p.Triage.Findings.Drop(c.shared)
	p.Triage.Findings.Blocked = true // this search is too narrow to call a baseline entry gone
	// A sample that never becomes ready may still have answered the change.
	p.Coverage.Own = p.Coverage.Own || len(c.Sheet.Examples) > 0 || len(c.Sheet.Missed()) == 0 && comparesEveryFunction(c.Sheet)
	sum := pipeline.Conclude(p)
	r := &DiffResult{SessionResult: sum.Result(), Changes: behaviour.NewChanges(c.base.Copy.Revision.Commit), Sheet: c.Sheet}
	for _, about := range r.Reports { // a default limit is the planned end of a search
		about.Interrupted = about.Interrupted && (len(c.tracker.cut) == 0 || p.Clock.Expired || p.Scope.Interrupted())
	}
	sum.AddCoverage(r.SessionResult)
	if slices.ContainsFunc(sum.Covered().Kinds, func(k coverage.KindProgress) bool { return k.State == coverage.Idle }) {
		sum.ActiveKinds = c.kindsWithExample()
	}
	sum.Summarize(r.SessionResult)
	c.withdrawQuestions(r)
	if !sum.Covered().Exercised() {
		c.Sheet.Unblock = p.Asker.Step()
		if !p.Coverage.Own { // specs may still have compared a part of the change
			r.Summary.Nothing = "no verdict: no sample was exercised"
		}
	}
	r.Unsaved = errors.Join(r.Unsaved, p.CloseJournals(true))
	var sections []render.Section
	for _, f := range fixed {
		r.Fixed = append(r.Fixed, behaviour.FixedFailure{ID: f.ID, Title: f.Summary()})
		sections = append(sections, render.Section{Label: labelFixed, Text: f.Summary() + " (" + f.ID + ")"})
	}
	if n := len(c.shared); n > 0 {
		sections = append(sections, render.Section{Label: labelUnchanged, Text: render.Plural(n, "finding") + " that the base has too; vmreplay try shows them"})
	}
	sections = render.WithRole(render.Outcome, sections)
	sections = append(sections, render.Section{Label: string(render.Upgrades), Text: render.Plural(takeovers, "takeover") + " from " + c.base.Copy.Revision.String()})
	if len(c.tracker.cut) > 0 {
		sections = append(sections, render.Section{Label: "limits", Text: "the default limits ended " + render.Listed(c.tracker.cut) + "; --for 5m searches longer"})
	}
	r.Summary.Sections = slices.Concat(sections, coverageSections(sum), r.withdrawnSections(), p.Guesses.Sections())
	r.Summary.Nothing, r.Summary.Next = strings.Replace(r.Summary.Nothing, "nothing was found", "nothing new was found", 1), nil
	if c.tracker.compared == 0 && (c.tracker.rejected > 0 || c.tracker.wide) {
		c.Sheet.Gaps = append(c.Sheet.Gaps, effect.Gap{
			Text: "no behaviour was compared in the search", Next: "add a sample that both revisions accept, or give --for more time",
		})
	}
	if takeovers == 0 && !p.Scope.Interrupted() && r.Planned.Passed() {
		r.object(someUpgrade, verdict.Unfinished, "no verdict: no upgrade could run")
	}
	r.Planned.Set(SearchOfChange, verdict.Passed, "")
	c.suggest(r, sum.Unblock())
	return r
}

// kindsWithExample returns each kind that is the only way to a function which behaves differently, and which runs outside specs.
func (c *OperatorPair) kindsWithExample() (all []string) {
	unanswered := c.Sheet.Unanswered()
	for _, f := range c.Sheet.Code.Functions {
		if slices.Contains(unanswered, f) || c.Sheet.RunsOnlyInSpecs(f) {
			continue
		}
		code := &coverage.ChangedCode{Programs: c.Sheet.Code.Programs, Functions: []*coverage.ChangedFunction{f}}
		if kinds := pipeline.KindsOf(c.Head.Subject.Operator, code); len(kinds) == 1 {
			all = append(all, kinds[0])
		}
	}
	return all
}

// coverageSections puts the figures of the whole operator into the background, because the answer counts the changed lines.
func coverageSections(sum *pipeline.Conclusion) []render.Section {
	sections := sum.CoverageSections(false)
	for i, section := range sections {
		if section.Label != render.LabelUnhealthy && section.Label != string(render.Short) {
			sections[i].Role = render.Background
		}
	}
	return sections
}

// suggest adds the next steps that concern the search. unblock is the one that would take a sample further, or "".
func (c *OperatorPair) suggest(r *DiffResult, unblock string) {
	s := r.Summary
	switch fresh, _, _ := s.Counts(); {
	case fresh > 0:
		if s.Findings[0].Scenario != ids.UpgradeScenario {
			s.SuggestReplay(true)
		}
		s.Next = append(s.Next, fmt.Sprintf("to accept what you intend, end a commit message with \"%s: ID\", or pass --accept ID", finding.AcceptTrailer))
	case c.tracker.isAnswered() && r.Planned.Passed():
	case unblock != "":
		s.Next = []string{unblock}
	case c.Head.Clock.Expired:
		s.Next = []string{"give --for more time"}
	default:
		s.Next = []string{"--for 10m searches longer, and vmreplay try also searches the code that the change does not touch"}
	}
}
