package shardmerge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A MergedRun is a whole plain run.
type MergedRun struct {
	Verdict *verdict.Record
	// Runs are for the report files. They have no timelines, because merge builds nothing.
	Runs   []page.Run
	shards []*record
}

// Merge joins the files of shards, of which there must be at least one. It fails unless they are all shards of one run.
func Merge(files []string) (*MergedRun, error) {
	all, err := readSet(files)
	if err != nil {
		return nil, err
	}
	m := &MergedRun{Verdict: verdict.NewRecord(), shards: all}
	var facts []judge.RunFacts
	for _, r := range all {
		m.enter(r)
		facts = append(facts, r.Facts)
	}
	m.requireEachPieceOnce()
	judge.RequireOfShards(m.Verdict, facts, all[0].Strict)
	slices.SortStableFunc(m.Runs, func(a, b page.Run) int { return strings.Compare(a.Controller, b.Controller) })
	return m, nil
}

// enter adds the verdict and the tests of one shard. The Setup of each item is the name of its shard.
func (m *MergedRun) enter(r *record) {
	item := verdict.Item{Kind: verdict.Command, Name: "vmreplay test", Setup: r.name()}
	if !r.HasEnded {
		m.Verdict.Set(item, verdict.Unfinished, "no verdict: "+r.name()+" did not run to its end: see its log, and run it again")
		return
	}
	m.Verdict.Set(item, verdict.Passed, "")
	for _, o := range r.Objections {
		m.Verdict.Set(verdict.Item{Kind: verdict.Kind(o.Kind), Group: o.Group, Name: o.Name, Setup: r.name()}, o.result(), o.Reason)
	}
	for _, t := range r.Tests {
		m.Runs = append(m.Runs, page.Run{Result: report.Result{
			IsTest: true, Controller: t.Package, Scenario: t.Name, Path: t.Path, Variant: t.Variant, Verdict: t.Verdict, Expected: report.Pass,
			Status: t.Status, Detail: t.Detail, VirtualSeconds: t.VirtualSeconds, Checks: t.Checks,
		}})
	}
}

// result never returns verdict.Passed, whatever the file says.
func (o objection) result() verdict.ItemResult {
	for _, result := range []verdict.ItemResult{verdict.Unfinished, verdict.NotStarted, verdict.Failed, verdict.Rejected} {
		if result.String() == o.Result {
			return result
		}
	}
	return verdict.Unreliable
}

// A piece is a package, a top-level Go test, a spec or a saved finding.
type piece struct{ importPath, variant, name string }

// requireEachPieceOnce compares what any shard has planned with what all shards have run.
func (m *MergedRun) requireEachPieceOnce() {
	var pieces []piece
	ranIn := map[piece][]int{}
	for _, r := range m.shards {
		for _, list := range r.Work {
			for _, name := range slices.Concat(list.Planned, list.Ran) {
				p := piece{list.Package, list.Variant, name}
				if _, isKnown := ranIn[p]; !isKnown {
					ranIn[p] = nil
					pieces = append(pieces, p)
				}
			}
			for _, name := range list.Ran {
				p := piece{list.Package, list.Variant, name}
				ranIn[p] = append(ranIn[p], r.Index)
			}
		}
	}
	var missed, repeated []string
	for _, p := range pieces {
		switch shards := ranIn[p]; {
		case len(shards) == 0:
			missed = append(missed, p.importPath+" "+p.name)
		case len(shards) > 1:
			repeated = append(repeated, fmt.Sprintf("%s %s in shards %d and %d", p.importPath, p.name, shards[0], shards[1]))
		}
	}
	advice := ""
	if m.Verdict.Passed() { // otherwise a shard has probably ended early
		advice = "; the shards may declare different tests, so give them the same variables, and the same --date if a name has the time; " +
			"if one Go test declares specs for another, keep the package whole, as --undivided does"
	}
	m.require("every test runs", verdict.NotStarted, "in no shard", missed, advice)
	m.require("no test runs twice", verdict.Unreliable, "in several shards", repeated, advice)
}

// maxNamed is how many pieces a reason names.
const maxNamed = 3

func (m *MergedRun) require(name string, otherwise verdict.ItemResult, where string, violations []string, advice string) {
	item := verdict.Item{Kind: verdict.Requirement, Name: name}
	if len(violations) == 0 {
		m.Verdict.Set(item, verdict.Passed, "")
		return
	}
	named := strings.Join(violations[:min(len(violations), maxNamed)], ", ")
	if len(violations) > maxNamed {
		named += " and others"
	}
	m.Verdict.Set(item, otherwise, fmt.Sprintf("expected every test to run in one shard, found %d %s: %s%s", len(violations), where, named, advice))
}

// maxListed bounds the objections in the text. The report files have all.
const maxListed = 20

// Text returns the headline of each shard, the objections, and the headline of the whole run.
func (m *MergedRun) Text() string {
	var lines []string
	for _, r := range m.shards {
		if r.HasEnded {
			lines = append(lines, r.Headline)
		}
	}
	objections := m.Verdict.Objections()
	for _, e := range objections[:min(len(objections), maxListed)] {
		line := e.Explain()
		if e.Setup != "" {
			line += " (" + e.Setup + ")"
		}
		lines = append(lines, line)
	}
	if len(objections) > maxListed {
		lines = append(lines, fmt.Sprintf("%d more have not passed, which --report lists", len(objections)-maxListed))
	}
	var text strings.Builder
	for _, line := range append(lines, m.headline()) {
		text.WriteString(render.OnOneLine(line) + "\n")
	}
	return text.String()
}

func (m *MergedRun) headline() string {
	var sum totals
	for _, r := range m.shards {
		sum.Passed += r.Totals.Passed
		sum.Failed += r.Totals.Failed
		sum.Skipped += r.Totals.Skipped
		sum.Forgiven += r.Totals.Forgiven
	}
	text := fmt.Sprintf("%s: %d passed, %d failed, %d skipped in the simulation", render.Plural(len(m.shards), "shard"), sum.Passed, sum.Failed, sum.Skipped)
	if sum.Forgiven > 0 {
		text += "; " + render.Plural(sum.Forgiven, "test") + " passed only in a rerun"
	}
	switch m.Verdict.Result() {
	case verdict.Passed:
		return text + "; every package and test ran in exactly one shard"
	case verdict.Failed:
		return text + "; the run has failed"
	}
	return text + "; the run has no verdict"
}
