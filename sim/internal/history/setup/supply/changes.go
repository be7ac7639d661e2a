package supply

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxChangedFields is how many fields of one input are changed.
const maxChangedFields = 32

// Changes returns changes of the fields that the operator's code reads in an input of someone else. generated gives each
// field a new value. decisive has the values that probably decide a branch: the constants with which the code compares a
// field, a number's zero, and the opposite of a boolean.
func (s *Vicinity) Changes(in action.Input) (generated, decisive []delta.FieldChange) {
	if change, hasData := action.Rotation(in.Manifest); hasData {
		return []delta.FieldChange{change}, nil
	}
	leaves := (&action.Subject{Fields: s.fieldsOf(withoutStatus(in.Manifest))}).LeafFields()
	// An optional field brings the required fields of its block along, such as the name of a variable with its value.
	optional := slices.DeleteFunc(slices.Clone(leaves), func(f *delta.FieldChanges) bool { return f.Required })
	for _, f := range slices.Concat(optional, slices.DeleteFunc(leaves, func(f *delta.FieldChanges) bool { return !f.Required })) {
		if len(generated) == maxChangedFields || !s.isWorthChanging(in, f) {
			continue
		}
		first := f.Values[0]
		switch first.Value.(type) {
		case bool:
			decisive = append(decisive, first)
			continue
		case int64:
			if f.Zero != nil {
				decisive = append(decisive, *f.Zero)
			}
		case string:
			decisive = append(decisive, s.comparedValues(f)...)
		}
		generated = append(generated, first)
	}
	return generated, decisive
}

// isWorthChanging reports whether a field is mutable and the code reads it, or copies a block around it. The code uses
// the fields of Kubernetes' own kinds for its children too, so of those only the scalars of the spec itself count.
func (s *Vicinity) isWorthChanging(in action.Input, f *delta.FieldChanges) bool {
	if f.Immutable || f.Source == delta.Guessed || f.Path[0].Key == "metadata" {
		return false
	}
	isSelected := func(step delta.Segment) bool {
		return step.Key != "spec" && s.fieldUses().Selected[strings.ToLower(step.Key)]
	}
	if state.IsCustom(in.Manifest) {
		return slices.ContainsFunc(f.Path, isSelected)
	}
	switch f.Values[0].Value.(type) {
	case map[string]any, []any:
		return false
	}
	return len(f.Path) == 2 && isSelected(f.Path[1])
}

// comparedValues returns a change of a text field for each constant with which the code compares a field of that name.
func (s *Vicinity) comparedValues(f *delta.FieldChanges) (all []delta.FieldChange) {
	for _, c := range s.fieldUses().Compared[strings.ToLower(f.Path[len(f.Path)-1].Key)] {
		if c.Value != "" {
			all = append(all, delta.FieldChange{Path: f.Path, Value: c.Value, With: f.Values[0].With})
		}
	}
	return all
}

func withoutStatus(manifest map[string]any) map[string]any {
	manifest = maps.Clone(manifest)
	delete(manifest, "status")
	return manifest
}
