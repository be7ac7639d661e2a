package workload

import (
	"encoding/base64"
	"maps"
	"slices"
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
	other := s.reference(c.Index)
	data, _ := other["data"].(map[string]any)
	if len(data) == 0 {
		s.Unusable = true
		return
	}
	value, key := "changed", slices.Min(slices.Collect(maps.Keys(data)))
	if kindOf(other) == "Secret" {
		value = base64.StdEncoding.EncodeToString([]byte(value))
	}
	s.emit("changed", patchOf(other, map[string]any{"data": map[string]any{key: value}}))
	s.say("change-"+kindOf(other), "the user changes the key %s of the %s %s", key, kindOf(other), keyOf(other))
}

// reference returns a referenced object, or nil.
func (s *Script) reference(i int) map[string]any {
	if i >= len(s.target.References) {
		return nil
	}
	return s.target.References[i]
}
