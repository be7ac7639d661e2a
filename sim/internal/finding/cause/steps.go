package cause

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// stepOf returns the index of the step at the given decision point, or -1.
func stepOf(steps []engine.Step, point engine.Point) int {
	return slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point == point })
}

// created returns the object that a step creates, or nil.
func created(s *engine.Step) *engine.Ref {
	if i := slices.IndexFunc(s.Changes, func(c engine.Change) bool { return c.Before == nil }); i >= 0 {
		return &s.Changes[i].Ref
	}
	return nil
}

// changes reports whether a step creates, updates or deletes an object.
func changes(s *engine.Step, ref engine.Ref) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == ref })
}

// creates reports whether a step creates an object.
func creates(s *engine.Step, ref engine.Ref) bool {
	first := created(s)
	return first != nil && *first == ref
}

// changesField reports whether an update changes a field or one below it.
func changesField(c engine.Change, field string) bool {
	if c.Before == nil || c.After == nil || field == "" {
		return false
	}
	before, after := state.Flatten(c.Before.Content()).Leaves, state.Flatten(c.After.Content()).Leaves
	for _, leaves := range []map[string]any{before, after} {
		for path := range leaves {
			if rest, below := strings.CutPrefix(path, field); below && (rest == "" || rest[0] == '.' || rest[0] == '[') && !state.Equal(before[path], after[path]) {
				return true
			}
		}
	}
	return false
}

// IsDelivery reports whether a step delivered a watch event about an object.
func IsDelivery(s *engine.Step) bool {
	return s.Point.Verb == engine.VerbDeliver && s.Point.Detail != engine.Bookmark && s.Class() != engine.ClassWatchBroken
}

// IsHeartbeat reports whether a write is routine noise, such as an Event or a Lease renewal.
func IsHeartbeat(c engine.Change) bool {
	r := cmp.Or(c.After, c.Before)
	return r != nil && check.Heartbeat(c.Ref, r.Content())
}

// isHeartbeatStep reports whether a step concerns a Lease or an Event. Such steps say nothing about
// a failure.
func isHeartbeatStep(s *engine.Step) bool {
	return check.Heartbeat(engine.ParseKey(s.Point.Kind, s.Point.Object), nil)
}

// requestName describes the request of a step without the name of its object, as in "update Pod status".
func requestName(s *engine.Step) string {
	p := s.Point.Requested()
	return strings.Join(strings.Fields(p.Verb+" "+p.Kind+" "+p.Detail), " ")
}

// PointName returns the name of a decision point without its occurrence number, and with generated
// name suffixes replaced by a wildcard.
func PointName(p engine.Point) string { return state.WithoutSuffixesAndTimes(p.Name()) }

// sameName reports whether two decision points differ at most in their occurrence number.
func sameName(a, b engine.Point) bool {
	a.N = b.N
	return a == b
}

// eventuallySucceeds reports whether the request of the first step achieves its purpose, then or in
// a retry.
func eventuallySucceeds(steps []engine.Step) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool {
		return sameName(s.Point, steps[0].Point) && (!s.Failed() || s.Point.Verb == "create" && s.Status() == http.StatusConflict)
	})
}

func lastIndex[T any](list []T, is func(T) bool) int {
	for i, item := range slices.Backward(list) {
		if is(item) {
			return i
		}
	}
	return -1
}
