package oracle

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// This file finds the places in which the values of a spec land.

// A Place is a value in a child: a field, or one line of a field that holds text or a list.
type Place struct {
	Object engine.Ref
	Field  string
	// Text is the value or the line. IsLine reports the latter.
	Text   string
	IsLine bool
}

// PlacesOf returns the places of one field of an object.
func PlacesOf(object engine.Ref, field string, value any) (all []Place) {
	text, isText := value.(string)
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && object.Kind == "Secret" && strings.HasPrefix(field, "data.") {
		text = string(decoded)
	}
	items, isList := value.([]any)
	switch {
	case value == nil:
	case isList:
		for _, item := range items {
			all = append(all, Place{object, field, state.AsJSON(item), true})
		}
	case isText && strings.ContainsAny(text, "\n =:"):
		for line := range strings.Lines(text) {
			all = append(all, Place{object, field, strings.TrimSpace(line), true})
		}
	case isText:
		all = append(all, Place{object, field, text, false})
	default:
		all = append(all, Place{object, field, fmt.Sprint(value), false})
	}
	return all
}

// placesIn returns the places of all children, without their statuses.
func placesIn(s State) (all []Place) {
	for _, o := range s.Children() {
		leaves := o.Last().Fields().Leaves
		for _, field := range slices.Sorted(maps.Keys(leaves)) {
			if !state.IsStatus(field) && !(state.Diff{Difference: Difference{Object: o.Ref, Field: field, Found: leaves[field]}}).IsMasked() {
				all = append(all, PlacesOf(o.Ref, field, leaves[field])...)
			}
		}
	}
	return all
}

// holds reports whether a place has a value, alone or within other text. A number may have got a unit.
func (p Place) holds(value any) bool {
	if text, isText := value.(string); isText {
		return state.HasWord(p.Text, text, nil)
	}
	number := fmt.Sprint(value)
	return p.Text == number || p.IsLine && slices.Contains(strings.FieldsFunc(p.Text, func(r rune) bool { return !unicode.IsDigit(r) && r != '.' }), number)
}

// isAt reports whether another place is the same field of the same object, whatever its text is.
func (p Place) isAt(other Place) bool { return p.Object == other.Object && p.Field == other.Field }

// Suits reports whether a place is named after a field of a spec rather than after another: it has all words in which
// the field's path differs from the other's. The place containers[exporter].image suits spec.exporter.image rather than
// spec.image.
func (p Place) Suits(field, other string) bool {
	name := p.Object.Name + " " + p.Field
	if p.IsLine {
		name += " " + p.Text
	}
	has, shared := state.Words(name), state.Words(other)
	own := slices.DeleteFunc(state.Words(field), func(word string) bool { return slices.Contains(shared, word) })
	return len(own) > 0 && !slices.ContainsFunc(own, func(word string) bool { return !slices.Contains(has, word) })
}

// A leaf is a text or a number in a spec.
type leaf struct {
	field string
	value any
}

// leavesOf returns the texts and numbers at any depth of the value of a field, sorted by their paths.
func leavesOf(field string, value any) (all []leaf) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			all = append(all, leavesOf(field+"."+key, v[key])...)
		}
	case []any:
		for i, item := range v {
			all = append(all, leavesOf(fmt.Sprintf("%s[%d]", field, i), item)...)
		}
	case nil, bool:
	default:
		if !isZero(v) {
			all = append(all, leaf{field, v})
		}
	}
	return all
}

// recognisable returns the leaves of a spec whose values no other leaf has.
func recognisable(manifest map[string]any) []leaf {
	all, count := leavesOf("spec", manifest["spec"]), map[string]int{}
	for _, l := range all {
		count[fmt.Sprint(l.value)]++
	}
	return slices.DeleteFunc(all, func(l leaf) bool { return count[fmt.Sprint(l.value)] > 1 })
}

// landings returns the places that hold a leaf's value.
func (l leaf) landings(all []Place) (found []Place) {
	for _, p := range all {
		if p.holds(l.value) {
			found = append(found, p)
		}
	}
	return found
}

// A Parting is the first difference between two runs that differ only in the spec of one object.
type Parting struct {
	// Step is the step that differs, in the run that takes it earlier. It is nil if only the operator's timers differ.
	Step *engine.Step
	// Early reports that the step ends a wait, which lasts longer in the other run.
	Early bool
}

// PartingOf compares two runs that differ only in the spec of an object, or in the given blocks of its metadata. It
// returns nil if that has changed nothing at all. Runs are deterministic, so the comparison needs no mask. It sees the
// content of calls only if both runs have recorded it.
func PartingOf(a, b *engine.Trace, subject engine.Ref, varied ...string) *Parting {
	for i := range max(len(a.Steps), len(b.Steps)) {
		switch {
		case i >= len(b.Steps) || i < len(a.Steps) && a.Steps[i].At < b.Steps[i].At:
			return &Parting{&a.Steps[i], i == 0 || a.Steps[i].At > a.Steps[i-1].At}
		case i >= len(a.Steps) || b.Steps[i].At < a.Steps[i].At:
			return &Parting{&b.Steps[i], i == 0 || b.Steps[i].At > b.Steps[i-1].At}
		case !isSameStep(&a.Steps[i], &b.Steps[i], subject, varied):
			return &Parting{Step: &b.Steps[i]}
		}
	}
	if !maps.Equal(timersOf(a), timersOf(b)) {
		return &Parting{}
	}
	return nil
}

// timersOf returns the delays after which a run has requeued its keys. Such a timer may outlast the run.
func timersOf(t *engine.Trace) map[string]bool {
	all := map[string]bool{}
	for i := range t.Notes {
		if t.Notes[i].Op == lockstep.QueueAddAfter {
			all[t.Notes[i].Text] = true
		}
	}
	return all
}

func isSameStep(a, b *engine.Step, subject engine.Ref, varied []string) bool {
	if a.Point != b.Point || a.Outcome != b.Outcome {
		return false
	}
	// The path of a watch has a random timeout, which depends on the order in which the informers start.
	if x, y := a.Exchange, b.Exchange; x != nil && y != nil && len(a.Changes) == 0 && a.Point.Kind != subject.Kind && a.Point.Verb != "watch" &&
		(x.Path != y.Path || !slices.Equal(x.Args, y.Args) || !slices.Equal(x.Body, y.Body)) {
		return false
	}
	return slices.EqualFunc(a.Changes, b.Changes, func(x, y engine.Change) bool {
		switch {
		case x.Ref != y.Ref || x.After == nil || y.After == nil:
			return x.Ref == y.Ref && x.After == nil && y.After == nil
		case x.Ref != subject:
			return jsonobj.Equal(x.After.Content(), y.After.Content())
		}
		outside := func(c engine.Change) map[string]any {
			metadata := maps.Clone(jsonobj.Map(c.After.Content(), "metadata"))
			maps.DeleteFunc(metadata, func(block string, _ any) bool { return slices.Contains(varied, block) })
			return state.Flatten(map[string]any{"metadata": metadata, "status": c.After.Content()["status"]}).Leaves
		}
		return maps.EqualFunc(outside(x), outside(y), state.Equal)
	})
}
