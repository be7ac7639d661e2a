package probes

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxOtherTargets bounds the runs that the replay of one probe takes.
const maxOtherTargets = 8

// OtherTargets returns the objects of the same kind that the probe of a run could have deleted instead, the nearest in
// the order of creation first.
func OtherTargets(r *suite.SuiteResult) (targets []wire.ProbeTarget) {
	h := newHistory(r)
	deletion := h.step(wire.StepDelete)
	if deletion == nil {
		return nil
	}
	objects := h.objectsBefore(deletion.Start)
	deleted := objects.Newest(deletion.Target)
	if deleted == nil {
		return nil
	}
	for _, o := range objects.All() {
		if o != deleted && o.Kind == deleted.Kind && o.MayBeDeleted() {
			targets = append(targets, wire.ProbeTarget{Kind: o.Kind, Number: o.Number})
		}
	}
	distance := func(t wire.ProbeTarget) int { return max(t.Number-deleted.Number, deleted.Number-t.Number) }
	slices.SortStableFunc(targets, func(a, b wire.ProbeTarget) int { return distance(a) - distance(b) })
	return targets[:min(len(targets), maxOtherTargets)]
}
