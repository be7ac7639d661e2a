package fakekit

import (
	"encoding/json"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Status is the subresource of most status writes.
const Status = "status"

// Create returns a write that creates an object. With generateName, the step's name in the trace
// shows the prefix.
func (s *Fake) Create(ref engine.Ref, content map[string]any) Write {
	return Write{Verb: "create", Ref: ref, Do: func() (*apiserver.Object, error) {
		return s.API.Create(content)
	}}
}

// Update returns a write that replaces an object. It fails with Conflict if the object changed
// after the revision that content is based on.
func (s *Fake) Update(ref engine.Ref, content map[string]any, subresource string) Write {
	return Write{Verb: "update", Ref: ref, Detail: subresource, Do: func() (*apiserver.Object, error) {
		return s.API.Update(content, subresource)
	}}
}

// PatchJSON returns a write that applies a JSON patch (RFC 6902).
func (s *Fake) PatchJSON(ref engine.Ref, ops []Op, subresource string) Write {
	return s.patch(ref, types.JSONPatchType, ops, subresource)
}

// PatchMerge returns a write that applies a JSON merge patch (RFC 7386).
func (s *Fake) PatchMerge(ref engine.Ref, patch map[string]any, subresource string) Write {
	return s.patch(ref, types.MergePatchType, patch, subresource)
}

func (s *Fake) patch(ref engine.Ref, pt types.PatchType, body any, subresource string) Write {
	return Write{Verb: "patch", Ref: ref, Detail: subresource, Do: func() (*apiserver.Object, error) {
		data, err := json.Marshal(body)
		if err != nil {
			return nil, fmt.Errorf("patch of %s: %w", ref, err)
		}
		return s.API.Patch(ref, pt, data, subresource)
	}}
}

// PatchLive returns a write that edits the object's state at the time of the write. Like a
// server-side merge, it never fails with Conflict. It fails with NotFound if the object is gone or
// was recreated with another UID. change returns false if there is nothing to write.
func (s *Fake) PatchLive(ref engine.Ref, uid, subresource string, change func(content map[string]any) bool) Write {
	return Write{Verb: "patch", Ref: ref, Detail: subresource, Do: func() (*apiserver.Object, error) {
		// On a server with other clients, the object may change between the read and the update.
		for {
			written, err := s.patchLive(ref, uid, subresource, change)
			if !apierrors.IsConflict(err) {
				return written, err
			}
		}
	}}
}

func (s *Fake) patchLive(ref engine.Ref, uid, subresource string, change func(content map[string]any) bool) (*apiserver.Object, error) {
	live, err := s.API.Get(ref)
	if err != nil {
		return nil, err
	}
	if String(live.Content(), "metadata", "uid") != uid {
		return nil, apierrors.NewNotFound(resourceOf(ref), ref.Name)
	}
	content := Edit(live.Content())
	if !change(content) {
		return live, nil
	}
	return s.API.Update(content, subresource)
}

// Delete returns a write that deletes an object. uid, if not empty, is a precondition.
func (s *Fake) Delete(ref engine.Ref, uid string, grace *int64) Write {
	return Write{Verb: "delete", Ref: ref, Ignore: apierrors.IsNotFound, Do: func() (*apiserver.Object, error) {
		opts := metav1.DeleteOptions{GracePeriodSeconds: grace}
		if uid != "" {
			u := types.UID(uid)
			opts.Preconditions = &metav1.Preconditions{UID: &u}
		}
		return nil, s.API.Delete(ref, opts)
	}}
}

// Bind returns a write that binds a pod to a node.
func (s *Fake) Bind(pod engine.Ref, node string) Write {
	return Write{Verb: "create", Ref: pod, Detail: "binding", Do: func() (*apiserver.Object, error) {
		return nil, s.API.Bind(pod, node)
	}}
}

// An Op is one operation of a JSON patch.
type Op struct {
	Op    string `json:"op"` // test, add, replace, remove
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// Replace returns the JSON patch operations that test for the old value "was" and replace it with
// "is". If the old value is nil, it returns a single add without a test.
func Replace(path string, was, is any) []Op {
	if was == nil {
		return []Op{{Op: "add", Path: path, Value: is}}
	}
	return []Op{{Op: "test", Path: path, Value: was}, {Op: "replace", Path: path, Value: is}}
}

func resourceOf(ref engine.Ref) schema.GroupResource {
	return schema.GroupResource{Resource: strings.ToLower(ref.Kind) + "s"}
}
