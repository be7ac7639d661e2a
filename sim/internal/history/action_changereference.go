package history

import (
	"encoding/base64"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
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
	if jsonobj.KindOf(other) == "Secret" {
		value = base64.StdEncoding.EncodeToString([]byte(value))
	}
	s.emit("changed", patchOf(other, map[string]any{"data": map[string]any{key: value}}))
	s.say("change-"+jsonobj.KindOf(other), "the user changes the key %s of the %s %s", key, jsonobj.KindOf(other), jsonobj.KeyOf(other))
}

// reference returns a referenced object, or nil.
func (s *Script) reference(i int) map[string]any {
	if i >= len(s.target.References) {
		return nil
	}
	return s.target.References[i]
}
