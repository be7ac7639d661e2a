package realtime

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const jsonType = "application/json"

// Get implements fakekit.API.
func (a *ServerAPI) Get(ref engine.Ref) (*apiserver.Object, error) {
	if a.Kinds.Internal(ref.Kind) {
		return a.Memory.Get(ref)
	}
	return a.request(http.MethodGet, a.Kinds.Path(ref, ""), "", nil)
}

// Create implements fakekit.API.
func (a *ServerAPI) Create(content map[string]any) (*apiserver.Object, error) {
	ref := a.Kinds.RefOf(content)
	ref.Name = ""
	return a.send(http.MethodPost, a.Kinds.Path(ref, ""), content)
}

// Update implements fakekit.API.
func (a *ServerAPI) Update(content map[string]any, subresource string) (*apiserver.Object, error) {
	ref := a.Kinds.RefOf(content)
	if a.Kinds.Internal(ref.Kind) {
		return a.Memory.Update(content, subresource)
	}
	return a.send(http.MethodPut, a.Kinds.Path(ref, subresource), content)
}

// Patch implements fakekit.API.
func (a *ServerAPI) Patch(ref engine.Ref, pt types.PatchType, data []byte, subresource string) (*apiserver.Object, error) {
	if a.Kinds.Internal(ref.Kind) {
		return a.Memory.Patch(ref, pt, data, subresource)
	}
	return a.request(http.MethodPatch, a.Kinds.Path(ref, subresource), string(pt), a.uids.inPatch(data))
}

// Delete implements fakekit.API.
func (a *ServerAPI) Delete(ref engine.Ref, opts metav1.DeleteOptions) error {
	if a.Kinds.Internal(ref.Kind) {
		return a.Memory.Delete(ref, opts)
	}
	opts.APIVersion, opts.Kind = "v1", "DeleteOptions"
	body, err := json.Marshal(opts)
	if err != nil {
		return err
	}
	_, err = a.exchange(http.MethodDelete, a.Kinds.Path(ref, ""), jsonType, body)
	return err
}

// Bind implements fakekit.API.
func (a *ServerAPI) Bind(pod engine.Ref, node string) error {
	return a.post(pod, "binding", map[string]any{
		"apiVersion": "v1", "kind": "Binding", "metadata": namesOf(pod),
		"target": map[string]any{"apiVersion": "v1", "kind": "Node", "name": node},
	})
}

// Evict implements simulator.API.
func (a *ServerAPI) Evict(pod engine.Ref, opts metav1.DeleteOptions) error {
	return a.post(pod, "eviction", map[string]any{
		"apiVersion": "policy/v1", "kind": "Eviction", "metadata": namesOf(pod), "deleteOptions": opts,
	})
}

func namesOf(ref engine.Ref) map[string]any {
	return map[string]any{"name": ref.Name, "namespace": ref.Namespace}
}

func (a *ServerAPI) post(ref engine.Ref, subresource string, body map[string]any) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	_, err = a.exchange(http.MethodPost, a.Kinds.Path(ref, subresource), jsonType, data)
	return err
}

func (a *ServerAPI) send(method, path string, content map[string]any) (*apiserver.Object, error) {
	data, err := json.Marshal(content)
	if err != nil {
		return nil, err
	}
	return a.request(method, path, jsonType, data)
}

// request sends a request whose response is an object.
func (a *ServerAPI) request(method, path, contentType string, body []byte) (*apiserver.Object, error) {
	content, err := a.exchange(method, path, contentType, body)
	if err != nil {
		return nil, err
	}
	return a.Memory.Adopt(content)
}

// exchange sends a request and decodes the response. It returns a failure Status as an error.
func (a *ServerAPI) exchange(method, path, contentType string, body []byte) (map[string]any, error) {
	resp, err := a.Plane.Do(a.ctx, method, path, map[string]string{"Content-Type": contentType, "Accept": jsonType}, body)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	defer a.awaitWrite(method)
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode >= http.StatusBadRequest {
		return nil, failureOf(method, path, answer)
	}
	content := map[string]any{}
	return content, utiljson.Unmarshal(answer, &content)
}

func failureOf(method, path string, answer []byte) error {
	var status metav1.Status
	if err := json.Unmarshal(answer, &status); err != nil {
		return fmt.Errorf("%s %s: want a Status, found %q", method, path, answer)
	}
	return &apierrors.StatusError{ErrStatus: status}
}
