package contrast

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An operation is what a write does to an object or to one of its fields.
type operation int

const (
	creates operation = iota
	deletes
	releases // removes a finalizer from a terminating object
	sets
	clears
)

// An effect is one thing that the write of a controller does.
type effect struct {
	operation   operation
	object      engine.Ref
	path, value string
	step        int
	// isBookkeeping marks an annotation with a generated or a long value, such as a UID or the last applied spec.
	isBookkeeping bool
	// key is equal for the same effect in two runs, and nth counts the effects of one run with that key, from 0.
	key effectKey
	nth int
}

// An effectKey lacks generated names, times and UIDs, because those differ between two correct runs.
type effectKey struct {
	operation           operation
	object, path, value string
}

// A history is a run with the effects of its controllers, in order.
type history struct {
	*run.Result
	effects []effect
	byKey   map[effectKey][]effect
}

func newHistory(r *run.Result) *history {
	h := &history{Result: r, byKey: map[effectKey][]effect{}}
	isTested := map[string]bool{}
	for _, c := range r.Scenario.Controllers {
		isTested[c.Name] = true
	}
	for i := range r.Trace.Steps {
		if s := &r.Trace.Steps[i]; isTested[s.Point.Process] {
			for _, c := range s.Changes {
				h.add(i, c)
			}
		}
	}
	return h
}

func (h *history) add(step int, c engine.Change) {
	if cause.IsHeartbeat(c) {
		return
	}
	object := state.WithoutSuffixesAndTimes(c.Ref.String())
	for _, e := range effectsOf(c) {
		e.object = c.Ref
		e.step = step
		e.key = effectKey{e.operation, object, e.path, state.Blur(e.value)}
		e.nth = len(h.byKey[e.key])
		h.byKey[e.key] = append(h.byKey[e.key], e)
		h.effects = append(h.effects, e)
	}
}

// counterpart returns the effect of this run that corresponds to one of another run, or nil.
func (h *history) counterpart(other effect) *effect {
	if same := h.byKey[other.key]; other.nth < len(same) {
		return &same[other.nth]
	}
	return nil
}

// isRepeated reports whether the run has already had one of its effects on the same object.
func (h *history) isRepeated(e effect) bool {
	return slices.ContainsFunc(h.byKey[e.key][:e.nth], func(earlier effect) bool { return earlier.object == e.object })
}

func (h *history) stepOf(e effect) *engine.Step { return &h.Trace.Steps[e.step] }

// effectsOf splits a write. The effects that say most about the write come first.
func effectsOf(c engine.Change) (all []effect) {
	before, after := state.FieldsByIndex(c.Before), state.FieldsByIndex(c.After)
	switch {
	case c.Before == nil:
		all = append(all, effect{operation: creates})
	case before == nil: // the object is terminating
		return releasedFinalizers(c)
	case after == nil:
		return []effect{{operation: deletes}}
	}
	for _, path := range slices.Sorted(maps.Keys(after)) {
		if old, had := before[path]; !had || old != after[path] {
			all = append(all, effect{operation: sets, path: path, value: after[path], isBookkeeping: isBookkeeping(path, after[path])})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(before)) {
		if _, stays := after[path]; !stays {
			all = append(all, effect{operation: clears, path: path, isBookkeeping: isBookkeeping(path, before[path])})
		}
	}
	slices.SortStableFunc(all, func(a, b effect) int { return cmp.Compare(a.rank(), b.rank()) })
	return all
}

func isBookkeeping(path, value string) bool {
	isOpaque := len(value) > maxValueLength || state.Blur(value) != value
	return strings.HasPrefix(path, "metadata.annotations") && isOpaque
}

// rank puts metadata last, because a label often only records another change.
func (e effect) rank() int {
	if strings.HasPrefix(e.path, "metadata.") {
		return 1
	}
	return 0
}

func releasedFinalizers(c engine.Change) (all []effect) {
	var left []string
	if c.After != nil {
		left = state.AwaitedFinalizers(c.After)
	}
	for _, name := range state.AwaitedFinalizers(c.Before) {
		if !slices.Contains(left, name) {
			all = append(all, effect{operation: releases, value: name})
		}
	}
	return all
}
