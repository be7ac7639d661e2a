package history

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
)

// This file answers questions about the fields of a subject.

// documentedAsIdle matches a description by which a field may have no effect.
var documentedAsIdle = regexp.MustCompile(`(?i)deprecated|obsolete|no effect|ignored|unused|reserved|future|informational|human.readable|todo|` +
	`(not|no longer) (yet |currently |being )?(used|implemented|supported)|\.(description|displayName|comment|note)s? `)

// IsIdleByDesign reports whether a field, or one around it, is documented as having no effect.
func (s *Subject) IsIdleByDesign(f *delta.Field) bool {
	return slices.ContainsFunc(s.Fields, func(other delta.Field) bool {
		return f.Path.HasPrefix(other.Path) && documentedAsIdle.MatchString(other.Path.String()+" "+other.Description)
	})
}

// Isolated returns the state in which an object has all that a change needs, but not the change's value.
func (s *Subject) Isolated(f *delta.Field, c delta.Change) []delta.Change {
	_, hasParent := f.Path.Parent().Get(s.Manifest)
	switch {
	case f.Present || !f.Required && hasParent && len(c.With) == 0:
		return c.With
	case !f.Required: // setting the field creates its parents, and removing it leaves them
		return []delta.Change{{Path: f.Path, Remove: true, With: append(slices.Clone(c.With), delta.Change{Path: c.Path, Value: c.Value}), Objects: c.Objects}}
	}
	others := slices.DeleteFunc(slices.Clone(f.Values), func(other delta.Change) bool { return reflect.DeepEqual(other.Value, c.Value) })
	return others[:min(len(others), 1)]
}

// LeafFields returns the fields that have no fields below them.
func (s *Subject) LeafFields() (all []*delta.Field) {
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
func (s *Subject) FieldAt(path string) (found *delta.Field) {
	for i := range s.Fields {
		rest, isAbove := strings.CutPrefix(path, s.Fields[i].Path.String())
		if isAbove && (rest == "" || rest[0] == '.' || rest[0] == '[') && (found == nil || len(s.Fields[i].Path) > len(found.Path)) {
			found = &s.Fields[i]
		}
	}
	return found
}
