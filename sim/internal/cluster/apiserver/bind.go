package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/util/feature"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Bind assigns a pod to a node, as pods/binding does: it sets spec.nodeName and the PodScheduled
// condition. It returns a conflict if the pod is already assigned or is being deleted. It does not
// check that the node exists.
func (s *Server) Bind(pod engine.Ref, node string) error {
	return s.bind(pod, binding{node: node})
}

type binding struct {
	node        string
	uid         string // if set, the UID that the pod must have
	annotations map[string]any
	dryRun      bool
}

var bindingResource = schema.GroupResource{Resource: "pods/binding"}

func (s *Server) bind(ref engine.Ref, b binding) error {
	pod, err := s.Get(ref)
	if err != nil {
		return err
	}
	if err := checkBinding(pod, b); err != nil || b.dryRun {
		return err
	}
	meta := maps.Clone(pod.Meta())
	if len(b.annotations) > 0 {
		meta["annotations"] = jsonobj.MergePatch(jsonmap.Child(meta, "annotations"), b.annotations)
	}
	s.addTopologyLabels(meta, b.node)
	next := jsonmap.With(pod.Content(), "metadata", meta)
	next["spec"] = jsonmap.With(jsonmap.Child(pod.Content(), "spec"), "nodeName", b.node)
	next["status"] = s.withCondition(jsonmap.Child(pod.Content(), "status"), map[string]any{"type": "PodScheduled", "status": "True"})
	s.write(pod.Resource(), pod, next)
	return nil
}

// topologyLabels are the node labels that are copied to the node's pods.
var topologyLabels = []string{"topology.kubernetes.io/zone", "topology.kubernetes.io/region"}

// addTopologyLabels copies the node's zone and region to a pod, like the PodTopologyLabels
// admission plugin.
func (s *Server) addTopologyLabels(meta map[string]any, node string) {
	o := s.lookUp("Node", node)
	if o == nil || s.bare.Disabled("PodTopologyLabels") || !feature.DefaultFeatureGate.Enabled("PodTopologyLabelsAdmission") {
		return
	}
	where := maps.Clone(jsonmap.Child(o.Meta(), "labels"))
	maps.DeleteFunc(where, func(key string, _ any) bool { return !slices.Contains(topologyLabels, key) })
	if len(where) > 0 {
		meta["labels"] = jsonobj.MergePatch(jsonmap.Child(meta, "labels"), where)
	}
}

func checkBinding(pod *Object, b binding) error {
	if b.node == "" {
		return apireply.PlainError(field.Required(field.NewPath("target", "name"), "").Error())
	}
	refuse := func(format string, args ...any) error {
		return apierrors.NewConflict(bindingResource, pod.Ref().Name, fmt.Errorf(format, args...))
	}
	spec := jsonmap.Child(pod.Content(), "spec")
	gates, _ := spec["schedulingGates"].([]any)
	switch node := jsonmap.Text(spec, "nodeName"); {
	case b.uid != "" && b.uid != pod.UID():
		return refuse("Precondition failed: UID in precondition: %s, UID in object meta: %s", b.uid, pod.UID())
	case pod.Meta()["deletionTimestamp"] != nil:
		return refuse("pod %s is being deleted, cannot be assigned to a host", pod.Ref().Name)
	case node != "":
		return refuse("pod %s is already assigned to node %q", pod.Ref().Name, node)
	case len(gates) > 0:
		return refuse("pod %s has non-empty .spec.schedulingGates", pod.Ref().Name)
	}
	return nil
}

// withCondition returns a copy of status with the condition set. lastTransitionTime changes only if
// the condition's status does.
func (s *Server) withCondition(status, condition map[string]any) map[string]any {
	conditions, _ := status["conditions"].([]any)
	condition["lastProbeTime"], condition["lastTransitionTime"] = nil, s.now()
	i := slices.IndexFunc(conditions, func(c any) bool { return jsonmap.Text(c.(map[string]any), "type") == condition["type"] })
	if i < 0 {
		return jsonmap.With(status, "conditions", append(slices.Clip(conditions), condition))
	}
	if old := conditions[i].(map[string]any); old["status"] == condition["status"] && old["lastTransitionTime"] != nil {
		condition["lastTransitionTime"] = old["lastTransitionTime"]
	}
	conditions = slices.Clone(conditions)
	conditions[i] = condition
	return jsonmap.With(status, "conditions", conditions)
}

// serveBinding serves POST pods/x/binding and POST bindings.
func (s *Server) serveBinding(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	content, err := s.admittedBody(bindingKind, to, q, r)
	if err != nil {
		return nil, err
	}
	_, meta, err := bindingKind.CopyForWrite(content)
	if err != nil {
		return nil, err
	}
	pod := engine.Ref{Kind: "Pod", Namespace: to.namespace, Name: jsonmap.Text(meta, "name")}
	if to.name != "" && pod.Name != to.name {
		return nil, apireply.BadRequest("name in URL does not match name in Binding object")
	}
	err = s.bind(pod, binding{node: jsonmap.Text(jsonmap.Child(content, "target"), "name"), uid: jsonmap.Text(meta, "uid"), annotations: jsonmap.Child(meta, "annotations"), dryRun: q.DryRun()})
	return apireply.Success(http.StatusCreated, s.version, nil), err
}
