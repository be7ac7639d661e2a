package oracle

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

var inputStaysOracle = Oracle{
	Name:            "input-stays",
	Holds:           "each false, 0 and empty text of the user has stayed",
	Fails:           "a value that the user wrote is taken for a missing one:",
	Premise:         "a custom resource whose spec has an explicit false or 0, or an empty text that its schema gives a meaning",
	HasExcuses:      true,
	Describe:        describeLostInput,
	SuitsCron:       true,
	Plan:            planZeros,
	suspects:        (*judge).lostZeros,
	spoilsReference: (*judge).losesMoreInput,
}

// The ways in which a value is lost: in the user's own request, or in a later write of the operator.
const (
	lostAtAdmission state.Change = "lost-at-admission"
	overwritten     state.Change = "overwritten"
)

// lostZeros returns what the user's objects have lost at the end of the run.
func (j *judge) lostZeros() ([]state.Diff, run.Reason) {
	j.hasPremise = slices.ContainsFunc(j.history.live(), j.hasZero)
	meant, unclear := j.lostInput(j.end)
	if len(meant) == 0 && len(unclear) > 0 {
		return unclear, MayBeDefault
	}
	return meant, ""
}

// hasZero reports whether a manifest has a value that lostInput examines.
func (j *judge) hasZero(m *manifest) bool {
	o := j.end.Objects[m.ref]
	isExamined := func(z zero) bool { return z.value != "" || z.isMeant(j.schemaOf(m.final)) }
	return o != nil && o.IsSpec() && slices.ContainsFunc(zerosOf(nil, m.final["spec"]), isExamined)
}

// lostInput returns the explicit zero values of the user's manifests that have another value in a state. A Go field
// without a pointer cannot tell such a value from a missing one, and omitempty drops it from every update. unclear holds each 0
// that may only ask for the default. An empty text does so by Kubernetes' conventions, unless its description has a use for it.
func (j *judge) lostInput(s state.Snapshot) (meant, unclear []state.Diff) {
	for _, m := range j.history.live() {
		o := s.Objects[m.ref]
		if o == nil || !o.IsSpec() {
			continue
		}
		for _, z := range zerosOf(nil, m.final["spec"]) {
			found := z.in(o.Content())
			isMeant := z.isMeant(j.schemaOf(m.final))
			if found == nil || isZero(found) || z.value == "" && !isMeant {
				continue
			}
			switch change := lossOf(z, o); {
			case change == "":
			case isMeant:
				meant = append(meant, breach(o, z.field(), change, z.value, found))
			default:
				unclear = append(unclear, breach(o, z.field(), change, z.value, found))
			}
		}
	}
	return meant, unclear
}

// lossOf says in whose request an object has got another value in the place of a zero, or returns "".
func lossOf(z zero, o *state.Object) state.Change {
	found, last := z.in(o.Content()), len(o.Revisions)-1
	for last > 0 && jsonobj.Equal(z.in(o.Revisions[last-1].Content), found) {
		last--
	}
	// The object may have had that value as its default before the user wrote the zero.
	hadZero := last > 0 && isZero(z.in(o.Revisions[last-1].Content))
	switch {
	case o.Revisions[last].By == state.ByOperator && hadZero:
		return overwritten
	case slices.ContainsFunc(o.Revisions[last:], func(r *state.ObjectVersion) bool { return r.By == state.ByUser }):
		return lostAtAdmission
	case o.Revisions[last].By == state.ByOperator:
		return overwritten
	}
	return ""
}

// losesMoreInput reports whether a fresh object has lost a value of the user that the object at the end of the run still has.
func (j *judge) losesMoreInput(fresh, end state.Snapshot) bool {
	return len(slices.Concat(j.lostInput(fresh))) > len(slices.Concat(j.lostInput(end)))
}

// A zero is a false, 0 or "" in a spec. Its path has keys and indexes, and length has the length of each list on the way.
type zero struct {
	path   []any
	length []int
	value  any
}

func isZero(value any) bool {
	return value == false || value == int64(0) || value == 0.0 || value == ""
}

func zerosOf(above *zero, value any) (all []zero) {
	if above == nil {
		above = &zero{path: []any{"spec"}, length: []int{0}}
	}
	below := func(step any, length int) *zero {
		return &zero{path: append(slices.Clip(above.path), step), length: append(slices.Clip(above.length), length)}
	}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			all = append(all, zerosOf(below(key, 0), v[key])...)
		}
	case []any:
		for i, item := range v {
			all = append(all, zerosOf(below(i, len(v)), item)...)
		}
	default:
		if isZero(v) {
			all = append(all, zero{above.path, above.length, v})
		}
	}
	return all
}

// in returns the value that an object has in the zero's place. It returns nil if a list on the way has another
// length, because the index may then stand for another item.
func (z zero) in(content map[string]any) any {
	var value any = content
	for i, step := range z.path {
		fields, _ := value.(map[string]any)
		items, _ := value.([]any)
		if key, isKey := step.(string); isKey {
			value = fields[key]
		} else if value = nil; len(items) == z.length[i] {
			value = items[step.(int)]
		}
	}
	return value
}

func (z zero) deltaPath() (path delta.Path) {
	for _, step := range z.path {
		if index, isIndex := step.(int); isIndex {
			path = path.Index(index)
		} else {
			path = path.Key(step.(string))
		}
	}
	return path
}

func (z zero) field() (text string) {
	for _, step := range z.path {
		if _, isIndex := step.(int); isIndex {
			text += fmt.Sprintf("[%d]", step)
		} else {
			text += fmt.Sprint(".", step)
		}
	}
	return text[1:]
}

// isMeant reports whether a zero is certainly a value of its own. In most fields, such as a port or an image, a 0 or ""
// only stands for the default. It is meant as a number of replicas and as the schema's minimum. A sentence of the description
// that has the value itself settles the matter too, unless the sentence is about the default.
func (z zero) isMeant(schema map[string]any) bool {
	if z.value == false {
		return true
	}
	for _, step := range z.path {
		key, isKey := step.(string)
		switch {
		case !isKey:
			schema = jsonobj.Map(schema, "items")
		case jsonobj.Map(schema, "properties", key) != nil:
			schema = jsonobj.Map(schema, "properties", key)
		default:
			schema = jsonobj.Map(schema, "additionalProperties")
		}
	}
	isNamed := false
	for sentence := range strings.SplitSeq(strings.ToLower(jsonobj.String(schema, "description")), ".") {
		names := state.HasWord(sentence, "0", nil) || state.HasWord(sentence, "zero", nil)
		if z.value == "" {
			names = state.HasWord(sentence, `""`, nil) || strings.Contains(sentence, "empty string")
		}
		if names && strings.Contains(sentence, "default") {
			return false
		}
		isNamed = isNamed || names
	}
	return isNamed || z.value != "" && (jsonobj.Format(schema["minimum"]) == "0" || strings.HasSuffix(strings.ToLower(z.field()), "replicas"))
}

func describeLostInput(d state.Difference) Breach {
	wrote, has := jsonobj.Format(d.Expected), jsonobj.Format(d.Found)
	by, culprit := "a write of the operator", SpecWrite
	if d.Change == lostAtAdmission {
		by, culprit = "a webhook", Webhook
	}
	return Breach{
		Mistake: string(d.Change) + " " + wrote, // booleans and numbers get their defaults in different ways
		Kind:    d.Object.Kind,
		Affects: d.Field,
		Title:   fmt.Sprintf("%s turns %s: %s of %s into %s", by, d.Field, wrote, nameOf(d.Object), has),
		Effect:  fmt.Sprintf("the user wrote %s: %s, but %s has %s", d.Field, wrote, nameOf(d.Object), has),
		Remedy:  "make the Go field a pointer, and give it a default only if it is nil",
		Evident: true,
		Culprit: culprit,
	}
}

// An object is created with at most zerosPerCreation zero values, and a subject gets at most maxZeroCreations of each sort.
const zerosPerCreation, maxZeroCreations = 48, 2

// planZeros queues creations that set fields to false, 0 or "". An edit would not do: most operators write the whole
// object only once, when they add their finalizer. Fields with a default come first. Any other boolean may get one from
// a webhook.
func planZeros(p *Pass) {
	var defaulted, others []action.Transition
	for i := range p.Fields {
		f := &p.Fields[i]
		if f.Zero == nil || f.Path[0].Key != "spec" {
			continue
		}
		switch e := (action.Transition{From: []delta.FieldChange{*f.Zero}}); {
		case !slices.Contains([]any{false, int64(0), ""}, f.Zero.Value):
		case f.Default == true: // shrinking keeps the first, and a boolean shows the mistake best
			defaulted = slices.Insert(defaulted, 0, e)
		case reflect.TypeOf(f.Default) == reflect.TypeOf(f.Zero.Value) && f.Default != f.Zero.Value:
			defaulted = append(defaulted, e)
		case f.Zero.Value == false:
			others = append(others, e)
		}
	}
	priority := action.Contracts
	if p.Costly { // one short run covers all defaults, so it need not wait for the long first pass
		priority = action.Dependencies
	}
	queueZeros(p, priority, defaulted)
	queueZeros(p, action.Environment, others)
}

func queueZeros(p *Pass, priority action.Priority, edits []action.Transition) {
	groups := action.Pack(edits, zerosPerCreation)
	for _, group := range groups[:min(len(groups), maxZeroCreations)] {
		p.QueueCombined(priority, action.History{Initial: group.From})
	}
}
