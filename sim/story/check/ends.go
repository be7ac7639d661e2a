package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Ends demands that objects are there at the end of the run, and have what is written
// of them.
type Ends struct{ Objects []syntax.Object }

var _ = Words.Add(syntax.Word{
	Name:  "finalState",
	About: "At the end of the run these objects are there, and have the fields that are written here. What else they have does not count, nor does the order of conditions, and of what else has a name each; a condition that is to be False may be missing.",
	Example: `name: same-end
finalState:
  - apiVersion: v1
    kind: Pod
    metadata: {namespace: default, name: web}
    status: {phase: Running}`,
	New: func() syntax.Part { return new(Ends) },
})

// Fields are those of the language.
func (e *Ends) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Objects("finalState", "the objects, as far as they matter", &e.Objects).Formerly("ends")}
}

// Traits are what others have to know of it.
func (e *Ends) Traits() Traits { return Traits{End: true} }

func (e *Ends) watch(c *compiled) state { return atEnd{c, e.judge} }

func (e *Ends) judge(c *compiled, m *Monitor, t *engine.Trace) Result {
	var lines []string
	for _, want := range e.Objects {
		name := want.Kind + " " + want.Key()
		found := m.world.Object(want.Kind, want.Key())
		if found == nil {
			lines = append(lines, name+" is not there")
			continue
		}
		fields := maps.Clone(want.Content)
		meta := maps.Clone(fields["metadata"].(map[string]any))
		delete(meta, "name")
		delete(meta, "namespace")
		fields["metadata"] = meta
		lines = append(lines, lacks(name, fields, found)...)
	}
	if len(lines) > 0 {
		return c.fails(t.End, lines...)
	}
	return c.holds(t.End, fmt.Sprintf("%d objects are as they should be", len(e.Objects)))
}

// lacks says in which fields an object is not like another one.
func lacks(at string, want, found any) (lines []string) {
	switch w := want.(type) {
	case map[string]any:
		f, _ := found.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(w)) {
			lines = append(lines, lacks(at+"."+key, w[key], f[key])...)
		}
		return lines
	case []any:
		if conditions := Conditions(w); len(conditions) > 0 {
			return unmet(at, conditions, Conditions(found))
		}
		if f, ok := found.([]any); ok && len(f) == len(w) {
			f = Aligned(w, f)
			for i := range w {
				lines = append(lines, lacks(fmt.Sprintf("%s[%d]", at, i), w[i], f[i])...)
			}
			return lines
		}
	default:
		if want == found || number(want) != nil && number(want) == number(found) {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s: expected %v, found %v", at, want, cmp.Or(found, "nothing"))}
}

// Aligned is a list in the order of another one, if all that is in them has names, as variables of a
// container do: some controllers put them there as they come out of a map.
func Aligned(as, list []any) []any {
	nameOf := func(item any) string {
		fields, _ := item.(map[string]any)
		name, _ := fields["name"].(string)
		return name
	}
	aligned := make([]any, len(as))
	for i, item := range as {
		name := nameOf(item)
		at := slices.IndexFunc(list, func(other any) bool { return name != "" && nameOf(other) == name })
		if at < 0 || slices.IndexFunc(as, func(other any) bool { return nameOf(other) == name }) != i {
			return list
		}
		aligned[i] = list[at]
	}
	return aligned
}

// number is a value's, whichever type it was read as; nil of others.
func number(value any) any {
	switch v := value.(type) {
	case int64:
		return float64(v)
	case float64:
		return v
	}
	return nil
}
