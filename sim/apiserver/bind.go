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

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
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
	meta := maps.Clone(pod.meta())
	if len(b.annotations) > 0 {
		meta["annotations"] = jsonobj.MergePatch(child(meta, "annotations"), b.annotations)
	}
	s.addTopologyLabels(meta, b.node)
	next := with(pod.content, "metadata", meta)
	next["spec"] = with(child(pod.content, "spec"), "nodeName", b.node)
	next["status"] = s.withCondition(child(pod.content, "status"), map[string]any{"type": "PodScheduled", "status": "True"})
	s.write(pod.res, pod, next)
	return nil
}

// topologyLabels are the node labels that are copied to the node's pods.
var topologyLabels = []string{"topology.kubernetes.io/zone", "topology.kubernetes.io/region"}

// addTopologyLabels copies the node's zone and region to a pod, like the PodTopologyLabels
// admission plugin.
func (s *Server) addTopologyLabels(meta map[string]any, node string) {
	o := s.lookUp("Node", node)
	if o == nil || s.disabled("PodTopologyLabels") || !feature.DefaultFeatureGate.Enabled("PodTopologyLabelsAdmission") {
		return
	}
	where := maps.Clone(child(o.meta(), "labels"))
	maps.DeleteFunc(where, func(key string, _ any) bool { return !slices.Contains(topologyLabels, key) })
	if len(where) > 0 {
		meta["labels"] = jsonobj.MergePatch(child(meta, "labels"), where)
	}
}

func checkBinding(pod *Object, b binding) error {
	if b.node == "" {
		return plainError(field.Required(field.NewPath("target", "name"), "").Error())
	}
	refuse := func(format string, args ...any) error {
		return apierrors.NewConflict(bindingResource, pod.ref.Name, fmt.Errorf(format, args...))
	}
	spec := child(pod.content, "spec")
	gates, _ := spec["schedulingGates"].([]any)
	switch node := text(spec, "nodeName"); {
	case b.uid != "" && b.uid != pod.UID():
		return refuse("Precondition failed: UID in precondition: %s, UID in object meta: %s", b.uid, pod.UID())
	case pod.meta()["deletionTimestamp"] != nil:
		return refuse("pod %s is being deleted, cannot be assigned to a host", pod.ref.Name)
	case node != "":
		return refuse("pod %s is already assigned to node %q", pod.ref.Name, node)
	case len(gates) > 0:
		return refuse("pod %s has non-empty .spec.schedulingGates", pod.ref.Name)
	}
	return nil
}

// withCondition returns a copy of status with the condition set. lastTransitionTime changes only if
// the condition's status does.
func (s *Server) withCondition(status, condition map[string]any) map[string]any {
	conditions, _ := status["conditions"].([]any)
	condition["lastProbeTime"], condition["lastTransitionTime"] = nil, s.now()
	i := slices.IndexFunc(conditions, func(c any) bool { return text(c.(map[string]any), "type") == condition["type"] })
	if i < 0 {
		return with(status, "conditions", append(slices.Clip(conditions), condition))
	}
	if old := conditions[i].(map[string]any); old["status"] == condition["status"] && old["lastTransitionTime"] != nil {
		condition["lastTransitionTime"] = old["lastTransitionTime"]
	}
	conditions = slices.Clone(conditions)
	conditions[i] = condition
	return with(status, "conditions", conditions)
}

// serveBinding serves POST pods/x/binding and POST bindings.
func (s *Server) serveBinding(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	content, err := s.admittedBody(bindingKind, to, q, r)
	if err != nil {
		return nil, err
	}
	_, meta, err := bindingKind.copyForWrite(content)
	if err != nil {
		return nil, err
	}
	pod := engine.Ref{Kind: "Pod", Namespace: to.namespace, Name: text(meta, "name")}
	if to.name != "" && pod.Name != to.name {
		return nil, badRequest("name in URL does not match name in Binding object")
	}
	err = s.bind(pod, binding{node: text(child(content, "target"), "name"), uid: text(meta, "uid"), annotations: child(meta, "annotations"), dryRun: q.dryRun()})
	return successResponse(http.StatusCreated, s.version, nil), err
}
