package inject

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An object is what a probe knows about one object, from its creation to its removal.
type object struct {
	address
	// number counts the objects of the kind that were created during the tests, from 1. It is 0 for one of the suite's set-up.
	number  int
	creator string
	// first is the object as it was created, and last as it was read last.
	first, last          snapshot
	isGone               bool
	controllerOwnsStatus bool
}

// An address says where the objects of one name are.
type address struct {
	*client
	kind, namespace, name string
	// collection is the path to which such an object is posted.
	collection string
}

func (a address) path() string { return a.collection + "/" + a.name }

// isSame ignores the version in the path.
func (a address) isSame(b address) bool {
	return a.client == b.client && a.kind == b.kind && a.namespace == b.namespace && a.name == b.name
}

// A snapshot is one version of an object. The zero value stands for no object.
type snapshot struct {
	text     []byte
	Metadata struct {
		UID, ResourceVersion, DeletionTimestamp string
		Finalizers                              []string
		OwnerReferences                         []owner
	}
	Status json.RawMessage
}

type owner struct{ Kind, Name, UID string }

// snapshotOf returns a snapshot without a UID unless the text is an object in JSON.
func snapshotOf(text []byte) snapshot {
	s := snapshot{text: text}
	_ = json.Unmarshal(text, &s)
	return s
}

// revision is that of etcd, which orders all writes of a cluster.
func (s snapshot) revision() int64 {
	revision, _ := strconv.ParseInt(s.Metadata.ResourceVersion, 10, 64)
	return revision
}

// content returns a copy of the object without the fields that the server sets.
func (s snapshot) content() (content map[string]any) {
	decoder := json.NewDecoder(bytes.NewReader(s.text))
	decoder.UseNumber()
	_ = decoder.Decode(&content) // snapshotOf has decoded the same text
	metadata, _ := content["metadata"].(map[string]any)
	for _, name := range []string{"uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"} {
		delete(metadata, name)
	}
	return content
}

// timestamp matches the start of a time, as in package probes.
var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*`)

// meaning is equal for two versions that differ only in times. On real servers, such a difference is a matter of chance.
func (s snapshot) meaning() string {
	text, _ := json.Marshal(s.content()) // decoded values always encode
	return string(timestamp.ReplaceAll(text, nil))
}

func (o object) uid() string { return o.last.Metadata.UID }

func (o object) isTerminating() bool { return !o.isGone && o.last.Metadata.DeletionTimestamp != "" }

func (o object) exists() bool { return !o.isGone && !o.isTerminating() }

// mayBeDeleted reports whether a probe may delete the object. It must agree with world.TrackedObject.MayBeDeleted.
func (o object) mayBeDeleted() bool {
	return o.number > 0 && o.exists() && o.kind != "Namespace" && o.kind != "CustomResourceDefinition"
}

// belongsOnlyTo reports whether an object is the owner of o, and no namesake of that object is.
func (o object) belongsOnlyTo(predecessor object) bool {
	owners := o.last.Metadata.OwnerReferences
	isPredecessor := func(r owner) bool { return r.UID == predecessor.uid() }
	isNamesake := func(r owner) bool {
		return r.Kind == predecessor.kind && r.Name == predecessor.name && !isPredecessor(r)
	}
	return slices.ContainsFunc(owners, isPredecessor) && !slices.ContainsFunc(owners, isNamesake)
}

func (o object) describe() *wire.RealObject {
	return &wire.RealObject{Kind: o.kind, Name: o.name, Finalizers: o.last.Metadata.Finalizers}
}
