package diff

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A scenarioCase is one of the scenarios of a pair. It implements effect.SharedCase.
type scenarioCase struct {
	*pair
	index int
}

func (c scenarioCase) Input() effect.CaseInput {
	sc := c.head.cases[c.index].Scenario
	return effect.CaseInput{Source: effect.Scenario, Text: sc.Metadata.Name, Size: len(sc.Timeline) + len(sc.Schedule)}
}

func (c scenarioCase) Run(t *loop.T, of coverage.Side, attempt uint64) *behaviour.Observation {
	s := [2]*side{coverage.Base: &c.base, coverage.Head: &c.head}[of]
	one := &s.cases[c.index]
	sc, err := s.adapt(one.Scenario)
	if err != nil || t.Stopped() { // there is no run if the revision rejects the scenario
		return nil
	}
	if seed := sc.Seed; seed != nil && len(sc.Schedule) == 0 { // it overrides the options; faults may need its generated names
		sc.Seed = new(*seed + attempt)
		defer func() { sc.Seed = seed }()
	}
	o := one.Options(s.session.Seed + attempt)
	o.Latency, o.Exchanges = behaviour.LatencyOf(attempt), true
	return behaviour.ObservationOf(simulator.Run(s.session.T, sc, one.Variant, o))
}

// RecordBodies implements effect.RecordingCase. Run always records them.
func (scenarioCase) RecordBodies() {}

// addToSheet compares the runs of a scenario. before is nil if the base rejects the scenario.
func (c *comparison) addToSheet(t *loop.T, i int, before, after *run.Result) {
	c.sheet.AddRun(coverage.Head, after.Blocks)
	if base, head := behaviour.ObservationOf(before), behaviour.ObservationOf(after); base != nil && head != nil {
		c.sheet.Compare(t, scenarioCase{c.pair, i}, base, head)
	}
}

// addChangedTest records whether a scenario guards the change, if the change adds or edits its file.
func (c *comparison) addChangedTest(i int, both replays) {
	code, sc := c.sheet.Code, c.head.cases[i].Scenario
	file, _ := filepath.Rel(code.Modules[coverage.Head], userfile.RealPath(userfile.Absolute(sc.Pos.File))) // both are absolute
	if file = filepath.ToSlash(file); !slices.Contains(code.Others, file) && !slices.Contains(code.Tests, file) {
		return
	}
	code.Others = slices.DeleteFunc(code.Others, func(other string) bool { return other == file }) // the operator does not read it
	test := effect.ChangedTest{Name: sc.Metadata.Name, File: file}
	found := both.outcome()
	switch {
	case both.head.Run.Red():
		test.Guard = effect.FailsHere
		test.Detail = strings.Join(both.head.Run.Failed(), ", ")
	case found == proven:
		test.Guard = effect.FailsOnBase
		test.Detail = strings.Join(both.base.Run.Failed(), ", ")
	case found == greenOnBoth:
		test.Guard = effect.PassesOnBase
	default:
		test.Guard = effect.TestNotRun
		test.Detail = explanations[found]
	}
	c.sheet.Tests = append(c.sheet.Tests, test)
}
