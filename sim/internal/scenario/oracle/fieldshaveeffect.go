package oracle

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const fieldsHaveEffect = "fields-have-effect"

var fieldsHaveEffectOracle = Oracle{
	Name:      fieldsHaveEffect,
	Holds:     "each edit has an effect, and each value lands in its own place",
	Fails:     "a field does not have its effect:",
	Premise:   "a custom resource whose spec is edited, or has a list or several values that reach a child",
	Describe:  describeLostField,
	SuitsCron: true,
	Plan:      planFieldEffects,
	Traits:    Traits{Fix: UnknownFix, NeedsEvidence: true, ComparesLives: true},
	suspects:  (*judge).lostFields,
}

// The ways in which a field lacks its effect.
const (
	// ignoredField means that the field changes nothing, and displacedField that another field's value is in its place too.
	ignoredField   state.Change = "ignored"
	displacedField state.Change = "displaced"
	// swappedField means that two values are in each other's places.
	swappedField state.Change = "swapped"
	// oneItem means that only the first item of a list counts, or only the last.
	oneItem state.Change = "one-item"
)

func (j *judge) lostFields() (all []state.Diff, _ run.Reason) {
	if j.history.refused {
		return nil, RefusedEvent
	}
	places := placesIn(j.end)
	for _, m := range j.specs() {
		if m.fixed {
			continue
		}
		ignored, reason := j.ignoredFields(m, places)
		if reason != "" {
			return nil, reason
		}
		all = slices.Concat(all, ignored, j.swappedFields(m, places), j.shortenedLists(m, places))
	}
	return all, ""
}

// withManifest returns the history in which one object ends with another manifest.
func (h *userHistory) withManifest(m *manifest, final map[string]any) *userHistory {
	other, changed := *h, *m
	changed.final = final
	other.manifests, other.kept = maps.Clone(h.manifests), slices.Clone(h.kept)
	other.manifests[m.ref] = &changed
	for i := range other.kept {
		if other.kept[i].object == m {
			other.kept[i].object = &changed
		}
	}
	return &other
}

// ignoredFields returns the fields that the user has edited, if the edits together change nothing: neither in the run,
// nor in the whole life of an object that is created with the new values.
func (j *judge) ignoredFields(m *manifest, places []ValuePlace) (all []state.Diff, _ run.Reason) {
	if len(m.edits) == 0 {
		return nil, ""
	}
	o, before := j.end.Objects[m.ref], j.ledger.Before(m.edits[0])
	// The server drops a field that the CRD lacks, and fills in a default.
	fields := editedFields(before.Content(m.ref), o.Content())
	if len(fields) == 0 {
		return nil, ""
	}
	j.hasPremise = true
	// An operator that is still working, or that backs off, catches up at any edit. So a change of the state proves no
	// effect, and each life then includes the edit to the values of the other.
	withEdit := len(j.compare(&state.Comparison{Expected: before, Found: j.end, Later: true})) > 0
	lives := []JudgedRun{j.life(m, m.initial, m.final, withEdit), j.life(m, m.final, m.initial, withEdit)}
	for _, life := range lives {
		if life.Broken || slices.ContainsFunc(life.Events, func(e run.DoneEvent) bool { return e.Failed }) {
			return nil, InvalidInput
		}
	}
	if PartingOf(lives[0].Trace, lives[1].Trace, m.ref) != nil {
		return nil, ""
	}
	for _, f := range fields {
		d := breach(o, f.field, ignoredField, f.value, nil)
		if u := displacing(f, m.final, places); u != nil && j.follows(m, u.place, map[any]any{u.value: u.marker}, u.marker) {
			d.Change, d.Found = displacedField, u.field
		}
		all = append(all, d)
	}
	return all, ""
}

// life returns the run in which the user creates an object with one manifest, may edit it to another, and deletes it.
func (j *judge) life(m *manifest, first, other map[string]any, withEdit bool) JudgedRun {
	s := j.history.withManifest(m, first).folded(0)
	s.Until = max(s.Until+referenceTime, j.Trace.End)
	then := func(do event.Action) {
		s.Timeline = append(s.Timeline, scenario.Event{At: new(s.Until), Do: do})
		s.Until += lull
	}
	if withEdit {
		then(&event.Patch{Kind: m.ref.Kind, Name: m.ref.Key(), Merge: delta.MergePatch(first, other)})
	}
	then(&event.Delete{Kind: m.ref.Kind, Name: m.ref.Key()})
	return j.Recorded(s)
}

// editedFields returns the outermost fields in which the specs of two objects differ, with their new values.
func editedFields(from, to map[string]any) (all []leaf) {
	specs := delta.ValuePair{Path: delta.PathOf("spec"), Before: from["spec"], After: to["spec"]}
	for _, d := range specs.Split(delta.ValuePair.HasMaps) {
		all = append(all, leaf{d.Path.Dotted(), d.After})
	}
	return all
}

// A usurper is a field whose value is in the place of another field.
type usurper struct {
	leaf
	place ValuePlace
	// marker is the value of the other field. It suits the usurper too if the two are mixed up.
	marker any
}

// follows reports whether a place gets the given value in a fresh object in which some recognisable values are replaced.
// One value may be in a place by chance, as a 1 is in an image's tag. So a claim about where a value goes needs a second one.
func (j *judge) follows(m *manifest, place ValuePlace, replacements map[any]any, value any) bool {
	manifest := maps.Clone(m.final)
	manifest["spec"] = replaced(manifest["spec"], replacements)
	fresh := j.referenceOf(j.history.withManifest(m, manifest), false)
	return !fresh.broken && !place.Holds(value) && slices.ContainsFunc(leaf{value: value}.landings(placesIn(fresh.state)), place.IsAt)
}

// replaced returns a copy of a value in which each leaf that is a key of replacements has the value of that key.
func replaced(value any, replacements map[any]any) any {
	return jsonobj.MapLeaves(value, func(leaf any) any {
		if other, has := replacements[leaf]; has {
			return other
		}
		return leaf
	})
}

// displacing returns the field of a manifest whose value seems to be in the place of an ignored field, or nil.
func displacing(ignored leaf, manifest map[string]any, places []ValuePlace) *usurper {
	for _, own := range leavesOf(ignored.field, ignored.value) {
		landed := own.landings(places)
		if len(landed) > 0 && len(fmt.Sprint(own.value)) >= shortestQuote {
			return nil
		}
		for _, other := range recognisable(manifest) {
			if strings.HasPrefix(other.field, ignored.field) || reflect.TypeOf(own.value) != reflect.TypeOf(other.value) ||
				slices.ContainsFunc(landed, func(p ValuePlace) bool { return p.Suits(own.field, other.field) }) {
				continue
			}
			landings := other.landings(places)
			if i := slices.IndexFunc(landings, func(p ValuePlace) bool {
				return p.Suits(own.field, other.field) && p.Suits(own.field[strings.LastIndex(own.field, ".")+1:], "")
			}); i >= 0 {
				other.field = strings.TrimSuffix(other.field, strings.TrimPrefix(own.field, ignored.field))
				return &usurper{other, landings[i], own.value}
			}
		}
	}
	return nil
}

// swappedFields returns the fields whose value lands only in places that are named after another field, while that
// field's value lands only in places that are named after the first.
func (j *judge) swappedFields(m *manifest, places []ValuePlace) (all []state.Diff) {
	leaves := recognisable(m.final)
	landings := make([][]ValuePlace, len(leaves))
	for i, l := range leaves {
		landings[i] = l.landings(places)
	}
	landsLike := func(value, name, other int) bool {
		return slices.ContainsFunc(landings[value], func(p ValuePlace) bool { return p.Suits(leaves[name].field, leaves[other].field) })
	}
	for a := range leaves {
		for b := a + 1; b < len(leaves); b++ {
			if len(landings[a]) > 0 && len(landings[b]) > 0 {
				j.hasPremise = true
			}
			if !landsLike(a, b, a) || !landsLike(b, a, b) || landsLike(a, a, b) || landsLike(b, b, a) {
				continue
			}
			exchange := map[any]any{leaves[a].value: leaves[b].value, leaves[b].value: leaves[a].value}
			if slices.ContainsFunc(landings[a], func(p ValuePlace) bool { return j.follows(m, p, exchange, leaves[b].value) }) {
				all = append(all, breach(j.end.Objects[m.ref], leaves[a].field, swappedField, nil, leaves[b].field))
			}
		}
	}
	return all
}

// shortenedLists returns the lists of which only the first item lands anywhere, or only the last. The position must be
// the reason, so a fresh object with the reversed list must show the item from the other end.
func (j *judge) shortenedLists(m *manifest, places []ValuePlace) (all []state.Diff) {
	for _, list := range listsOf("spec", m.final["spec"], func(spec any) any { return spec }) {
		last := len(list.items) - 1
		landed := landedItems(list.field, m.final, places)
		if len(landed) > 0 {
			j.hasPremise = true
		}
		onlyOneEndLands := slices.Equal(landed, []int{0}) || slices.Equal(landed, []int{last})
		if !onlyOneEndLands {
			continue
		}
		reversed, manifest := slices.Clone(list.items), maps.Clone(m.final)
		slices.Reverse(reversed)
		manifest["spec"] = list.replace(reversed)
		fresh := j.referenceOf(j.history.withManifest(m, manifest), false)
		if !fresh.broken && slices.Equal(landedItems(list.field, manifest, placesIn(fresh.state)), landed) {
			all = append(all, breach(j.end.Objects[m.ref], list.field, oneItem, int64(len(list.items)), map[bool]string{true: "first", false: "last"}[landed[0] == 0]))
		}
	}
	return all
}

// A list is a field with several items. replace returns the whole spec with other items in that field.
type list struct {
	field   string
	items   []any
	replace func(any) any
}

// listsOf returns the lists of several items at any depth of the value of a field. replace returns the whole spec with
// another value in that field.
func listsOf(field string, value any, replace func(any) any) (all []list) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			all = append(all, listsOf(field+"."+key, v[key], func(inner any) any {
				copied := maps.Clone(v)
				copied[key] = inner
				return replace(copied)
			})...)
		}
	case []any:
		if len(v) > 1 {
			all = append(all, list{field, v, replace})
		}
		for i, item := range v {
			all = append(all, listsOf(fmt.Sprintf("%s[%d]", field, i), item, func(inner any) any {
				return replace(slices.Replace(slices.Clone(v), i, i+1, inner))
			})...)
		}
	}
	return all
}

// landedItems returns the indexes of the items of a list that have a recognisable value in some place.
func landedItems(field string, manifest map[string]any, places []ValuePlace) (indexes []int) {
	for _, l := range recognisable(manifest) {
		var i int
		rest, isItem := strings.CutPrefix(l.field, field)
		if _, err := fmt.Sscanf(rest, "[%d]", &i); isItem && err == nil && len(fmt.Sprint(l.value)) >= shortestQuote &&
			!slices.Contains(indexes, i) && len(l.landings(places)) > 0 {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func describeLostField(d state.Difference) Breach {
	kind := kindOf(d.Object)
	b := Breach{Mistake: "lacks its effect " + d.Field, Evident: true, Culprit: NoCulprit}
	if d.Change == ignoredField || d.Change == displacedField { // see PartingOf
		b.Unconfirmable = "a field without effect is shown by two runs that are the same in every step, which real runs never are"
	}
	switch d.Change {
	case displacedField:
		b.Title = fmt.Sprintf("the value of %v is used in place of %s of the %s", d.Found, d.Field, kind)
		b.Effect = fmt.Sprintf("%s changes nothing, and the place that is named after it has the value of %v", d.Field, d.Found)
		b.Remedy = "take the value from " + d.Field
	case swappedField:
		b.Title = fmt.Sprintf("the values of %s and %v of the %s are swapped", d.Field, d.Found, kind)
		b.Effect = fmt.Sprintf("the value of %s lands in the place that is named after %v, and the other way round", d.Field, d.Found)
		b.Remedy = "exchange the two where the children are built"
	case oneItem:
		b.Title = fmt.Sprintf("only the %v item of %s of the %s counts", d.Found, d.Field, kind)
		b.Effect = fmt.Sprintf("of %v items, only the %v reaches a child, in either order", d.Expected, d.Found)
		b.Remedy = "use every item, or limit the list with maxItems"
	default:
		b.Title = fmt.Sprintf("the field %s of the %s has no effect", d.Field, kind)
		b.Effect = fmt.Sprintf("the value %s changes no object, call or status: not at creation, in an edit or at deletion", jsonobj.Format(d.Expected))
		b.Evident = false // an answer might have led the operator to code that encodes the whole block
		b.Remedy = "use the field, or say in its description that it has no effect"
	}
	return b
}
