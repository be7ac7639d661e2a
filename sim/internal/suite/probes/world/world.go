// Package world follows the objects of a run through its writes. It knows who has created each object, and who has added
// each finalizer. The plan of the probes, their steps and their rules all see objects through it.
package world

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An Inventory holds every object that some writes have created. The zero value is not usable: see New.
type Inventory struct {
	// all is in the order of creation.
	all    []*TrackedObject
	byUID  map[string]*TrackedObject
	newest map[engine.Ref]*TrackedObject
	// counts holds the last TrackedObject.Number of each kind.
	counts map[string]int
	// customKinds says for the kind of each CRD whether that CRD was created during a test.
	customKinds map[string]bool
	// writtenKinds holds the kinds of which a controller has written any object.
	writtenKinds map[string]bool
}

// A TrackedObject is one object, from its creation to its deletion.
type TrackedObject struct {
	engine.Ref
	UID string
	// Number counts the objects of the kind that were created during the tests, from 1. It is 0 for one of the suite's set-up.
	Number int
	// Creation is the first write, and Last the latest.
	Creation, Last suite.RecordedWrite
	// Deletion is the write that has begun the deletion, or nil.
	Deletion *suite.RecordedWrite
	// ControllerOwnsStatus reports that a controller has changed the status.
	ControllerOwnsStatus bool
	// finalizers holds the write that has first added each finalizer.
	finalizers map[string]suite.RecordedWrite
}

// New returns an inventory without objects.
func New() *Inventory {
	return &Inventory{
		byUID:        map[string]*TrackedObject{},
		newest:       map[engine.Ref]*TrackedObject{},
		counts:       map[string]int{},
		customKinds:  map[string]bool{},
		writtenKinds: map[string]bool{},
	}
}

// IsIncidental reports whether a kind changes without any effect on what controllers converge to.
func IsIncidental(kind string) bool { return kind == "Event" || kind == "Lease" }

// Apply enters a write. It ignores an object whose creation it has not seen.
func (inv *Inventory) Apply(w suite.RecordedWrite) {
	content := cmp.Or(w.After, w.Before).Content()
	if w.Type == engine.Added {
		inv.add(w, content)
	}
	o := inv.byUID[uidOf(content)]
	if o == nil {
		return
	}
	o.Last = w
	if w.Actor == wire.ActorController {
		inv.writtenKinds[o.Kind] = true
	}
	for _, name := range o.Finalizers() {
		if _, isKnown := o.finalizers[name]; !isKnown {
			o.finalizers[name] = w
		}
	}
	isBeingDeleted := o.IsGone() || jsonobj.String(content, "metadata", "deletionTimestamp") != ""
	if isBeingDeleted && o.Deletion == nil {
		o.Deletion = &w
	}
	if w.Type == engine.Modified && w.Actor == wire.ActorController && !jsonobj.Equal(w.Before.Content()["status"], content["status"]) {
		o.ControllerOwnsStatus = true
	}
}

func (inv *Inventory) add(w suite.RecordedWrite, content map[string]any) {
	o := &TrackedObject{Ref: w.Ref, UID: uidOf(content), Creation: w, finalizers: map[string]suite.RecordedWrite{}}
	if !w.InSetUp {
		inv.counts[o.Kind]++
		o.Number = inv.counts[o.Kind]
	}
	if o.Kind == "CustomResourceDefinition" {
		inv.customKinds[jsonobj.String(content, "spec", "names", "kind")] = !w.InSetUp
	}
	inv.all = append(inv.all, o)
	inv.byUID[o.UID] = o
	inv.newest[o.Ref] = o
}

// uidOf returns the UID in the content of an object.
func uidOf(content map[string]any) string { return jsonobj.String(content, "metadata", "uid") }

// Newest returns the latest object that has had a name, or nil. It may be gone.
func (inv *Inventory) Newest(ref engine.Ref) *TrackedObject { return inv.newest[ref] }

// All returns the objects in the order of their creation, also those that are gone. The caller must not change the slice.
func (inv *Inventory) All() []*TrackedObject { return inv.all }

// Where returns the objects that match, in the order of their creation.
func (inv *Inventory) Where(matches func(*TrackedObject) bool) (found []*TrackedObject) {
	for _, o := range inv.all {
		if matches(o) {
			found = append(found, o)
		}
	}
	return found
}

// Target returns the object that a probe means, or nil.
func (inv *Inventory) Target(t wire.ProbeTarget) *TrackedObject {
	ofKind := inv.Where(func(o *TrackedObject) bool { return o.Kind == t.Kind && o.MayBeDeleted() })
	if len(ofKind) == 0 {
		return nil
	}
	if i := slices.IndexFunc(ofKind, func(o *TrackedObject) bool { return o.Number == t.Number }); i >= 0 {
		return ofKind[i]
	}
	return ofKind[len(ofKind)-1]
}

// Owners returns the known owners of an object, also those that are gone.
func (inv *Inventory) Owners(o *TrackedObject) (owners []*TrackedObject) {
	for _, uid := range jsonobj.OwnerUIDs(o.Content()) {
		if owner := inv.byUID[uid]; owner != nil {
			owners = append(owners, owner)
		}
	}
	return owners
}

// IsDefinedByTest reports whether the CRD of a kind was created during a test. The name of such a kind may be random.
func (inv *Inventory) IsDefinedByTest(kind string) bool { return inv.customKinds[kind] }

// IsCustom reports whether a CRD defines a kind.
func (inv *Inventory) IsCustom(kind string) bool {
	_, isCustom := inv.customKinds[kind]
	return isCustom
}

// IsWrittenByController reports whether a controller has created, changed or deleted any object of a kind.
func (inv *Inventory) IsWrittenByController(kind string) bool { return inv.writtenKinds[kind] }

// Content returns the latest content, which is shared.
func (o *TrackedObject) Content() map[string]any {
	return cmp.Or(o.Last.After, o.Last.Before).Content()
}

// IsGone reports whether the API server has removed the object.
func (o *TrackedObject) IsGone() bool { return o.Last.Type == engine.Deleted }

// IsTerminating reports whether the object's deletion has begun and not ended.
func (o *TrackedObject) IsTerminating() bool { return o.Deletion != nil && !o.IsGone() }

// IsChild reports whether a controller has created the object.
func (o *TrackedObject) IsChild() bool { return o.Creation.Actor == wire.ActorController }

// IsOfTest reports whether a test has created the object, outside the suite's set-up.
func (o *TrackedObject) IsOfTest() bool { return o.Number > 0 && o.Creation.Actor == wire.ActorTest }

// MayBeDeleted reports whether a probe may delete the object. Envtest never removes a namespace, and no controller is
// expected to survive the loss of a CRD or of the suite's set-up.
func (o *TrackedObject) MayBeDeleted() bool {
	isContainer := o.Kind == "Namespace" || o.Kind == "CustomResourceDefinition"
	return o.Number > 0 && o.Deletion == nil && !isContainer
}

// Finalizers returns the finalizers in the latest content.
func (o *TrackedObject) Finalizers() (names []string) {
	for _, entry := range jsonobj.List(o.Content(), "metadata", "finalizers") {
		if name, isText := entry.(string); isText {
			names = append(names, name)
		}
	}
	return names
}

// Adding returns the write that has added a finalizer.
func (o *TrackedObject) Adding(finalizer string) suite.RecordedWrite { return o.finalizers[finalizer] }
