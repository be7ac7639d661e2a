package probes

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// panicsIn applies the rule Panic to the first panic while the target of the probe is the only object that it has removed.
// A strict mock panics at any reconcile that its test does not expect, so the rule ignores a panic in a file of tests, and
// one that an enqueue suffices for.
func panicsIn(h *history) []RuleViolation {
	deletion := h.begun(wire.StepDelete)
	if deletion == nil {
		return nil
	}
	all := slices.Clone(h.Panics)
	for _, test := range h.result.EndedBy {
		if f := test.Failure; f.IsCrash {
			all = append(all, suite.ProbePanic{At: max(test.End, deletion.Start), Value: f.Message, Stack: f.Stack})
		}
	}
	var known []wire.StackLine
	for _, p := range all {
		line := cmp.Or(p.Stack...)
		if p.At < deletion.Start {
			known = append(known, line)
		}
		mayFollowFromDeletion := isRemoved(h, deletion, p.At) && !h.hasBegun(wire.StepDeleteRest, p.At)
		if len(p.Stack) == 0 || line.InTestFile() || slices.Contains(known, line) || !mayFollowFromDeletion {
			continue
		}
		return []RuleViolation{violationOfPanic(deletion, p)}
	}
	return nil
}

func violationOfPanic(deletion *suite.ProbeStepRun, p suite.ProbePanic) RuleViolation {
	return RuleViolation{
		Rule:   Panic,
		At:     p.At,
		After:  deletion.After,
		Title:  "the controller panics after " + one(deletion.Target.Kind) + " is deleted",
		Effect: firstLine(p.Value),
		Acts:   []ObservedAct{{Text: "the controller panics", Stack: p.Stack}},
		Fix:    "add a branch for the object that is missing before this line uses it",
		Lines:  innermost(p.Stack),
	}
}

// isRemoved reports whether the target of a deletion is gone at some time. While a finalizer holds the target, a panic cannot
// follow from its absence. The clean-up may then need something that only another test sets up, such as registered metrics.
func isRemoved(h *history, deletion *suite.ProbeStepRun, at time.Duration) bool {
	return slices.ContainsFunc(h.writesBetween(deletion.Start, at+1), func(w suite.RecordedWrite) bool {
		return w.Ref == deletion.Target && w.Type == engine.Deleted
	})
}
