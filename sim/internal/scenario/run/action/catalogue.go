package action

import (
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// This file answers questions about the fields of a subject.

// idlePhrases are the parts of a description by which a field may have no effect, and idleNames the names of such fields.
var (
	idlePhrases = []string{
		"deprecated", "obsolete", "no effect", "ignored", "unused", "reserved", "future", "informational", "human readable", "human-readable", "todo",
		"not used", "no longer", "not yet", "not currently", "not being used", "not implemented", "not supported",
	}
	idleNames = []string{"description", "displayName", "comment", "comments", "note", "notes"}
)

// IsIdleByDesign reports whether a field, or one around it, seems to be documented as having no effect. Words cannot
// prove that, so the result may only make a finding doubtful.
func (s *Subject) IsIdleByDesign(f *delta.FieldChanges) bool {
	return slices.ContainsFunc(s.Fields, func(other delta.FieldChanges) bool {
		if !f.Path.HasPrefix(other.Path) {
			return false
		}
		text := strings.ToLower(other.Path.String() + " " + other.Description)
		return slices.Contains(idleNames, other.Path[len(other.Path)-1].Key) ||
			slices.ContainsFunc(idlePhrases, func(phrase string) bool { return strings.Contains(text, phrase) })
	})
}

// Isolated returns the state in which an object has all that a change needs, but not the change's value.
func (s *Subject) Isolated(f *delta.FieldChanges, c delta.FieldChange) []delta.FieldChange {
	_, hasParent := f.Path.Parent().Get(s.Manifest)
	switch {
	case f.Present || !f.Required && hasParent && len(c.With) == 0:
		return c.With
	case !f.Required: // setting the field creates its parents, and removing it leaves them
		return []delta.FieldChange{{Path: f.Path, Remove: true, With: append(slices.Clone(c.With), delta.FieldChange{Path: c.Path, Value: c.Value}), Objects: c.Objects}}
	}
	others := slices.DeleteFunc(slices.Clone(f.Values), func(other delta.FieldChange) bool { return reflect.DeepEqual(other.Value, c.Value) })
	return others[:min(len(others), 1)]
}

// LeafFields returns the fields that have no fields below them.
func (s *Subject) LeafFields() (all []*delta.FieldChanges) {
	parents := map[string]bool{}
	for i := range s.Fields {
		for p := s.Fields[i].Path.Parent(); len(p) > 0; p = p.Parent() {
			parents[p.String()] = true
		}
	}
	for i := range s.Fields {
		if !parents[s.Fields[i].Path.String()] {
			all = append(all, &s.Fields[i])
		}
	}
	return all
}

// FieldAt returns the innermost field that has the given path, or lies on it. It returns nil if there is none.
func (s *Subject) FieldAt(path string) (found *delta.FieldChanges) {
	for i := range s.Fields {
		rest, isAbove := strings.CutPrefix(path, s.Fields[i].Path.String())
		if isAbove && (rest == "" || rest[0] == '.' || rest[0] == '[') && (found == nil || len(s.Fields[i].Path) > len(found.Path)) {
			found = &s.Fields[i]
		}
	}
	return found
}

// WithOtherTexts returns a history in which the first two generated texts of each field have changed places, and the fields
// for which that makes a difference. A text from the repository, a choice of an enum and a number are meant as they are.
// So is the name of an object that the history provides, because the other name would lead to no object.
func (h History) WithOtherTexts(s *Subject) (_ History, fields []string) {
	other := h.mapChanges(func(c delta.FieldChange) []delta.FieldChange {
		f := s.FieldAt(c.Path.String())
		text, isText := c.Value.(string)
		isSupplied := slices.ContainsFunc(h.Supplies, func(s SuppliedObject) bool { return jsonobj.Field(s.Manifest, "metadata", "name") == text })
		if !isText || isSupplied || len(c.Objects) > 0 || f == nil || f.Enumerated || len(f.Values) < 2 || f.Source != delta.FromType && f.Source != delta.Guessed {
			return []delta.FieldChange{c}
		}
		for i, generated := range f.Values[:2] {
			if generated.Value == c.Value {
				fields = append(fields, f.Path.String())
				return []delta.FieldChange{f.Values[1-i]}
			}
		}
		return []delta.FieldChange{c}
	})
	other.Final = h.Final
	return other, fields
}
