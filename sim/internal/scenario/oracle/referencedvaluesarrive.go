package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

var referencedValuesArriveOracle = Oracle{
	Name:      "referenced-values-arrive",
	Holds:     "each child that takes the values of a referenced object takes all its lists",
	Fails:     "a value of a referenced object does not reach a child:",
	Premise:   "a custom resource that refers to another, in a timeline without edits or disturbances",
	Describe:  describeDroppedList,
	SuitsCron: true,
	Plan:      planReferencedValues,
	Traits:    Traits{Harm: Drift, Fix: UnknownFix},
	suspects:  (*judge).droppedLists,
}

// droppedList is the change of a child's list that lacks the items of a referenced object.
const droppedList state.Change = "dropped-list"

// droppedLists traces the values of the custom objects that a spec names into the children.
//
// An operator may rightly use any part of such an object for any child. But suppose that a child takes every other value
// of a block, and has a list with the name of one in that block. If the child's list has only the operator's own items, it
// has probably overwritten the user's.
func (j *judge) droppedLists() (all []state.Diff, _ run.Reason) {
	if len(j.history.edits)+len(j.history.disturbances) > 0 { // an operator may rightly read a referenced object only once
		return nil, ""
	}
	specs, places := j.specs(), sync.OnceValue(func() []ValuePlace { return placesIn(j.end) })
	for _, referenced := range specs {
		i := slices.IndexFunc(specs, func(m *manifest) bool { return m.refersTo(referenced) })
		if i < 0 {
			continue
		}
		j.hasPremise = true
		t := tracing{judge: j, source: referenced, places: places(), known: jsonobj.Format(specs[i].final)}
		all = append(all, t.dropsIn("spec", referenced.final["spec"])...)
	}
	return all, ""
}

// A tracing follows the values of one referenced object.
type tracing struct {
	*judge
	source *manifest
	places []ValuePlace
	// known is the text of the object that refers to the source. The places of its words prove nothing.
	known string
}

// landings returns the places that hold a text of a value. isTraceable is false if the value has no text of its own that
// is long enough to be recognised.
func (t *tracing) landings(value any) (all []ValuePlace, isTraceable bool) {
	for _, l := range leavesOf("", value) {
		if text, _ := l.value.(string); len(text) >= shortestQuote && !state.HasWord(t.known, text, nil) {
			all, isTraceable = append(all, l.landings(t.places)...), true
		}
	}
	return all, isTraceable
}

// dropsIn returns the lists at any depth of a field that some child drops.
func (t *tracing) dropsIn(field string, value any) (all []state.Diff) {
	if items, isList := value.([]any); isList && len(items) > 0 {
		return t.dropsIn(field+"[0]", items[0])
	}
	block, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(block)) {
		all = append(all, t.dropsIn(field+"."+name, block[name])...)
		if _, isList := block[name].([]any); !isList {
			continue
		}
		landed, isTraceable := t.landings(block[name])
		for _, child := range t.end.Children() {
			own := listNamed(child, name)
			if isTraceable && own != "" && !isIn(landed, child) && t.takesTheRest(child, block, name, own, len(landed) > 0) {
				all = append(all, breach(child, own, droppedList, nameOf(t.source.ref), field+"."+name))
			}
		}
	}
	return all
}

// takesTheRest reports whether a child has each other field of a block that any child has, and at least one. own is the
// path of the child's list. If no child has the block's list, the operator may not be meant to copy it. One of the other
// fields must then lie beside that path under its own name, which shows that the operator copies the block.
func (t *tracing) takesTheRest(child *state.Object, block map[string]any, list, own string, landsElsewhere bool) (takes bool) {
	for name, value := range block {
		landed, _ := t.landings(value)
		if name == list || len(landed) == 0 {
			continue
		}
		if !isIn(landed, child) {
			return false
		}
		takes = takes || landsElsewhere || slices.ContainsFunc(landed, func(p ValuePlace) bool {
			return p.Object == child.Ref && strings.HasPrefix(p.Field, strings.TrimSuffix(own, list)+name+"[")
		})
	}
	return takes
}

func isIn(places []ValuePlace, child *state.Object) bool {
	return slices.ContainsFunc(places, func(p ValuePlace) bool { return p.Object == child.Ref })
}

// listNamed returns the path of the first list with a name in a child's spec, or "".
func listNamed(child *state.Object, name string) string {
	for _, field := range slices.Sorted(maps.Keys(child.Last().Fields().Leaves)) {
		if above, _, found := strings.Cut(field, "."+name+"["); found && strings.HasPrefix(field, "spec.") {
			return above + "." + name
		}
	}
	return ""
}

func describeDroppedList(d state.Difference) Breach {
	return Breach{
		Mistake: fmt.Sprint(kindOf(d.Object), " ", d.Found),
		Kind:    kindOf(d.Object),
		Title:   fmt.Sprintf("%v of %v does not reach %s", d.Found, d.Expected, nameOf(d.Object)),
		Effect:  fmt.Sprintf("%s takes the other values of %v, but its %s has no item of %v", nameOf(d.Object), d.Expected, d.Field, d.Found),
		Remedy:  "add the operator's own items to those of the referenced object, instead of replacing them",
		Evident: true,
		Culprit: LastAssignment,
	}
}

// planReferencedValues gives each custom input of someone else a value in every field that the code reads, so that one run
// shows where each value lands.
func planReferencedValues(p *Pass) {
	filled := map[string]bool{}
	p.OnWorld(func(w *InputWorld) {
		for _, in := range w.Inputs {
			if in.IsChild || !state.IsCustom(in.Manifest) || filled[in.Kind()] || len(w.Steps) > 0 {
				continue
			}
			filled[in.Kind()] = true
			if changes := w.Generated(in); len(changes) > 0 {
				filling := action.PackChanges(changes, len(changes))[0]
				p.Queue(action.Inputs, w.With(action.SuppliedObject{Manifest: in.Manifest, Changes: filling, State: action.Changed}))
			}
		}
	})
}
