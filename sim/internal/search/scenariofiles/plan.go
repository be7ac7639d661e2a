package scenariofiles

import (
	"iter"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// A PlannedRun is one scenario under one variant, with the programs that run it.
type PlannedRun struct {
	Scenario *run.LoadedScenario
	Variant  string
	// Runner is nil for built-in controllers. Isolated is the same runner with a fresh process
	// for every run.
	Runner, Isolated run.Runner
	// Flags are the extra flags of the command that replays the case, quoted for a shell.
	Flags string
	// Definition finds the CRD file of a missing kind, and Declared derives a CRD from the kind's
	// Go type. Both are nil without a source tree.
	Definition func(schema.GroupResource) string
	Declared   func(schema.GroupResource) map[string]any
	// Product and Known are those of the source tree under test, if a pack knows that tree.
	Product string
	Known   operator.KnownBugs
	// Cast names the real programs that replace models, with --real.
	Cast string
	// OnlyCast reports that all real programs of the case are those of --real, so that Plan.Subject does not run it.
	OnlyCast bool
}

// Options returns the options for one run of the case.
func (c *PlannedRun) Options(seed uint64) simulator.Options {
	return simulator.Options{Seed: seed, Runner: c.Runner, Second: c.Isolated, Definition: c.Definition}
}

// A Plan is the list of cases that a command line selects. The caller must close it.
type Plan struct {
	Cases   []PlannedRun
	Subject *checkout.Subject // nil for built-in controllers
	Cast    checkout.Cast     // the source trees of --real
	// LeftOut are the selected scenarios without a case, for example because their controller lacks the variant.
	LeftOut []*run.LoadedScenario

	shared bool // Subject belongs to a SharedTree, or to Cast
}

// noteLeftOut sets LeftOut.
func (p *Plan) noteLeftOut(selected []*run.LoadedScenario) {
	p.LeftOut = nil
	planned := map[string]bool{}
	for _, c := range p.Cases {
		planned[c.Scenario.Pos.File] = true
	}
	for _, sc := range selected {
		if !planned[sc.Pos.File] {
			p.LeftOut = append(p.LeftOut, sc)
		}
	}
}

// SourceKey returns a string that changes whenever one of the plan's source trees does.
func (p *Plan) SourceKey() (key string) {
	if p.Subject != nil {
		key = p.Subject.Source()
	}
	for _, a := range p.Cast {
		key += a.Source()
	}
	return key
}

// ByScenario yields the cases of one scenario at a time.
func (p *Plan) ByScenario() iter.Seq[[]PlannedRun] {
	return func(yield func([]PlannedRun) bool) {
		for rest := p.Cases; len(rest) > 0; {
			n := 1
			for n < len(rest) && rest[n].Scenario == rest[0].Scenario {
				n++
			}
			if !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

// Close stops the child processes of the plan's source trees.
func (p *Plan) Close() {
	p.Cast.Close()
	if p.Subject != nil && !p.shared {
		p.Subject.Close()
	}
}
