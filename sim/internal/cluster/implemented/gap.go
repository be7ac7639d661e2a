package implemented

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An ObjectWrite is an initial object, or a change of an object during a run.
type ObjectWrite struct {
	Group, Kind string
	// Content holds the fields that are written: a whole object, a merge patch, or nil for a deletion.
	Content map[string]any
	// IsInitial is set for an object that exists when the run begins.
	IsInitial bool
	// Before and After are the stored object around the write. Both are nil unless an existing object has changed.
	Before, After map[string]any
}

// A FieldGap is a part of a write that a component does not implement.
type FieldGap struct {
	// Path is the field with the indexes of its lists, as in "spec.volumes[0].nfs". It is "" for the whole write.
	Path string
	// Field is Path without the indexes. For the whole write it is the kind.
	Field string
	// What completes the sentence "the component does not implement".
	What string
	// OnlyIf is a CEL expression, or "". The gap counts only in a run in which the expression is true at some time.
	OnlyIf string
}

// Gaps returns what the component does not implement of a write, in a fixed order.
func (s *SupportStatement) Gaps(w *ObjectWrite) []FieldGap {
	isRow := s.Group != "" && s.Group == w.Group
	hasSubtree := slices.ContainsFunc(s.Subtrees, func(p Subtree) bool { return p.Kind == w.Kind })
	switch {
	case isRow && !hasSubtree && !s.AllRows:
		return []FieldGap{{Field: w.Kind, What: "rows of the kind " + w.Kind + " from a scenario (it takes only " + s.kinds() + ")"}}
	case isRow && s.ReadsOnce && !w.IsInitial:
		return []FieldGap{{Field: w.Kind, What: "events that change the kind " + w.Kind + " (it takes only the rows under given)"}}
	}
	var found gaps
	for i := range s.Subtrees {
		if subtree := &s.Subtrees[i]; subtree.Kind == w.Kind {
			found.inSubtree(subtree, w)
		}
	}
	return found
}

// kinds lists the kinds of the subtrees.
func (s *SupportStatement) kinds() string {
	var all []string
	for _, p := range s.Subtrees {
		all = append(all, p.Kind)
	}
	return strings.Join(slices.Compact(all), ", ")
}

// A place is the position of a value in an object: see FieldGap.Path and FieldGap.Field.
type place struct{ path, field string }

func (p place) child(name string) place { return place{join(p.path, name), join(p.field, name)} }
func (p place) item(i int) place        { return place{fmt.Sprintf("%s[%d]", p.path, i), p.field} }

// gaps collects the gaps of one write.
type gaps []FieldGap

func (g *gaps) add(at place, what, onlyIf string) {
	*g = append(*g, FieldGap{Path: at.path, Field: at.field, What: what, OnlyIf: onlyIf})
}

// identity holds the fields that name an object.
var identity = []string{"apiVersion", "kind", "metadata"}

func (g *gaps) inSubtree(p *Subtree, w *ObjectWrite) {
	fields, path := p.Fields, strings.Split(p.At, ".")
	if p.At == "" {
		fields.Data, path = slices.Concat(fields.Data, identity), nil
	}
	visit(w.Content, place{}, path, func(m map[string]any, at place) { g.inMapping(m, at, &fields) })
	for _, name := range p.AtCreation {
		full := append(slices.Clone(path), name)
		before, after := jsonobj.Field(w.Before, full...), jsonobj.Field(w.After, full...)
		staysUnset := isUnset(before) && isUnset(after)
		if at := (place{p.At, p.At}).child(name); !staysUnset && !jsonobj.Equal(before, after) {
			g.add(at, "a change of "+at.path, "")
		}
	}
	if p.GapsOfChange != nil && w.Before != nil {
		*g = append(*g, p.GapsOfChange(w.Before, w.After)...)
	}
}

// visit calls f for each mapping at a path below a value.
func visit(value any, at place, path []string, f func(map[string]any, place)) {
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			visit(item, at.item(i), path, f)
		}
	case map[string]any:
		if len(path) == 0 {
			f(value, at)
		} else {
			visit(value[path[0]], at.child(path[0]), path[1:], f)
		}
	}
}

func (g *gaps) inMapping(m map[string]any, parent place, f *FieldSet) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		value := m[name]
		if isUnset(value) || slices.Contains(f.Honoured, name) || slices.Contains(f.Data, name) {
			continue
		}
		at := parent.child(name)
		if nested, inPart := f.Nested[name]; inPart {
			visit(value, at, nil, func(m map[string]any, at place) { g.inMapping(m, at, &nested) })
		} else if values, onlySome := f.Values[name]; !onlySome {
			g.add(at, at.path, f.DataUnless[name])
		} else if !slices.Contains(values, fmt.Sprint(value)) {
			g.add(at, "the value "+jsonobj.Format(value)+" of "+at.path, "")
		}
	}
}

// isUnset reports whether a value asks for nothing. An empty mapping is set, because it may select an alternative, as in "emptyDir: {}".
func isUnset(value any) bool {
	if list, isList := value.([]any); isList {
		return len(list) == 0
	}
	return value == nil || value == false || value == "" || value == int64(0)
}
