package simulator

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/stages"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A compiled is a LoadedScenario with the parts that only this package reads. It implements run.Compiled.
type compiled struct {
	*run.LoadedScenario
	sim   *simulator
	spec  *check.Spec
	whens map[int]*expr.Program // the conditions of timeline events, by index
	// fakes are all the available fake cluster components, and activeFakes names those that the
	// scenario uses.
	fakes       []fakekit.Definition
	activeFakes []string
	// installed holds the objects that real programs and RBAC need in addition to the given ones.
	// ignoredSettings holds the scenario's settings for fakes that real programs have replaced.
	installed       []scenario.Object
	ignoredSettings []run.Advice
	paces           []pace // the watch delay of each real program that replaces a fake component
}

// compiledOf returns a copy of the parts of a LoadedScenario. The copy refers to s, because a caller may have copied the LoadedScenario
// that Compile returned in order to replace its Scenario.
func compiledOf(s *run.LoadedScenario) *compiled {
	c := *s.Compiled().(*compiled)
	c.LoadedScenario = s
	return &c
}

// Compile implements the method of run.Simulator.
func (m *simulator) Compile(s *scenario.Scenario) (*run.LoadedScenario, error) {
	spec, err := check.Compile(s.Expect, s.Replicas(), m.catalog.Env)
	if err != nil {
		return nil, err
	}
	if err := dryRunObjects(s, m.resources); err != nil {
		return nil, err
	}
	if err := m.checkOutages(s); err != nil {
		return nil, err
	}
	if err := m.checkGivenRows(s); err != nil {
		return nil, err
	}
	loaded := &compiled{sim: m, spec: spec, whens: map[int]*expr.Program{}, fakes: m.fakes, activeFakes: s.Given.Fakes}
	loaded.LoadedScenario = run.NewLoadedScenario(s, m.public, loaded)
	loaded.addReal()
	loaded.addRealNeighbours()
	if err := loaded.addStages(); err != nil {
		return nil, err
	}
	if err := loaded.addNeighbours(); err != nil {
		return nil, err
	}
	if err := loaded.addPods(); err != nil {
		return nil, err
	}
	if err := loaded.addRBAC(); err != nil {
		return nil, err
	}
	for i, ev := range s.Timeline {
		if ev.When == nil {
			continue
		}
		if loaded.whens[i], err = m.catalog.Env.Compile(ev.When.Source); err != nil {
			return nil, fmt.Errorf("%s:%d:%d: %w", ev.When.Pos.File, ev.When.Pos.Line, ev.When.Pos.Column, err)
		}
	}
	return loaded.LoadedScenario, nil
}

// addStages loads the KWOK stages that the scenario names, and adds the fake that runs them.
func (s *compiled) addStages() error {
	if len(s.Given.Stages) == 0 {
		return nil
	}
	all, err := stages.Load(s.sim.resources, syntax.Texts(s.Given.Stages)...)
	if err != nil {
		for _, stage := range s.Given.Stages {
			if _, err := stages.Load(s.sim.resources, stage.Text); err != nil {
				return fmt.Errorf("%s: stages: %w", stage.Pos, err)
			}
		}
		return err
	}
	s.fakes = append(slices.Clone(s.fakes), stages.Fake(all))
	s.activeFakes = append(slices.Clone(s.activeFakes), stages.Name)
	return nil
}

// settings returns the scenario's settings, with unset latencies filled in from its latency
// profile.
func (s *compiled) settings() map[string]string { return latency.Complete(s.Given.Settings) }

// schedule returns the scenario's own faults that apply to a variant.
func (s *compiled) schedule(variant string) []engine.Fault {
	var all []engine.Fault
	for _, p := range s.Schedule {
		if len(p.Variants) == 0 || slices.Contains(p.Variants, variant) {
			all = append(all, p.Fault)
		}
	}
	return all
}
