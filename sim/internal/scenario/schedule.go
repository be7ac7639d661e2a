package scenario

import (
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Fault is a fault injected at one decision point of the run.
type Fault struct {
	engine.Fault
	// Variants restricts the fault to these variants; empty means all. It is needed for a decision
	// point that only some variants reach.
	Variants []string
	// Optional lets the run pass if the fault has no effect.
	Optional bool
	Pos      Pos
}

func (d *document) schedule(to *[]Fault) syntax.Field {
	f := syntax.List(d.Reader, "schedule", "the faults to inject, each at one decision point", to, d.fault)
	f = f.Explained(
		`Every request, watch event and step of a fake is a named decision point. vmreplay show --points prints the names; "#2" means the second occurrence. Except in a call, * in the object matches any text, and "owned by KIND NAME" before the number requires a direct or indirect owner; the number then counts the occurrences for all matching objects together. A fault that never takes effect fails the run unless it is optional, and the report says why.`,
		`schedule:
  - point: "web-controller: deliver Pod default/web ADDED #1"
    delay: 1s
seed: 7`)
	return f.Then(func(*yaml.Node) {
		at := map[string]Pos{}
		for _, f := range *to {
			if first, twice := at[f.Point]; twice && f.Point != "" {
				d.Errorf(f.Pos, "the point %q already has a fault, on line %d", f.Point, first.Line)
			}
			at[f.Point] = f.Pos
		}
	})
}

func (d *document) fault(f *Fault) syntax.Mapping {
	m := fault.Entry(d.Reader, &f.Fault)
	m.At = &f.Pos
	m.Fields = append(m.Fields, d.OnlyFor("restricts the fault to these variants", &f.Variants),
		d.Bool("optional", "the run does not fail if the fault has no effect, as when only a patched controller makes the request", &f.Optional))
	return m
}
