package page

import (
	"path"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// partingSteps is how many steps of each run a parting shows. Where a delay swaps two steps, the first alone says little.
const partingSteps = 5

// A parting is the place from which the run of a suite's finding differs from the run without faults.
type parting struct {
	// Step is the number of steps that the runs share.
	Step int
	// Sides is empty if the runs have the same steps, or if there is no second run.
	Sides []partingSide
}

type partingSide struct {
	Title  string
	Passes bool
	Steps  []partingStep
}

type partingStep struct{ At, Text, Code string }

// newParting compares the steps as firstDifference in compare.js does.
func newParting(found, reference Run) *parting {
	a, b := found.Record.Steps, reference.Record.Steps
	p := &parting{}
	for p.Step < min(len(a), len(b)) && isSameStep(&a[p.Step], &b[p.Step]) {
		p.Step++
	}
	if p.Step < max(len(a), len(b)) {
		p.Sides = []partingSide{newPartingSide("With faults", found, p.Step), newPartingSide("Without faults", reference, p.Step)}
	}
	return p
}

func isSameStep(a, b *record.Step) bool {
	return a.At == b.At && a.Name == b.Name && a.Outcome == b.Outcome && a.Version == b.Version
}

func newPartingSide(title string, r Run, from int) partingSide {
	side := partingSide{Title: title + ": the test fails", Passes: r.Green()}
	if side.Passes {
		side.Title = title + ": the test passes"
	}
	steps := r.Record.Steps
	for i := from; i < min(from+partingSteps, len(steps)); i++ {
		side.Steps = append(side.Steps, newPartingStep(r.Record, &steps[i]))
	}
	return side
}

func newPartingStep(r *record.Record, step *record.Step) partingStep {
	out := partingStep{At: formatMicros(step.At)}
	if step.Verb == engine.VerbDeliver {
		verb := "sees"
		if step.Outcome == engine.OutcomeWatchBroken {
			verb = "misses"
		}
		out.Text = words(step.Process+":", verb, step.Detail, step.Kind, step.Object)
		return out
	}
	actor := words(step.Process, r.Lanes[step.Lane].Name)
	out.Text = words(actor+":", step.Verb, step.Kind, step.Object, parenthesized(step.Detail), "→", step.Outcome)
	if x := step.Exchange; x != nil && len(x.Code) > 0 {
		out.Code = path.Base(x.Code[0])
	}
	return out
}
