// Package world follows the objects of a run through its writes. It knows who has created each object, and who has added
// each finalizer. The plan of the probes, their steps and their rules all see objects through it.
package world

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// A Ledger holds every object that some writes have created. The zero value is not usable: see New.
type Ledger struct {
	// all is in the order of creation.
	all    []*Object
	byUID  map[string]*Object
	newest map[engine.Ref]*Object
	// counts holds the last Object.Number of each kind.
	counts map[string]int
	// customKinds says for the kind of each CRD whether that CRD was created during a test.
	customKinds map[string]bool
	// writtenKinds holds the kinds of which a controller has written any object.
	writtenKinds map[string]bool
}

// An Object is one object, from its creation to its deletion.
type Object struct {
	engine.Ref
	UID string
	// Number is as in wire.ProbeTarget. It is 0 for an object of the suite's set-up.
	Number int
	// Creation is the first write, and Last the latest.
	Creation, Last suite.ObjectWrite
	// Deletion is the write that has begun the deletion, or nil.
	Deletion *suite.ObjectWrite
	// ControllerOwnsStatus reports that a controller has changed the status.
	ControllerOwnsStatus bool
	// finalizers holds the write that has first added each finalizer.
	finalizers map[string]suite.ObjectWrite
}

// New returns a ledger without objects.
func New() *Ledger {
	return &Ledger{
		byUID:        map[string]*Object{},
		newest:       map[engine.Ref]*Object{},
		counts:       map[string]int{},
		customKinds:  map[string]bool{},
		writtenKinds: map[string]bool{},
	}
}

// IsIncidental reports whether a kind changes without any effect on what controllers converge to.
func IsIncidental(kind string) bool { return kind == "Event" || kind == "Lease" }

// Apply enters a write. It ignores an object whose creation it has not seen.
func (l *Ledger) Apply(w suite.ObjectWrite) {
	content := cmp.Or(w.After, w.Before).Content()
	if w.Type == engine.Added {
		l.add(w, content)
	}
	o := l.byUID[uidOf(content)]
	if o == nil {
		return
	}
	o.Last = w
	if w.Actor == wire.ActorController {
		l.writtenKinds[o.Kind] = true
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

func (l *Ledger) add(w suite.ObjectWrite, content map[string]any) {
	o := &Object{Ref: w.Ref, UID: uidOf(content), Creation: w, finalizers: map[string]suite.ObjectWrite{}}
	if !w.InSetUp {
		l.counts[o.Kind]++
		o.Number = l.counts[o.Kind]
	}
	if o.Kind == "CustomResourceDefinition" {
		l.customKinds[jsonobj.String(content, "spec", "names", "kind")] = !w.InSetUp
	}
	l.all = append(l.all, o)
	l.byUID[o.UID] = o
	l.newest[o.Ref] = o
}

// uidOf returns the UID in the content of an object.
func uidOf(content map[string]any) string { return jsonobj.String(content, "metadata", "uid") }

// Newest returns the latest object that has had a name, or nil. It may be gone.
func (l *Ledger) Newest(ref engine.Ref) *Object { return l.newest[ref] }

// All returns the objects in the order of their creation, also those that are gone. The caller must not change the slice.
func (l *Ledger) All() []*Object { return l.all }

// Where returns the objects that match, in the order of their creation.
func (l *Ledger) Where(matches func(*Object) bool) (found []*Object) {
	for _, o := range l.all {
		if matches(o) {
			found = append(found, o)
		}
	}
	return found
}

// Target returns the object that a probe means, or nil.
func (l *Ledger) Target(t wire.ProbeTarget) *Object {
	ofKind := l.Where(func(o *Object) bool { return o.Kind == t.Kind && o.MayBeDeleted() })
	if len(ofKind) == 0 {
		return nil
	}
	if i := slices.IndexFunc(ofKind, func(o *Object) bool { return o.Number == t.Number }); i >= 0 {
		return ofKind[i]
	}
	return ofKind[len(ofKind)-1]
}

// Owners returns the known owners of an object, also those that are gone.
func (l *Ledger) Owners(o *Object) (owners []*Object) {
	for _, uid := range jsonobj.OwnerUIDs(o.Content()) {
		if owner := l.byUID[uid]; owner != nil {
			owners = append(owners, owner)
		}
	}
	return owners
}

// IsDefinedByTest reports whether the CRD of a kind was created during a test. The name of such a kind may be random.
func (l *Ledger) IsDefinedByTest(kind string) bool { return l.customKinds[kind] }

// IsCustom reports whether a CRD defines a kind.
func (l *Ledger) IsCustom(kind string) bool {
	_, isCustom := l.customKinds[kind]
	return isCustom
}

// IsWrittenByController reports whether a controller has created, changed or deleted any object of a kind.
func (l *Ledger) IsWrittenByController(kind string) bool { return l.writtenKinds[kind] }

// Content returns the latest content, which is shared.
func (o *Object) Content() map[string]any { return cmp.Or(o.Last.After, o.Last.Before).Content() }

// IsGone reports whether the API server has removed the object.
func (o *Object) IsGone() bool { return o.Last.Type == engine.Deleted }

// IsTerminating reports whether the object's deletion has begun and not ended.
func (o *Object) IsTerminating() bool { return o.Deletion != nil && !o.IsGone() }

// IsChild reports whether a controller has created the object.
func (o *Object) IsChild() bool { return o.Creation.Actor == wire.ActorController }

// IsOfTest reports whether a test has created the object, outside the suite's set-up.
func (o *Object) IsOfTest() bool { return o.Number > 0 && o.Creation.Actor == wire.ActorTest }

// MayBeDeleted reports whether a probe may delete the object. Envtest never removes a namespace, and no controller is
// expected to survive the loss of a CRD or of the suite's set-up.
func (o *Object) MayBeDeleted() bool {
	isContainer := o.Kind == "Namespace" || o.Kind == "CustomResourceDefinition"
	return o.Number > 0 && o.Deletion == nil && !isContainer
}

// Finalizers returns the finalizers in the latest content.
func (o *Object) Finalizers() (names []string) {
	for _, entry := range jsonobj.List(o.Content(), "metadata", "finalizers") {
		if name, isText := entry.(string); isText {
			names = append(names, name)
		}
	}
	return names
}

// Adding returns the write that has added a finalizer.
func (o *Object) Adding(finalizer string) suite.ObjectWrite { return o.finalizers[finalizer] }
