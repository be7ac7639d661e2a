package action

import (
	"encoding/base64"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// ChangeReference is a change of one key of a Secret or ConfigMap that the object refers to, such as a
// password rotation.
type ChangeReference struct {
	// Index is the position in Target.References.
	Index int
}

// maxReferences is how many referenced objects get histories.
const maxReferences = 3

var _ = register(func(s *Subject) (all []Proposal) {
	for i := range min(len(s.References), maxReferences) {
		all = append(all, Proposal{History: Sequence(ChangeReference{i}), Priority: Environment})
	}
	return all
})

func (c ChangeReference) perform(s *Script) {
	if c.Index >= len(s.target.References) {
		s.Unusable = true
		return
	}
	other := s.target.References[c.Index]
	change, ok := Rotation(other)
	if !ok {
		s.Unusable = true
		return
	}
	s.emit("changed", patchOf(other, delta.Apply(nil, change)))
	s.vary(other, Changed)
	s.say("change-"+jsonobj.KindOf(other), "the user changes the key %s of the %s", change.Path[1].Key, nameOf(other))
}

// Rotation returns the change of the first key of a Secret or ConfigMap. ok is false if the object has no data.
func Rotation(object map[string]any) (_ delta.FieldChange, ok bool) {
	data, value := jsonobj.Map(object, "data"), "changed"
	if len(data) == 0 {
		return delta.FieldChange{}, false
	}
	if jsonobj.KindOf(object) == "Secret" {
		value = base64.StdEncoding.EncodeToString([]byte(value))
	}
	return delta.FieldChange{Path: delta.PathOf("data", slices.Min(slices.Collect(maps.Keys(data)))), Value: value}, true
}
