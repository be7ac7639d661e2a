// Package paired runs one scenario, with one schedule, on both revisions of an operator.
package paired

import (
	"cmp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/effect"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// Revisions are the pipelines of the base and of the working tree, and the sheet of the change between them.
type Revisions struct {
	Base, Head *pipeline.Pipeline
	Sheet      *effect.Sheet
}

func (r *Revisions) of(side changed.Side) *pipeline.Pipeline {
	return [2]*pipeline.Pipeline{r.Base, r.Head}[side]
}

// History returns the case of a scenario that was generated for the working tree.
func (r *Revisions) History(sc *workload.Scenario, schedule fault.Schedule) effect.Case {
	return &generated{r, sc, schedule}
}

// ScenarioOf returns the scenario and the schedule of a case from History, also after shrinking. It returns nil for other cases.
func ScenarioOf(c effect.Case) (*workload.Scenario, fault.Schedule) {
	if g, is := c.(*generated); is {
		return g.scenario, g.schedule
	}
	return nil, nil
}

// Written returns the case of a scenario whose text fits the pipelines' temporary folders, such as that of a pack.
func (r *Revisions) Written(name string, text []byte, schedule fault.Schedule) effect.Case {
	return &written{r, name, text, schedule}
}

type generated struct {
	revisions *Revisions
	scenario  *workload.Scenario
	schedule  fault.Schedule
}

func (g *generated) Input() effect.Input {
	text := cmp.Or(strings.Join(g.scenario.Script().Sentences, "; then "), "the user creates the sample "+g.scenario.Sample.GetKind())
	return effect.Input{Source: effect.History, Text: text, Size: len(g.scenario.History.Steps) + len(g.schedule)}
}

func (g *generated) Run(t *loop.T, side changed.Side, attempt uint64) *behaviour.Run {
	c := g.revisions.of(side).Loader.Adapted(g.scenario, g.revisions.Head.Runner.Seed+attempt)
	c.Schedule = g.schedule
	return behaviour.Of(t.One(c).Result)
}

type written struct {
	revisions *Revisions
	name      string
	text      []byte
	schedule  fault.Schedule
}

func (w *written) Input() effect.Input {
	return effect.Input{Source: effect.Scenario, Text: w.name, Size: len(w.schedule)}
}

func (w *written) Run(t *loop.T, side changed.Side, attempt uint64) *behaviour.Run {
	p := w.revisions.of(side)
	path, err := p.Scratch.WriteText(w.name, w.text)
	if !t.Check(err) {
		return nil
	}
	loaded, err := p.Runner.Load(p.Scratch.Selection(), path)
	if err != nil {
		return nil
	}
	return behaviour.Of(t.One(loop.Case{World: loaded, Schedule: w.schedule, Seed: w.revisions.Head.Runner.Seed + attempt}).Result)
}
