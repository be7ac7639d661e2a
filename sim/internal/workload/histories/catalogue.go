package histories

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/workload/fieldmap"
)

// A catalogue answers questions about the fields of a subject, from their schema and from the operator's source code.
type catalogue struct{ subject *Subject }

// isReference reports whether a block has an optional name. Kubernetes' own types of references have one for historical
// reasons, and mean nothing without it.
func (k *catalogue) isReference(f *delta.Field) bool {
	return slices.ContainsFunc(k.subject.Fields, func(other delta.Field) bool { return !other.Required && slices.Equal(other.Path, f.Path.Key("name")) })
}

// isIdleByDesign reports whether a field, or one around it, is documented as having no effect.
func (k *catalogue) isIdleByDesign(f *delta.Field) bool {
	return slices.ContainsFunc(k.subject.Fields, func(other delta.Field) bool {
		return f.Path.HasPrefix(other.Path) && documentedAsIdle.MatchString(other.Path.String()+" "+other.Description)
	})
}

func (k *catalogue) useOf(f *delta.Field) coverage.FieldUse {
	if k.subject.UseOf != nil {
		return k.subject.UseOf(f.Path)
	}
	return coverage.FieldUse{}
}

// isolated returns the state in which an object has all that a change needs, but not the change's value.
func (k *catalogue) isolated(f *delta.Field, c delta.Change) []delta.Change {
	_, hasParent := f.Path.Parent().Get(k.subject.Manifest)
	switch {
	case f.Present || !f.Required && hasParent && len(c.With) == 0:
		return c.With
	case !f.Required: // setting the field creates its parents, and removing it leaves them
		return []delta.Change{{Path: f.Path, Remove: true, With: append(slices.Clone(c.With), delta.Change{Path: c.Path, Value: c.Value}), Objects: c.Objects}}
	}
	others := slices.DeleteFunc(slices.Clone(f.Values), func(other delta.Change) bool { return reflect.DeepEqual(other.Value, c.Value) })
	return others[:min(len(others), 1)]
}

// leafFields returns the fields that have no fields below them.
func (k *catalogue) leafFields() (all []*delta.Field) {
	s := k.subject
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

// fieldAt returns the innermost field that has the given path, or lies on it. It returns nil if there is none.
func (k *catalogue) fieldAt(path string) (found *delta.Field) {
	s := k.subject
	for i := range s.Fields {
		rest, isAbove := strings.CutPrefix(path, s.Fields[i].Path.String())
		if isAbove && (rest == "" || rest[0] == '.' || rest[0] == '[') && (found == nil || len(s.Fields[i].Path) > len(found.Path)) {
			found = &s.Fields[i]
		}
	}
	return found
}

// whyIdle explains a field that has changed nothing at all.
func (k *catalogue) whyIdle(f *delta.Field) (fieldmap.Effect, string) {
	switch use := k.useOf(f); {
	case k.isIdleByDesign(f):
		return fieldmap.None, "its description says so"
	case use.Unread:
		return fieldmap.None, "no code reads it"
	case use.DisabledBy != "":
		return fieldmap.None, fmt.Sprintf("the condition %s keeps %s from running", use.DisabledBy, use.Read)
	case use.Read.File != "":
		return fieldmap.Unknown, fmt.Sprintf("it changed nothing here, but %s reads it", use.Read)
	}
	return fieldmap.Unknown, "it changed nothing here"
}
