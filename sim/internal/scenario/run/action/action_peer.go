package action

import (
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// CreatePeer is the user's creation of another object of the same kind, on which EditPeer and DeletePeer then act. The
// first object must not notice any of these.
type CreatePeer struct {
	// Namesake gives the peer the name of the first object, in another namespace. Otherwise the peer has another name in
	// the same namespace, and its children avoid the names in Taken, which the first object's children have.
	Namesake bool
	Taken    []string
	// Changes are what the peer's spec differs in.
	Changes []delta.FieldChange
}

// EditPeer is the user's edit of the peer.
type EditPeer struct{ Changes []delta.FieldChange }

// DeletePeer is the user's deletion of the peer.
type DeletePeer struct{}

// peerNamespace holds the namesake.
const peerNamespace = "elsewhere"

// maxOrdinaryChanges bounds the result of OrdinaryChanges. Each further field makes it likelier that the operator
// declines the whole edit.
const maxOrdinaryChanges = 8

// OrdinaryChanges returns changes of the texts and numbers that the sample sets, which can be made together and need
// no other object. These are the fields that users edit most, such as the image, the replicas and the size of a volume.
func OrdinaryChanges(s *Subject) (all []delta.FieldChange) {
	for i := range s.Fields {
		f := &s.Fields[i]
		if !f.Present || f.Immutable || f.Source == delta.Guessed || len(all) == maxOrdinaryChanges {
			continue
		}
		c := f.Values[0]
		if !isOrdinary(c) || len(c.Objects)+len(c.With) > 0 {
			continue
		}
		more := append(slices.Clone(all), c)
		if s.Valid == nil || s.Valid(delta.Apply(s.Manifest, more...), s.Manifest) == nil {
			all = more
		}
	}
	return all
}

// isOrdinary reports whether a change sets a text, a number or the requests of a claim. A name does not count, because it
// identifies something, and webhooks often refuse to change it.
func isOrdinary(c delta.FieldChange) bool {
	switch v := c.Value.(type) {
	case string, int64:
		return !strings.HasSuffix(strings.ToLower(c.Path[len(c.Path)-1].Key), "name")
	case map[string]any:
		_, isClaim := delta.PathOf("requests", "storage").Get(v)
		return isClaim
	}
	return false
}

func (p CreatePeer) perform(s *Script) {
	if !s.exists() || s.peer != nil {
		s.Unusable = true
		return
	}
	manifest := delta.Apply(asNew(s.target.Manifest), p.Changes...)
	with := ""
	if len(p.Changes) > 0 {
		with = ", " + describeInitial(asNew(s.target.Manifest), manifest)
	}
	peer := unstructured.Unstructured{Object: manifest}
	if p.Namesake {
		s.addNamespace(peer.GetNamespace())
		moveNamespace(manifest, peer.GetNamespace())
		s.say("namesake", "the user creates another %s of the same name in another namespace%s", s.target.Kind(), with)
	} else {
		peer.SetName(peer.GetName() + secondSuffix)
		Second{Taken: p.Taken}.rename(manifest["spec"])
		s.say("peer", "the user creates a second %s%s", s.target.Kind(), with)
	}
	if !s.Unusable && s.target.Valid != nil {
		s.Unusable = s.target.Valid(manifest, nil) != nil
	}
	s.peer = manifest
	s.emit("peer", event{"apply": manifest})
}

// addNamespace adds the namespace of the namesake, with a copy of each dependency that is in the object's namespace.
func (s *Script) addNamespace(own string) {
	s.Objects = append(s.Objects, map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": peerNamespace}})
	for _, d := range s.target.Dependencies {
		if copied := asNew(d.Manifest); (&unstructured.Unstructured{Object: copied}).GetNamespace() == own {
			moveNamespace(copied, own)
			s.Objects = append(s.Objects, copied)
		}
	}
}

// moveNamespace replaces a namespace, in place, in all fields that name one.
func moveNamespace(value any, from string) {
	for object := range jsonobj.Objects(value) {
		for key, inner := range object {
			if inner == from && strings.HasSuffix(strings.ToLower(key), "namespace") {
				object[key] = peerNamespace
			}
		}
	}
}

func (e EditPeer) perform(s *Script) {
	next := delta.Apply(s.peer, e.Changes...)
	if s.peer == nil || reflect.DeepEqual(s.peer, next) {
		s.Unusable = true
		return
	}
	s.emit("peer-changed", patchOf(s.peer, delta.MergePatch(s.peer, next)))
	s.say("edit", "in that %s, the user %s", s.target.Kind(), describeEdit(changedFields(s.peer, next)))
	s.peer = next
}

func (DeletePeer) perform(s *Script) {
	if s.peer == nil {
		s.Unusable = true
		return
	}
	s.emit("peer-deleted", event{"delete": identify(s.peer)})
	s.say("delete", "the user deletes that %s", s.target.Kind())
	s.peer = nil
}
