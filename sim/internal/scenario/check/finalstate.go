package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	clusterstate "github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Ends requires that the given objects exist at the end of the run and have the given fields. Its
// keyword is finalState.
type Ends struct {
	Objects []syntax.Object
	// MetadataLast reports owners, labels and finalizers only if nothing else differs, and ignores the order of
	// finalizers. A controller that stops halfway often lacks a finalizer too, and the first mismatch names the finding.
	MetadataLast bool
}

var _ = Words.Add(syntax.Word{
	Name: "finalState",
	About: "At the end of the run, these objects must exist and have the listed fields. Other fields are ignored, and so is the order of " +
		"conditions and of list items with distinct names. A condition that is expected to be False may be missing.",
	Example: `name: final-state
finalState:
  - apiVersion: v1
    kind: Pod
    metadata: {namespace: default, name: web}
    status: {phase: Running}
metadataLast: true # optional`,
	New: func() syntax.Part { return new(Ends) },
})

// Fields implements syntax.Part.
func (e *Ends) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Objects("finalState", "the expected objects, with only the fields to compare", &e.Objects),
		r.Bool("metadataLast", "report owners, labels and finalizers only if nothing else differs, and ignore the order of finalizers", &e.MetadataLast),
	}
}

// Traits implements Demand.
func (e *Ends) Traits() Traits { return Traits{End: true} }

func (e *Ends) watch(c *compiled) checkState { return atEnd{c, e.evaluate} }

func (e *Ends) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	var lines []string
	for _, d := range e.Mismatches(m.world.Object) {
		lines = append(lines, d.lines()...)
	}
	if len(lines) > 0 {
		e.learnSecrets()
		return c.fails(t.End, lines...)
	}
	return c.holds(t.End, fmt.Sprintf("%d objects match", len(e.Objects)))
}

// learnSecrets has the expected values of Secrets masked. The API server may never have seen them.
func (e *Ends) learnSecrets() {
	for _, o := range e.Objects {
		if o.Kind == secretdata.Kind {
			mask.LearnSecret(o.Content)
		}
	}
}

// A Mismatch is an expected object that does not exist, or a field that has another value.
type Mismatch struct {
	Object engine.Ref
	// Field is a path such as status.phase, or "" if the object does not exist.
	Field string
	// Found is nil if the object or the field is absent.
	Expected, Found any

	absentCondition bool
}

// withoutSecretData hides the values if they are the data of a Secret.
func (d Mismatch) withoutSecretData() Mismatch {
	shown := clusterstate.Difference{Object: d.Object, Field: d.Field, Expected: d.Expected, Found: d.Found}.WithoutSecretData()
	d.Expected = shown.Expected
	d.Found = shown.Found
	return d
}

func (d Mismatch) String() string {
	d = d.withoutSecretData()
	switch {
	case d.Field == "":
		return d.Object.String() + " does not exist"
	case d.absentCondition:
		return fmt.Sprintf("%s.%s: expected %v, found none", d.Object, d.Field, d.Expected)
	}
	return fmt.Sprintf("%s.%s: expected %v, found %v", d.Object, d.Field, d.Expected, cmp.Or(d.Found, "nothing"))
}

// lines is like String, but reduces long values to the parts that differ.
func (d Mismatch) lines() (all []string) {
	d = d.withoutSecretData()
	if !jsonobj.PartsHelp(d.Expected, d.Found) {
		return []string{d.String()}
	}
	add := func(field string, expected, found any) {
		for _, p := range jsonobj.DifferingParts(expected, found) {
			all = append(all, fmt.Sprintf("%s.%s%s: expected %s, found %s", d.Object, field, p.Path, p.Left, p.Right))
		}
	}
	want, isList := d.Expected.([]any)
	if !isList {
		add(d.Field, d.Expected, d.Found)
		return all
	}
	found, _ := d.Found.([]any)
	all = []string{fmt.Sprintf("%s.%s: expected a list of %d, found one of %d", d.Object, d.Field, len(want), len(found))}
	for _, p := range jsonobj.UnmatchedItems(want, found, func(w, f any) bool { return len(fieldDiffs("", w, f)) == 0 }) {
		item := fmt.Sprintf("%s[%d]", d.Field, p.Index)
		if p.Left == nil || p.Right == nil {
			add(item, p.Left, p.Right)
			continue
		}
		for _, inner := range fieldDiffs(item, p.Left, p.Right) {
			inner.Object = d.Object
			all = append(all, inner.lines()...)
		}
	}
	return all
}

// Mismatches compares the expected objects with those that lookup returns, which is nil for an
// object that does not exist.
func (e *Ends) Mismatches(lookup func(kind, key string) map[string]any) []Mismatch {
	all := e.allMismatches(lookup)
	others := slices.DeleteFunc(slices.Clone(all), func(d Mismatch) bool { return strings.HasPrefix(d.Field, "metadata.") })
	if e.MetadataLast && len(others) > 0 {
		return others
	}
	return all
}

func (e *Ends) allMismatches(lookup func(kind, key string) map[string]any) (all []Mismatch) {
	for _, want := range e.Objects {
		ref := engine.ParseKey(want.Kind, want.Key())
		found := lookup(want.Kind, want.Key())
		if found == nil {
			all = append(all, Mismatch{Object: ref, Expected: want.Content})
			continue
		}
		fields := maps.Clone(want.Content)
		meta := maps.Clone(fields["metadata"].(map[string]any))
		delete(meta, "name")
		delete(meta, "namespace")
		if foundMeta, _ := found["metadata"].(map[string]any); e.MetadataLast && clusterstate.SameItems(meta["finalizers"], foundMeta["finalizers"]) {
			delete(meta, "finalizers")
		}
		fields["metadata"] = meta
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			for _, d := range fieldDiffs(key, fields[key], found[key]) {
				d.Object = ref
				all = append(all, d)
			}
		}
	}
	return all
}

// fieldDiffs returns the fields of want that found lacks or has with another value.
func fieldDiffs(at string, want, found any) (all []Mismatch) {
	switch w := want.(type) {
	case map[string]any:
		f, _ := found.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(w)) {
			all = append(all, fieldDiffs(at+"."+key, w[key], f[key])...)
		}
		return all
	case []any:
		if conditions := Conditions(w); len(conditions) > 0 {
			return conditionDiffs(at, conditions, Conditions(found))
		}
		if f, ok := found.([]any); ok && len(f) == len(w) {
			f = Aligned(w, f)
			for i := range w {
				all = append(all, fieldDiffs(fmt.Sprintf("%s[%d]", at, i), w[i], f[i])...)
			}
			return all
		}
	default:
		if want == found || number(want) != nil && number(want) == number(found) {
			return nil
		}
	}
	return []Mismatch{{Field: at, Expected: want, Found: found}}
}

// Aligned reorders list so that its items are in the same order as those of the list as. It does so
// only if all items have distinct names, as the environment variables of a container do. Some
// controllers build such lists in map iteration order.
func Aligned(as, list []any) []any {
	return clusterstate.Aligned(as, list)
}

// number converts an int64 or float64 to float64. It returns nil for other types.
func number(value any) any {
	switch v := value.(type) {
	case int64:
		return float64(v)
	case float64:
		return v
	}
	return nil
}
