package supply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Results returns what the controller of a custom input reports once it has done its work. A result is a text or a list
// in the status that the operator's code reads, such as an address or the name of a Secret.
func (s *Vicinity) Results(in action.Input) (r action.Results) {
	ready := s.readyStatus(in)
	if ready == nil {
		return r
	}
	unready := action.InputStatus{Name: "not ready", Fields: notReady(ready)}
	// Package values generates only specs, so the status takes the place of the spec.
	plain := jsonobj.WithKey(withoutStatus(in.Manifest), "spec", jsonobj.MergePatch(ready, jsonobj.Map(in.Manifest, "status")))
	plain["metadata"] = map[string]any{"name": "any", "namespace": jsonobj.String(in.Manifest, "metadata", "namespace")}
	filled := plain
	for _, f := range (&action.Subject{Fields: s.resultFields(plain)}).LeafFields() {
		if value, _ := f.Path.Get(filled); len(jsonobj.Texts(value)) == 0 && len(jsonobj.Texts(f.Values[0].Value)) > 0 {
			filled = fill(filled, f.Values[0])
		}
	}
	r.Ready = action.InputStatus{Name: "ready", Fields: jsonobj.Map(filled, "spec"), Regress: &unready}
	if r.AreNew = !jsonobj.Equal(filled, plain); r.AreNew {
		r.Ready.Name = "ready with results"
	}

	later := func(name string, changes []delta.FieldChange) {
		patch := jsonobj.Map(delta.MergePatch(filled, delta.Apply(filled, changes...)), "spec")
		r.Later = append(r.Later, action.InputStatus{Name: name, Fields: patch})
	}
	fields := s.resultFields(filled)
	var others []delta.FieldChange
	for _, f := range (&action.Subject{Fields: fields}).LeafFields() {
		// Another name would lead to no object, and a real controller reports no such name.
		namesObject := len(f.Values[0].Objects) > 0 || f.Source == delta.Guessed || f.Path[len(f.Path)-1].Key == "namespace"
		if f.Present && !namesObject && !f.Enumerated && !f.Immutable && len(jsonobj.Texts(f.Values[0].Value)) > 0 {
			others = append(others, f.Values[0])
		}
	}
	if len(others) > 0 {
		later("ready with other results", others)
	}
	for _, d := range s.Resized(action.Input{Manifest: filled}, fields) {
		later("ready with "+string(d.State), d.Changes)
	}
	return r
}

// fill sets a field of an object, and keeps the fields that the object has. A reference stays in the object's namespace.
func fill(object map[string]any, c delta.FieldChange) map[string]any {
	c.With = slices.DeleteFunc(slices.Clone(c.With), func(with delta.FieldChange) bool {
		value, _ := with.Path.Get(object)
		return len(jsonobj.Texts(value)) > 0
	})
	if c.Path[len(c.Path)-1].Key == "namespace" {
		c.Value = cmp.Or(jsonobj.String(object, "metadata", "namespace"), "default")
	}
	return delta.Apply(object, c)
}

// resultFields returns the fields that may hold results, for an object that has its status in the place of its spec.
func (s *Vicinity) resultFields(manifest map[string]any) []delta.FieldChanges {
	crd, object := s.crdOf(manifest), objectOf(manifest)
	name := object.GroupVersionKind().Version
	var versions []any
	for _, version := range jsonobj.Items(crd, "spec", "versions") {
		if status := jsonobj.Map(version, "schema", "openAPIV3Schema", "properties", "status"); status != nil && version["name"] == name {
			schema := map[string]any{"type": "object", "properties": map[string]any{"spec": status}}
			versions = append(versions, map[string]any{"name": name, "schema": map[string]any{"openAPIV3Schema": schema}})
		}
	}
	kind, err := values.NewKindSchema(delta.ApplyShared(crd, delta.FieldChange{Path: delta.PathOf("spec", "versions"), Value: versions}), name)
	if err != nil { // the schema does not describe the status
		return nil
	}
	fields, _ := kind.Fields(manifest, nil)
	return slices.DeleteFunc(fields, func(f delta.FieldChanges) bool {
		if f.Path[0].Key != "spec" || len(f.Path) < 2 || f.Path[1].Key == "conditions" || slices.Contains(state.PhaseFields, f.Path[1].Key) {
			return true
		}
		return slices.ContainsFunc(f.Path[1:], func(step delta.Segment) bool {
			return !step.Item && (state.NamesProblem(step.Key) || !s.fieldUses().Reads(strings.ToLower(step.Key)))
		})
	})
}

// namer returns the custom object that names another in its spec or its status, and whose status a controller other than
// the operator has written. It returns nil if there is none.
func (r *reading) namer(name string) *state.Object {
	for _, o := range r.ledger.Objects {
		if !o.Custom || name == "" || name == r.sample.GetName() || o.Content()["status"] == nil {
			continue
		}
		last := slices.IndexFunc(o.Revisions, func(r *state.ObjectVersion) bool { return jsonobj.Equal(r.Content["status"], o.Content()["status"]) })
		if o.Revisions[last].By != state.ByOperator && slices.Contains(jsonobj.Texts([]any{o.Content()["spec"], o.Content()["status"]}), name) {
			return o
		}
	}
	return nil
}
