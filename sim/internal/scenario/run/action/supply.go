package action

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A SuppliedObject is an object that another client creates shortly before the target. It replaces any object of the same name
// that would accompany the target.
//
// A supply is created through the API server, and gets its status in a second request. A webhook can thus reject the
// object, so no run has a state that no real client could write.
type SuppliedObject struct {
	Manifest map[string]any
	// Changes are made to Manifest before the object is created. Shrinking leaves out those that do not matter.
	Changes []delta.FieldChange
	// Objects are what the object refers to. The custom ones are supplied too, and the others exist from the start.
	Objects []map[string]any
	// Note says what matters about the object, such as "with the labels tier=batch". It may be "".
	Note string
	// State is Supplied unless it is set.
	State InputState
}

// An Offer is a read that has found nothing, or an object whose content the operator does not accept.
type Offer struct {
	// Key identifies the need in different runs.
	Key string
	// Candidates returns the objects that may satisfy the need, the likeliest first.
	Candidates func() []SuppliedObject
	// IsList reports that the read would return several objects.
	IsList bool
	// MayBeOwn reports that nothing of the user has given the operator the name or the selector. The operator may then
	// be looking for an optional child.
	MayBeOwn bool
}

// supplyLead is how long before the target a supply is created.
const supplyLead = 5 * time.Second

// With returns h with further supplies. Each takes the place of an earlier supply of the same object, and keeps what that
// supply refers to.
func (h History) With(supplies ...SuppliedObject) History {
	h.Supplies = slices.Clone(h.Supplies)
	for _, supply := range supplies {
		i := slices.IndexFunc(h.Supplies, func(old SuppliedObject) bool { return jsonobj.SameObject(supply.Manifest, old.Manifest) })
		if i < 0 {
			h.Supplies = append(h.Supplies, supply)
			continue
		}
		supply.Objects = slices.Concat(h.Supplies[i].Objects, supply.Objects)
		h.Supplies[i] = supply
	}
	return h
}

// Second returns a supply of the same object under another name.
func (supply SuppliedObject) Second() SuppliedObject {
	name := jsonobj.String(supply.Manifest, "metadata", "name") + secondSuffix
	supply.Manifest = delta.Apply(supply.Manifest, delta.FieldChange{Path: delta.PathOf("metadata", "name"), Value: name})
	return supply
}

// OtherOwner is the name of the ClusterRole that owns the object of Occupy. The owner is cluster-scoped, so that it can
// own an object of any scope.
const OtherOwner = "another-owner"

// Occupy returns the supply of an object that has the name and the content of a child, but belongs to someone else.
func Occupy(child map[string]any) SuppliedObject {
	const apiVersion, kind = "rbac.authorization.k8s.io/v1", "ClusterRole"
	manifest := asNew(child)
	delete(manifest, "status")
	metadata := map[string]any{"ownerReferences": []any{
		map[string]any{"apiVersion": apiVersion, "kind": kind, "name": OtherOwner, "uid": OtherOwner, "controller": true},
	}}
	for _, field := range []string{"name", "namespace"} {
		if value := jsonobj.String(child, "metadata", field); value != "" {
			metadata[field] = value
		}
	}
	manifest["metadata"] = metadata
	owner := map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": OtherOwner, "uid": OtherOwner}}
	return SuppliedObject{Manifest: manifest, Objects: []map[string]any{owner}, Note: "under another owner", State: Occupied}
}

// supply adds the events that create a supply before the target, and before it the custom objects that it refers to.
func (s *Script) supply(supply SuppliedObject) {
	manifest := delta.Apply(supply.Manifest, supply.Changes...)
	s.Unusable = s.Unusable || s.target.Created < supplyLead
	s.leaveOut(manifest)
	s.supplied, s.inputs[nameOf(manifest)] = append(s.supplied, manifest), manifest
	for _, related := range supply.Objects {
		if state.IsCustom(related) && !s.Withholds(related) {
			s.supply(SuppliedObject{Manifest: related})
		}
	}
	s.need(append(slices.Clone(supply.Changes), delta.FieldChange{Objects: supply.Objects}))
	for i, e := range creationOf(manifest) {
		if i == 0 {
			e["at"] = syntax.ShortDuration(s.target.Created - supplyLead)
		} else {
			e["once"] = s.Events[len(s.Events)-1]["name"]
		}
		e["name"] = s.unique("supplied")
		s.Events = append(s.Events, e)
	}

	details := []string{"the " + nameOf(manifest) + " exists"}
	if supply.Note != "" {
		details = append(details, supply.Note)
	}
	if s.vary(manifest, cmp.Or(supply.State, Supplied)); len(supply.Changes) > 0 {
		details = append(details, describeInitial(supply.Manifest, manifest))
	}
	s.say("given-"+jsonobj.KindOf(manifest), "%s", strings.Join(details, ", "))
}

// creationOf returns the event that creates an object and, if the object has a status, the event that writes the status.
// Only a Node is created with its status.
func creationOf(manifest map[string]any) []event {
	created, status := asNew(manifest), manifest["status"]
	if status == nil || jsonobj.KindOf(manifest) == "Node" {
		return []event{{"apply": created}}
	}
	delete(created, "status")
	return []event{{"apply": created}, statusPatchOf(manifest, status)}
}

// leaveOut keeps an object that would accompany the target from being created at the start.
func (s *Script) leaveOut(manifest map[string]any) {
	s.withheld = append(s.withheld, manifest)
	s.Objects = slices.DeleteFunc(s.Objects, s.Withholds)
}

// Withholds reports whether an object that accompanies the target is left out at the start of the script.
func (s *Script) Withholds(manifest map[string]any) bool {
	return slices.ContainsFunc(s.withheld, func(other map[string]any) bool { return jsonobj.SameObject(other, manifest) })
}
