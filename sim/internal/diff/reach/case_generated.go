package reach

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A generated is the case of a history.
type generated struct {
	scheduled
	scenario *history.Scenario
}

func (g *generated) Input() effect.CaseInput {
	sc, h := g.scenario, g.scenario.History
	text := strings.Join(sc.Script().Sentences, "; then ")
	if text == "" || sc.SampleFirst || sc.Slow || sc.Sample.ReferenceField != "" {
		text = "t" + strings.TrimSuffix(sc.Description(), ".")[1:]
	}
	size := len(h.Supplies) + len(h.Steps) + len(h.Paths())
	if mode := sc.Sample.Mode; mode != nil {
		text, size = text+", and the operator runs with "+mode.String(), size+1
	}
	return g.input(effect.History, text, size)
}

// on returns the scenario with the installation of a revision. The stubs are part of the input, so they stay.
func (g *generated) on(side coverage.Side) *history.Scenario {
	sc := g.revisions.of(side).Subject.Adapt(g.scenario)
	operator := *sc.Operator
	operator.Stubs, sc.Operator = g.scenario.Operator.Stubs, &operator
	return sc
}

func (g *generated) Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	return g.run(t, g.revisions.of(side).Loader.World(g.on(side)), attempt)
}

// Shrink implements effect.Shrinkable.
func (g *generated) Shrink(at time.Duration, keeps func(effect.SharedCase) bool) {
	s := g.fewerFaults(func(s scheduled) bool { return keeps(&generated{s, g.scenario}) })
	shrinker := generate.Shrinker{
		Script: func(h action.History) *action.Script { return g.scenario.With(h).Script() },
		Keeps:  func(h action.History) bool { return keeps(&generated{s, g.scenario.With(h)}) },
		Limit:  100, // keeps has the budget
	}
	h := g.scenario.History
	if h.OnlyCreates() || shrinker.Keeps(action.History{}) {
		return
	}
	// The difference has appeared with action n, which may be enough.
	n, _ := slices.BinarySearch(g.scenario.Script().Starts, at)
	var guesses []action.History
	for _, steps := range [][]action.Step{h.Steps[max(n-1, 0):n], h.Steps[:n]} {
		if shorter := h; len(steps) < len(h.Steps) {
			shorter.Steps = steps
			guesses = append(guesses, shorter)
		}
	}
	shrinker.Shrink(h, guesses...)
}

// Scenario implements effect.Savable.
func (g *generated) Scenario(head *behaviour.Observation) (*yamledit.Document, error) {
	p, kind := g.revisions.Head, g.scenario.Sample.GetKind()
	whole, err := g.on(coverage.Head).YAML()
	if err != nil {
		return nil, err
	}
	setup, err := history.SetupYAML(p.Subject.Operator, kind, p.Setups().Sample(kind))
	if err != nil {
		return nil, err
	}
	doc, err := withoutSetup(whole, setup, p.Subject.Operator.Stubs, len(p.Subject.Operator.InitialObjects()))
	if err == nil {
		g.addTo(doc, head)
	}
	return doc, err
}
