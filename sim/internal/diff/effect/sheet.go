// Package effect answers for each function that a change touches: it behaves differently, it ran with no difference seen, or it
// did not run. Scenarios, specs and generated histories all give their cases to one Sheet.
//
// A difference must show with three seeds. A name that only one seed gives is taken as random, so specs may draw their names.
// Of a value that varies with the seed, only the constant words count.
//
// One more read can change who wins a race, which another seed does not. An example therefore needs two more attempts with
// other latencies, unless it has a crash, an outcome, or a converged object that differs in more than a counter or an order.
//
// Each difference gets one example, and a smaller case replaces a larger one. After 32 runs for confirming and shrinking,
// only the cases of functions without an example are examined, and after 300 none.
package effect

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A Sheet collects what the runs of both revisions show about a change. One task or goroutine may use it at a time.
type Sheet struct {
	Code *coverage.ChangedCode
	// Examples are in the order in which they were found.
	Examples []*Example
	// Tests are the change's new and edited tests.
	Tests []ChangedTest
	// Gaps are the sources of cases that could not be used.
	Gaps []Gap
	// Unblock is the step that gets the operator or its sample working, or "". No scenario of the user would get further before that.
	Unblock string

	ran map[*coverage.ChangedBlock]bool
	// executed holds all blocks that ran on each revision, changed or not.
	executed [2]coverage.BlockSet
	// outsideSpecs holds the blocks of the working tree that scenarios and histories have executed.
	outsideSpecs coverage.BlockSet
	// compared holds the changed blocks of each case that ran on both revisions, and alike those of the cases without a difference.
	compared, alike []footprint
	obstacles       map[*coverage.ChangedBlock]Hindrance
	comparer
}

// An Example is a case on which the revisions differ.
type Example struct {
	Case  SharedCase
	Delta behaviour.Delta

	footprint footprint
}

// A Gap is a source of cases that could not be used, such as a suite that does not build or an operator that does not start.
type Gap struct {
	// Text is a clause for the headline. Details say why, and Next what the user can do.
	Text    string   `json:"text"`
	Details []string `json:"details,omitempty"`
	Next    string   `json:"next,omitempty"`
	// Summary, if set, stands in the headline for several gaps that have it.
	Summary string `json:"-"`
}

// A Hindrance is what kept the nearest case from a changed block.
type Hindrance struct {
	// Text is a clause such as "it needs spec.tls, which webapp.go:40 tests".
	Text string `json:"text"`
	// Blocker is nil if no condition decides, for example because the function's controller never started.
	Blocker *coverage.Blocker `json:"condition,omitempty"`
	// Next says what the user can do, as a command if there is one.
	Next string `json:"next,omitempty"`
	// NeedsSpec reports that specs are the only known way to the block, so Next does not wait for Sheet.Unblock.
	NeedsSpec bool `json:"-"`
}

// NewSheet returns the sheet of a change of which nothing has run.
func NewSheet(code *coverage.ChangedCode) *Sheet {
	return &Sheet{
		Code:         code,
		Gaps:         gapsOf(code.Unparsed),
		ran:          map[*coverage.ChangedBlock]bool{},
		executed:     [2]coverage.BlockSet{{}, {}},
		outsideSpecs: coverage.BlockSet{},
		obstacles:    map[*coverage.ChangedBlock]Hindrance{},
	}
}

// gapsOf returns the gap that some unparsed files leave, if there are any.
func gapsOf(unparsed coverage.UnparsedFiles) []Gap {
	if len(unparsed) == 0 {
		return nil
	}
	return []Gap{{Text: unparsed.Clause(), Details: unparsed.Places(), Next: goparse.Remedy()}}
}

// A footprint holds the changed blocks that a case has executed, by function.
type footprint map[*coverage.ChangedFunction][]*coverage.ChangedBlock

// record marks the changed blocks among those of a case's runs as executed, and returns them.
func (s *Sheet) record(blocks [2][]uint64) footprint {
	ran, found := [2]coverage.BlockSet{{}, {}}, footprint{}
	for _, side := range coverage.Sides {
		ran[side].Add(blocks[side])
		s.executed[side].Add(blocks[side])
	}
	for _, f := range s.Code.Functions {
		for _, b := range f.Blocks {
			if ran[b.Side][b.ID] {
				s.ran[b], found[f] = true, append(found[f], b)
			}
		}
	}
	return found
}

// AddRun records the blocks of one revision's run, and reports whether the run is the first to execute some changed block.
func (s *Sheet) AddRun(side coverage.Side, blocks []uint64) (isFirst bool) {
	if side == coverage.Head {
		s.outsideSpecs.Add(blocks)
	}
	return s.recordSide(side, blocks)
}

// AddSpecRun is AddRun for a spec, which may start controllers that the operator's main function does not.
func (s *Sheet) AddSpecRun(side coverage.Side, blocks []uint64) (isFirst bool) {
	return s.recordSide(side, blocks)
}

// recordSide is record for one revision. It reports whether some changed block has run for the first time.
func (s *Sheet) recordSide(side coverage.Side, blocks []uint64) (isFirst bool) {
	var both [2][]uint64
	both[side] = blocks
	before := len(s.ran)
	s.record(both)
	return len(s.ran) > before
}

// addPair records a case that ran on both revisions. isAlike reports that it shows no difference, not even a known one.
func (s *Sheet) addPair(base, head *behaviour.Observation, isAlike bool) {
	found := s.record([2][]uint64{base.Blocks, head.Blocks})
	if s.compared = append(s.compared, found); isAlike {
		s.alike = append(s.alike, found)
	}
}

// addExample records a confirmed difference, with the runs of the smallest case that shows it.
func (s *Sheet) addExample(c SharedCase, delta behaviour.Delta, base, head *behaviour.Observation) {
	s.Examples = append(s.Examples, &Example{Case: c, Delta: delta, footprint: s.record([2][]uint64{base.Blocks, head.Blocks})})
}

// Explain records why a block has not run. It replaces an earlier explanation.
func (s *Sheet) Explain(b *coverage.ChangedBlock, o Hindrance) { s.obstacles[b] = o }

// IsExplained reports whether a block has an obstacle.
func (s *Sheet) IsExplained(b *coverage.ChangedBlock) bool { return s.obstacles[b].Text != "" }

// Executed returns all blocks that ran on each revision, changed or not. The caller must not modify them.
func (s *Sheet) Executed() [2]coverage.BlockSet { return s.executed }

// Ran reports whether any case has executed a block.
func (s *Sheet) Ran(b *coverage.ChangedBlock) bool { return s.ran[b] }

// RunsOnlyInSpecs reports whether a spec has entered a function, and no other case has.
func (s *Sheet) RunsOnlyInSpecs(f *coverage.ChangedFunction) bool {
	head := f.Versions[coverage.Head]
	return head != nil && head.Entered(s.executed[coverage.Head]) && !head.Entered(s.outsideSpecs)
}

// Missed returns the changed blocks that no case has executed.
func (s *Sheet) Missed() (all []*coverage.ChangedBlock) {
	for _, f := range s.Code.Functions {
		all = append(all, slices.DeleteFunc(slices.Clone(f.Blocks), s.Ran)...)
	}
	return all
}

// Unanswered returns the changed functions that have no example of a difference.
func (s *Sheet) Unanswered() []*coverage.ChangedFunction {
	open := slices.Clone(s.Code.Functions)
	for _, e := range s.Examples {
		suspects := s.suspects(e)
		open = slices.DeleteFunc(open, func(f *coverage.ChangedFunction) bool { return slices.Contains(suspects, f) })
	}
	return open
}

// suspects returns the functions to which an example's difference is attributed: those whose changed lines it has executed. A
// function is left out if the same lines also ran in a case without a difference, as start-up code does, unless none would remain.
func (s *Sheet) suspects(e *Example) []*coverage.ChangedFunction {
	var all, distinct []*coverage.ChangedFunction
	for _, f := range s.Code.Functions {
		if len(e.footprint[f]) == 0 {
			continue
		}
		all = append(all, f)
		if !slices.ContainsFunc(s.alike, func(other footprint) bool { return slices.Equal(other[f], e.footprint[f]) }) {
			distinct = append(distinct, f)
		}
	}
	if len(distinct) == 0 {
		return all
	}
	return distinct
}
