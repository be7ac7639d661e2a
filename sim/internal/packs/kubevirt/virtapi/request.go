// Package virtapi fakes the subresources of virt-api that start and stop a VM, and that plug its volumes
// (kubevirt.md#subresources). Programs call them over HTTP, and scenarios with the event virtAPI.
//
// A request reads and writes in one step, so it never conflicts with another write.
package virtapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// subresources lists those of each kind.
var subresources = map[string][]string{
	facts.KindVM:  {"start", "stop", "restart", "addvolume", "removevolume"},
	facts.KindVMI: {"addvolume", "removevolume"},
}

// A cluster is what virt-api reads and writes.
type cluster interface {
	Objects(kind string) []map[string]any
	Patch(ref engine.Ref, subresource string, merge map[string]any) error
}

// A request is one call of a subresource.
type request struct {
	cluster  cluster
	ref      engine.Ref // the VM or VMI
	isDryRun bool
}

// A handler is a subresource whose options have been decoded.
type handler func(*request) error

// decodeFunc is yaml.Unmarshal or yaml.UnmarshalStrict.
type decodeFunc func(body []byte, into any, _ ...yaml.JSONOpt) error

// parse returns the handler of a subresource for the options in a body, which may be empty.
func parse(subresource string, body []byte, decode decodeFunc) (handler, error) {
	switch subresource {
	case "start":
		return withOptions(body, decode, (*request).start)
	case "stop":
		return withOptions(body, decode, (*request).stop)
	case "restart":
		return withOptions(body, decode, (*request).restart)
	case "addvolume":
		return withOptions(body, decode, (*request).addVolume)
	}
	return withOptions(body, decode, (*request).removeVolume)
}

func withOptions[O any](body []byte, decode decodeFunc, handle func(*request, *O) error) (handler, error) {
	options := new(O)
	var common struct{ DryRun []string }
	if err := errors.Join(decode(body, options), yaml.Unmarshal(body, &common)); err != nil {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("Can not unmarshal Request body to struct, error: %v", err))
	}
	return func(r *request) error {
		r.isDryRun = slices.Contains(common.DryRun, metav1.DryRunAll)
		return handle(r, options)
	}, nil
}

// Resources returns the resources of the group subresources.kubevirt.io.
func Resources() []apiserver.ActionResource {
	resource := func(plural, kind string) apiserver.ActionResource {
		at := schema.GroupVersionResource{Group: kubevirtv1.SubresourceGroupName, Version: "v1", Resource: plural}
		return apiserver.ActionResource{GroupVersionResource: at, Kind: kind, Subresources: subresources[kind], Do: serve}
	}
	return []apiserver.ActionResource{resource("virtualmachines", facts.KindVM), resource("virtualmachineinstances", facts.KindVMI)}
}

func serve(s *apiserver.Server, ref engine.Ref, subresource string, body []byte) error {
	handle, err := parse(subresource, body, yaml.Unmarshal)
	if err != nil {
		return err
	}
	return handle(&request{cluster: server{s}, ref: ref})
}

// server adapts the API server to cluster.
type server struct{ api *apiserver.Server }

func (s server) Objects(kind string) (all []map[string]any) {
	for _, o := range s.api.List(kind, "") {
		all = append(all, o.Content())
	}
	return all
}

func (s server) Patch(ref engine.Ref, subresource string, merge map[string]any) error {
	data, err := json.Marshal(merge)
	if err == nil {
		_, err = s.api.Patch(ref, types.MergePatchType, data, subresource)
	}
	return err
}

// find returns the object of a kind that has the request's name, or nil.
func (r *request) find(kind string) map[string]any {
	for _, o := range r.cluster.Objects(kind) {
		if jsonobj.KeyOf(o) == r.ref.Key() {
			return o
		}
	}
	return nil
}

// target returns the VM or VMI that the request addresses.
func (r *request) target() (map[string]any, error) {
	if o := r.find(r.ref.Kind); o != nil {
		return o, nil
	}
	return nil, apierrors.NewNotFound(r.resource(), r.ref.Name)
}

// patch merges fields into the spec or the status of the VM or VMI with the request's name.
func (r *request) patch(kind, section string, fields map[string]any) error {
	if r.isDryRun {
		return nil
	}
	subresource := ""
	if section == "status" {
		subresource = section
	}
	return r.cluster.Patch(engine.ParseKey(kind, r.ref.Key()), subresource, map[string]any{section: fields})
}

func (r *request) resource() schema.GroupResource {
	return kubevirtv1.Resource(strings.ToLower(r.ref.Kind))
}

// conflict returns the error for a VM or VMI in the wrong state. The texts are virt-api's, because programs match them.
func (r *request) conflict(format string, args ...any) error {
	return apierrors.NewConflict(r.resource(), r.ref.Name, fmt.Errorf(format, args...))
}
