package campaign

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// probedSuffix ends the name of a scenario's copy with the restart probe, because a search may still read the original.
const probedSuffix = "-probed"

// WithRestart returns a copy of a scenario that checks only that a restart at its end changes nothing. The copy has no checks to learn.
func (l *Learner) WithRestart(sc *history.Scenario) *history.Scenario {
	copied := *sc
	copied.Name += probedSuffix
	copied.Checks = oracle.Checks{Oracles: true, Only: oracle.RestartChangesNothing}
	known := l.lessonOf(&copied)
	known.basis = l.basisOf(sc)
	known.searches = &searches{}
	return &copied
}

// WithRestart returns a copy of a scenario that also checks that a restart at its end changes nothing.
func (ps *PackScenarios) WithRestart(sc *PackScenario) (*PackScenario, error) {
	doc, err := yamledit.Parse(sc.Text)
	if err != nil {
		return nil, err
	}
	name := sc.Name + probedSuffix
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", name, "")
	yamledit.Append(doc.Root, "expect", []any{oracle.Entry(oracle.RestartChangesNothing)}, "")
	text, err := doc.Bytes()
	if err != nil {
		return nil, err
	}
	path, err := ps.Scratch.WriteText(name, text)
	return ps.newScenario(operator.ProfileScenario{Name: name, Text: text, SearchFrom: sc.SearchFrom}, path), err
}

// Scout is like RunOne, but neither keeps the scenario nor reports its failure. It skips a scenario that does not load,
// because a pack serves several versions of its product.
func (ps *PackScenarios) Scout(t *loop.T, of operator.ProfileScenario) (*PackScenario, *run.Result, error) {
	if t.Stopped() || ps.Folders.ReplacedByUser(of.Name) {
		return nil, nil, nil
	}
	path, err := ps.Scratch.WriteText(of.Name, of.Text)
	if err != nil {
		return nil, nil, err
	}
	loaded, err := ps.Runner.Load(ps.Scratch.Selection(), path)
	if err != nil {
		ps.Log.Notifyf(render.Skipped, "%s, which does not fit this revision: %v", of.Name, err)
		return nil, nil, nil
	}
	r := t.One(loop.Case{World: loaded, Seed: ps.Runner.Seed, Stacks: true})
	if r.Aborted() {
		return nil, nil, nil
	}
	ps.Log.Notifyf(render.Ran, "%s: %d steps", of.Name, len(r.Trace.Steps))
	return ps.newScenario(of, path), r.Result, nil
}
