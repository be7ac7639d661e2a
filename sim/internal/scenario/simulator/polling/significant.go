package polling

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// isSignificant reports whether a step may change what a controller does in its next turn. byController is true for
// a step of a controller, including a watch event for it.
func (s *Skipper) isSignificant(step *engine.Step, byController bool) bool {
	switch p := step.Point; {
	case p.Process == engine.User || p.Verb == engine.VerbStart || p.Verb == engine.VerbStop:
		return true
	case p.Verb == engine.VerbDeliver: // a fault may deliver a change long after its write
		return byController && step.Revision != nil && p.Detail != engine.Bookmark && !s.idle[step.Version]
	}
	significant := false
	for _, c := range step.Changes {
		revision := cmp.Or(c.After, c.Before)
		if state.IsHeartbeat(c.Ref, revision.Content()) || movesOnlyTimes(c) {
			s.idle[revision.Version()] = true
		} else {
			significant = true
		}
	}
	return significant
}

// isPoll reports whether a step of a controller can be part of a polling loop. Leases are renewed by a loop of their own, and
// Events have a new name each time.
func isPoll(p engine.Point) bool {
	return p.Verb != engine.VerbDeliver && !state.IsHeartbeat(engine.Ref{Kind: p.Kind}, nil)
}

// movesOnlyTimes reports whether a write replaces timestamps in an object's status or metadata, and nothing else. Any change
// of the spec raises the generation. This runs for every write, so it does not encode the object as state.Fingerprint does.
func movesOnlyTimes(c engine.Change) bool {
	if c.Before == nil || c.After == nil {
		return false
	}
	return equalButForTimes(withoutWriteRecords(c.Before.Content()), withoutWriteRecords(c.After.Content()))
}

func withoutWriteRecords(content map[string]any) map[string]any {
	metadata, _ := content["metadata"].(map[string]any)
	content, metadata = maps.Clone(content), maps.Clone(metadata)
	delete(metadata, "resourceVersion")
	delete(metadata, "managedFields")
	content["metadata"] = metadata
	return content
}

func equalButForTimes(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && maps.EqualFunc(a, b, equalButForTimes)
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, equalButForTimes)
	case string:
		b, ok := b.(string)
		return ok && (a == b || isTimestamp(a) && isTimestamp(b))
	}
	return a == b
}

func isTimestamp(text string) bool {
	_, err := time.Parse(time.RFC3339, text)
	return err == nil
}
