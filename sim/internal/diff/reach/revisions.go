package reach

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Revisions are the pipelines of the base and of the working tree, and the sheet of the change between them. Each of
// their cases runs one scenario, with one schedule, on both revisions.
type Revisions struct {
	Base, Head *pipeline.Pipeline
	Sheet      *effect.Sheet

	// recordsBodies is set once the operator has called another system. Runs with bodies are slower, and are not cached.
	recordsBodies bool
}

func (r *Revisions) of(side coverage.Side) *pipeline.Pipeline {
	return [2]*pipeline.Pipeline{r.Base, r.Head}[side]
}

// History returns the case of a scenario that was generated for the working tree.
func (r *Revisions) History(sc *history.Scenario, schedule fault.Schedule) effect.SharedCase {
	return &generated{scheduled{r, schedule}, sc}
}

// ScenarioOf returns the scenario and the schedule of a case from History, also after shrinking. It returns nil for other cases.
func ScenarioOf(c effect.SharedCase) (*history.Scenario, fault.Schedule) {
	if g, is := c.(*generated); is {
		return g.scenario, g.schedule
	}
	return nil, nil
}

// Written returns the case of a scenario whose text fits the pipelines' temporary folders, such as that of a pack.
func (r *Revisions) Written(name string, text []byte, schedule fault.Schedule) effect.SharedCase {
	var content struct{ Timeline []any }
	_ = yaml.Unmarshal(text, &content) // an invalid scenario has no runs, and so is no example
	return &written{scheduled{r, schedule}, name, text, len(content.Timeline)}
}

// A scheduled is what both types of cases have.
type scheduled struct {
	revisions *Revisions
	schedule  fault.Schedule
}

// RecordBodies implements effect.RecordingCase.
func (s scheduled) RecordBodies() { s.revisions.recordsBodies = true }

func (s scheduled) input(source effect.CaseSource, text string, actions int) effect.CaseInput {
	var texts []string
	for _, f := range s.schedule {
		texts = append(texts, f.Point+" "+fault.Text(f))
	}
	return effect.CaseInput{Source: source, Text: text, Faults: strings.Join(texts, "; "), Size: actions + len(s.schedule)}
}

func (s scheduled) run(t *loop.T, w loop.World, attempt uint64) *behaviour.Observation {
	head := s.revisions.Head
	c := loop.Case{World: w, Schedule: s.schedule, Seed: head.Runner.Seed + attempt, Latency: behaviour.LatencyOf(attempt), Stacks: s.revisions.recordsBodies}
	if len(s.schedule) > 0 {
		c.Extra = action.SettleTime
	}
	if attempt > 0 {
		c.Schedule = forAnySeed(s.schedule)
	}
	run := behaviour.ObservationOf(t.One(c).Result)
	if run == nil {
		return nil
	}
	if !c.Stacks && run.LacksBodies() {
		s.RecordBodies()
		return s.run(t, w, attempt)
	}
	return run
}

// forAnySeed replaces the generated names in a schedule with patterns, which calls do not have.
func forAnySeed(schedule fault.Schedule) fault.Schedule {
	general := slices.Clone(schedule)
	for i, f := range general {
		if process, action, _ := strings.Cut(f.Point, ": "); f.Verb() != engine.VerbCall {
			general[i].Point = process + ": " + state.Role(action)
		}
	}
	return general
}

// fewerFaults returns the schedule without the faults that a difference does not need. It tries no faults first.
func (s scheduled) fewerFaults(keeps func(scheduled) bool) scheduled {
	if len(s.schedule) == 0 {
		return s
	}
	none := scheduled{revisions: s.revisions}
	needsNone := keeps(none)
	if needsNone {
		return none
	}
	// The reversal removes later faults first. Of two faults that each suffice, the example then shows the earlier one.
	fewest := faults.FewestFaults(reversed(s.schedule), func(some fault.Schedule) bool {
		if len(some) == 0 {
			return false // tried above
		}
		return keeps(scheduled{s.revisions, reversed(some)})
	})
	return scheduled{s.revisions, reversed(fewest)}
}

func reversed(s fault.Schedule) fault.Schedule {
	s = slices.Clone(s)
	slices.Reverse(s)
	return s
}

// addTo writes the schedule and the length of a run into its scenario.
func (s scheduled) addTo(doc *yamledit.Document, head *behaviour.Observation) {
	yamledit.Set(doc.Root, "until", syntax.ShortDuration(head.Trace.End), "expect")
	if len(s.schedule) > 0 {
		yamledit.Append(doc.Root, "schedule", forAnySeed(s.schedule), "until")
	}
}
