package action

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Second is the user's creation of a second object of the same kind.
type Second struct {
	// Taken are the names of the first object's children. Where the spec chooses such a name, the
	// second object gets another.
	Taken []string
	// Deleted makes the user delete the second object again after convergence.
	Deleted bool
}

const secondSuffix = "-2"

var _ = register(func(s *Subject) []Proposal {
	taken := ChildNames(s)
	return []Proposal{
		{History: Sequence(Second{Taken: taken, Deleted: true}), Priority: Environment},
		{History: Sequence(Second{Taken: taken}, Delete{}), Priority: Environment},
		{History: Sequence(Second{Taken: taken}), Priority: Timings, Racy: true},
	}
})

// ChildNames returns the names of the children of s.
func ChildNames(s *Subject) (names []string) {
	for _, child := range s.Children {
		names = append(names, (&unstructured.Unstructured{Object: child}).GetName())
	}
	return names
}

func (a Second) perform(s *Script) {
	if slices.ContainsFunc(s.Events, func(e event) bool { return e["name"] == "second" }) {
		s.Unusable = true
		return
	}
	second := unstructured.Unstructured{Object: asNew(s.target.Manifest)}
	second.SetName(second.GetName() + secondSuffix)
	if spec, ok := second.Object["spec"]; ok {
		second.Object["spec"] = a.rename(spec)
	}
	s.emit("second", event{"apply": second.Object})
	s.say("second", "the user creates a second %s", s.target.Kind())
	if a.Deleted {
		s.delay = SettleTime
		s.emit("second-deleted", event{"delete": identify(second.Object)})
		s.say("deleted", "the user deletes the second %s", s.target.Kind())
	}
}

// rename appends a suffix, in place, to the strings in value that are listed in Taken.
func (a Second) rename(value any) any {
	switch v := value.(type) {
	case string:
		if slices.Contains(a.Taken, v) {
			return v + secondSuffix
		}
	case map[string]any:
		for key := range v {
			if key != "image" { // an object is often named after its image
				v[key] = a.rename(v[key])
			}
		}
	case []any:
		for i := range v {
			v[i] = a.rename(v[i])
		}
	}
	return value
}
