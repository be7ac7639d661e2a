package effect

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// A ChangeReport is the answer about a change. It appears in JSON, and the terminal and Markdown are rendered from it.
type ChangeReport struct {
	Headline  string           `json:"headline"`
	Lines     LineCount        `json:"lines"`
	Functions []FunctionAnswer `json:"functions"`
	// Examples are sorted by size, so the first example of a function is its smallest.
	Examples []ReportedExample `json:"examples"`
	Tests    []ChangedTest     `json:"tests"`
	Gaps     []Gap             `json:"gaps"`
	// Unmapped are the changed files that may affect any function, such as go.mod and generated code.
	Unmapped []string `json:"unmapped"`
	// Unparsed are the files of either revision that do not parse. In JSON, one of the gaps names these files.
	Unparsed coverage.UnparsedFiles `json:"-"`
	// Verbose makes AddTo list every example and every test.
	Verbose bool `json:"-"`

	unblock string

	permissions []string
}

// A LineCount counts the added and the deleted lines that have statements, and how many of them ran.
type LineCount struct {
	Changed int `json:"changed"`
	Ran     int `json:"ran"`
}

// Reaches reports whether at least a percentage of the lines ran. That holds for a change without such lines.
func (c LineCount) Reaches(percent float64) bool {
	return 100*float64(c.Ran) >= percent*float64(c.Changed)
}

// An Effect is the answer for a changed function. The values appear in JSON.
type Effect string

// NotCompared means that changed lines ran, but in no case that both revisions completed.
const (
	Differs      Effect = "differs"
	NoDifference Effect = "no-difference"
	NotCompared  Effect = "not-compared"
	NotRun       Effect = "not-run"
)

// A FunctionAnswer is the answer for one changed function.
type FunctionAnswer struct {
	Name string `json:"name"`
	// Position is in the base if the function is Removed.
	coverage.Position
	Removed bool `json:"removed,omitempty"`
	// Reads names the changed constants, variables, fields and files that the function reads on unchanged lines.
	Reads   []string  `json:"reads,omitempty"`
	Outcome Effect    `json:"outcome"`
	Lines   LineCount `json:"lines"`
	// Cases counts the cases that executed a changed line of the function, and were compared.
	Cases int `json:"cases"`
	// Examples holds values of ReportedExample.Number.
	Examples []int `json:"examples,omitempty"`
	// AlsoRunsIn holds the other examples that execute its changed lines. Their differences are attributed to other functions.
	AlsoRunsIn []int      `json:"alsoRunsIn,omitempty"`
	Untested   []Untested `json:"untested,omitempty"`
}

// Untested are changed lines that the same obstacle has kept from running.
type Untested struct {
	File  string `json:"file"`
	Lines []int  `json:"lines"`
	// Deleted reports that the lines are those of the base.
	Deleted bool      `json:"deleted,omitempty"`
	Needs   Hindrance `json:"needs"`
}

// A ReportedExample is an Example with its number, which counts from 1.
type ReportedExample struct {
	Number      int                         `json:"number"`
	Source      CaseSource                  `json:"source"`
	Input       string                      `json:"input"`
	Faults      string                      `json:"faults,omitempty"`
	Differences []behaviour.ShownDifference `json:"differences"`

	delta     behaviour.Delta
	suspects  []*coverage.ChangedFunction
	footprint footprint
}

// Report returns what the sheet has collected so far.
func (s *Sheet) Report() *ChangeReport {
	r := &ChangeReport{
		Functions: []FunctionAnswer{}, Examples: []ReportedExample{},
		Tests: append([]ChangedTest{}, s.Tests...), Gaps: append([]Gap{}, s.Gaps...), Unmapped: append([]string{}, s.Code.Unmapped...),
		Unparsed: s.Code.Unparsed,
	}
	for i, e := range s.examplesBySize() {
		in := e.Case.Input()
		r.Examples = append(r.Examples, ReportedExample{
			Number: i + 1, Source: in.Source, Input: in.Text, Faults: in.Faults, Differences: e.Delta.Entries(in.Text),
			delta: e.Delta, suspects: s.suspects(e), footprint: e.footprint,
		})
	}
	for _, f := range s.Code.Functions {
		answer := s.answer(f, r.Examples)
		r.Lines.Changed, r.Lines.Ran = r.Lines.Changed+answer.Lines.Changed, r.Lines.Ran+answer.Lines.Ran
		r.Functions = append(r.Functions, answer)
	}
	r.Headline, r.permissions, r.unblock = r.headline(), s.permissions(), s.Unblock
	return r
}

func (s *Sheet) answer(f *coverage.ChangedFunction, examples []ReportedExample) FunctionAnswer {
	a := FunctionAnswer{Name: f.Name, Position: f.Position, Removed: f.Versions[coverage.Head] == nil, Outcome: NotRun}
	for _, b := range f.Blocks {
		a.Reads = append(a.Reads, b.Through...)
		a.Lines.Changed += len(b.Lines)
		if s.ran[b] {
			a.Lines.Ran, a.Outcome = a.Lines.Ran+len(b.Lines), NotCompared
		} else if len(b.Lines) > 0 {
			a.addUntested(b, cmp.Or(s.obstacles[b], unexplained))
		}
	}
	slices.Sort(a.Reads)
	a.Reads = slices.Compact(a.Reads)
	for _, c := range s.compared {
		if len(c[f]) > 0 {
			a.Cases, a.Outcome = a.Cases+1, NoDifference
		}
	}
	for _, e := range examples {
		if slices.Contains(e.suspects, f) {
			a.Examples, a.Outcome = append(a.Examples, e.Number), Differs
		} else if e.footprint.has(f) {
			a.AlsoRunsIn = append(a.AlsoRunsIn, e.Number)
		}
	}
	return a
}

// unexplained is the obstacle of a block at which no search has aimed.
var unexplained = Hindrance{Text: "no case leads there", Next: writeScenario}

const writeScenario = "add a spec or a scenario for the change, which diff then runs on both revisions; vmreplay new scenario NAME writes a start"

func (f *FunctionAnswer) addUntested(b *coverage.ChangedBlock, o Hindrance) {
	deleted := b.Side == coverage.Base
	i := slices.IndexFunc(f.Untested, func(u Untested) bool { return u.Deleted == deleted && u.Needs.Text == o.Text })
	if i < 0 {
		i, f.Untested = len(f.Untested), append(f.Untested, Untested{File: b.File(), Deleted: deleted, Needs: o})
	}
	f.Untested[i].Lines = append(f.Untested[i].Lines, b.Lines...)
	slices.Sort(f.Untested[i].Lines)
}

// with returns the functions that have an outcome.
func (r *ChangeReport) with(outcome Effect) []FunctionAnswer {
	return slices.DeleteFunc(slices.Clone(r.Functions), func(f FunctionAnswer) bool { return f.Outcome != outcome })
}
