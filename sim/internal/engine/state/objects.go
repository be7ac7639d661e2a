package state

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Objects holds the objects of a run at one step, by kind and key. It implements expr.World, so an expression can be
// evaluated on a recorded run.
type Objects map[string]map[string]engine.Revision

// Object returns the content of an object, or nil if the object does not exist.
func (o Objects) Object(kind, key string) map[string]any {
	if found := o[kind][key]; found != nil {
		return found.Content()
	}
	return nil
}

// Objects returns all objects of a kind, sorted by key.
func (o Objects) Objects(kind string) []map[string]any {
	var all []map[string]any
	for _, key := range slices.Sorted(maps.Keys(o[kind])) {
		all = append(all, o[kind][key].Content())
	}
	return all
}

// Count returns how many objects of a kind exist.
func (o Objects) Count(kind string) int { return len(o[kind]) }

// Apply makes the writes of one step, or those that create the initial objects.
func (o Objects) Apply(changes []engine.Change) {
	for _, c := range changes {
		if c.After == nil || c.Type == engine.Deleted {
			delete(o[c.Ref.Kind], c.Ref.Key())
			continue
		}
		if o[c.Ref.Kind] == nil {
			o[c.Ref.Kind] = map[string]engine.Revision{}
		}
		o[c.Ref.Kind][c.Ref.Key()] = c.After
	}
}
