package reach

import (
	"errors"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A written is the case of a scenario file. Only its schedule shrinks.
type written struct {
	scheduled
	name string
	text []byte
	// events counts the entries of the timeline.
	events int
}

func (w *written) Input() effect.CaseInput { return w.input(effect.Scenario, w.name, w.events) }

func (w *written) Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	p := w.revisions.of(side)
	text, err := w.textOf(attempt)
	if err != nil || t.Stopped() {
		return nil
	}
	path, err := p.Scratch.WriteText(w.fileName(), text)
	if !t.Check(err) {
		return nil
	}
	loaded, err := p.Runner.Load(p.Scratch.Selection(), path)
	if err != nil { // the scenario of a new feature need not fit the base
		return nil
	}
	return w.run(t, loaded, attempt)
}

// fileName differs from the name of the scenario, whose own file a search may be reading.
func (w *written) fileName() string { return w.name + "-compared" }

// textOf changes the scenario's own seed, which overrides that of a run.
func (w *written) textOf(attempt uint64) ([]byte, error) {
	doc, err := yamledit.Parse(w.text)
	if err != nil {
		return nil, err
	}
	if seed, err := strconv.ParseUint(yamledit.Text(doc.Root, "seed"), 10, 64); err == nil {
		yamledit.Set(doc.Root, "seed", seed+attempt, "")
	}
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", w.fileName(), "")
	return doc.Bytes()
}

// Shrink implements effect.Shrinkable.
func (w *written) Shrink(_ time.Duration, keeps func(effect.SharedCase) bool) {
	w.fewerFaults(func(s scheduled) bool { return keeps(&written{s, w.name, w.text, w.events}) })
}

// Scenario implements effect.Savable. In a checkout that a pack knows, a scenario gets the CRDs without naming them.
func (w *written) Scenario(head *behaviour.Observation) (*yamledit.Document, error) {
	if w.revisions.Head.Subject.Operator.Profile == nil {
		return nil, errors.New("it needs the temporary files of this comparison")
	}
	doc, err := yamledit.Parse(w.text)
	if err != nil {
		return nil, err
	}
	yamledit.Expand(doc.Root)
	yamledit.Delete(yamledit.Field(doc.Root, "given"), "crds")
	yamledit.Delete(doc.Root, "verdicts")
	w.addTo(doc, head)
	return doc, nil
}
