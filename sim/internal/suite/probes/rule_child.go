package probes

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// unwatchedChild returns nil unless a late write creates the child that the probe has deleted. The child may have a generated name.
func unwatchedChild(h *history, late *lateWrite) *RuleViolation {
	isAfterTarget := h.hasBegun(wire.StepDelete, late.enqueue.Start) && !h.hasBegun(wire.StepDeleteRest, late.enqueue.Start)
	if !isAfterTarget || late.Type != engine.Added {
		return nil
	}
	child := late.objects.Newest(h.step(wire.StepDelete).Target)
	if child == nil || !child.IsChild() || !child.IsGone() || child.Kind != late.Ref.Kind {
		return nil
	}
	// A watch of Secrets needs the right to list them all, and caches their contents, so many operators leave it out on purpose.
	if child.Kind == "Secret" && !hasEverWoken(h, late, child.Kind) {
		return nil
	}
	lines := suite.LineAndCaller(late.Stack)
	if child.Ref != late.Ref && !slices.Equal(lines, suite.LineAndCaller(child.Creation.Stack)) {
		return nil
	}
	return &RuleViolation{
		Rule:    UnwatchedChild,
		Object:  late.Ref,
		Title:   "a deleted " + child.Kind + " does not come back",
		Effect:  fmt.Sprintf("%s is still missing after %v, and nothing has enqueued the key %s", named(child.Ref), waited(child.Last.At, late), late.key.key),
		Acts:    []ObservedAct{h.observeWrite("only when the probe enqueues the key, ", late.RecordedWrite, "")},
		Fix:     missingWatch(h, late, child.Kind, "a deletion"),
		Lines:   lines,
		Culprit: watchOf(late, child.Kind),
	}
}
