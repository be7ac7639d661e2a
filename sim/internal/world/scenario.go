package world

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/stages"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A Story is a scenario that is ready to run: everything in it that must be
// compiled is. It is never changed, so runs may share it.
type Story struct {
	*story.Scenario
	sim   *Simulator
	spec  *check.Spec
	whens map[int]*expr.Program // of the timeline's events, by index
	// standIns are all that can play along, and playing those that do.
	standIns []standin.Definition
	playing  []string
	// installed is what real programs need beside the given objects, and unheeded what the scenario
	// says of stand-ins that they have replaced.
	installed []story.Object
	unheeded  []Advice
	paces     []pace // of real programs in the place of stand-ins
}

// Compile makes a scenario ready to run.
func (m *Simulator) Compile(s *story.Scenario) (*Story, error) {
	spec, err := check.Compile(s.Expect, s.Replicas(), m.catalog.Env)
	if err != nil {
		return nil, err
	}
	if err := tryObjects(s, m.resources); err != nil {
		return nil, err
	}
	if err := electionIsHere(s); err != nil {
		return nil, err
	}
	story := &Story{Scenario: s, sim: m, spec: spec, whens: map[int]*expr.Program{}, standIns: m.standIns, playing: s.Given.StandIns}
	story.addReal()
	if err := story.addStages(); err != nil {
		return nil, err
	}
	if err := story.addPods(); err != nil {
		return nil, err
	}
	for i, ev := range s.Timeline {
		if ev.When == nil {
			continue
		}
		if story.whens[i], err = m.catalog.Env.Compile(ev.When.Source); err != nil {
			return nil, fmt.Errorf("%s:%d:%d: %w", ev.When.Pos.File, ev.When.Pos.Line, ev.When.Pos.Column, err)
		}
	}
	return story, nil
}

// addStages has those that the scenario names played.
func (s *Story) addStages() error {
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
	s.standIns = append(slices.Clone(s.standIns), stages.StandIn(all))
	s.playing = append(slices.Clone(s.playing), stages.Name)
	return nil
}

// TypeTree is the type of the controllers whose code is in a source tree of their own:
// package tree runs them.
const TypeTree = story.TypeTree

// electionIsHere refuses leader elections around a controller whose code is
// elsewhere: its binding would have to start them.
func electionIsHere(s *story.Scenario) error {
	for _, c := range s.Controllers {
		if c.Lease != "" && c.Type == TypeTree {
			return fmt.Errorf("%s:%d:%d: leaderElection: a controller of type %s elects its leader in its own code", c.Pos.File, c.Pos.Line, c.Pos.Column, TypeTree)
		}
	}
	return nil
}

// Simulator is what the story was compiled by.
func (s *Story) Simulator() *Simulator { return s.sim }

// Variants are the variants of the story's controllers, the unpatched one first.
func (s *Story) Variants() []string {
	if s.Type() == "" {
		return []string{story.Alone}
	}
	return s.sim.catalog.Controllers[s.Type()]
}

// settings are the story's own, and the latencies of its profile.
func (s *Story) settings() map[string]string { return latency.Complete(s.Given.Settings) }

// schedule is the story's own, for a variant.
func (s *Story) schedule(variant string) []engine.Fault {
	var all []engine.Fault
	for _, p := range s.Schedule {
		if len(p.Variants) == 0 || slices.Contains(p.Variants, variant) {
			all = append(all, p.Fault)
		}
	}
	return all
}

// Expected are the checks that a variant is expected to fail; none means green.
func (s *Story) Expected(variant string) []string {
	for _, r := range s.Verdicts.Red {
		if r.Variant == variant {
			return slices.Sorted(slices.Values(r.Checks))
		}
	}
	return nil
}
