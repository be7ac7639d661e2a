package admit

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// selectPlugins selects the admission plugins that may affect a write, in kube-apiserver's order,
// and the objects that they read. Most writes need none, which avoids decoding the object.
func (h *pluginChain) selectPlugins() {
	meta, isNew := jsonmap.Child(h.object, "metadata"), h.old == nil
	namespace := jsonmap.Text(meta, "namespace")
	switch h.res.RefKind {
	case "Pod":
		if h.changesSpec() {
			h.selectPodPlugins(namespace, jsonmap.Child(h.object, "spec"))
		}
	case "PersistentVolumeClaim":
		if h.changesSpec() {
			limits, classes := h.List("LimitRange", namespace), h.List("StorageClass", "")
			h.addPlugin("LimitRanger", !h.mutating && len(limits) > 0, limits)
			h.addPlugin("DefaultStorageClass", h.mutating && isNew, classes)
			h.addPlugin("PersistentVolumeClaimResize", !h.mutating && !isNew, classes)
		}
		fallthrough
	case "PersistentVolume":
		h.addPlugin("StorageObjectInUseProtection", h.mutating && isNew && h.ProtectStorage, nil)
	case "VolumeAttributesClass":
		h.addPlugin("StorageObjectInUseProtection", h.mutating && isNew && h.Flags().LacksControllers(), nil)
	case "PriorityClass":
		h.addPlugin("Priority", !h.mutating, h.List("PriorityClass", ""))
	case "Ingress":
		classes := h.List("IngressClass", "")
		h.addPlugin("DefaultIngressClass", h.mutating && isNew && len(classes) > 0, classes)
	case "Namespace":
		h.addPlugin("PodSecurity", !h.mutating && hasPodSecurityLabels(meta), h.List("Pod", jsonmap.Text(meta, "name")))
	case "CronJob", "DaemonSet", "Deployment", "Job", "PodTemplate", "ReplicaSet", "ReplicationController", "StatefulSet":
		h.addPodSecurity(namespace) // PodSecurity warns about the pod templates of these kinds
	}
}

func (h *pluginChain) selectPodPlugins(namespace string, spec map[string]any) {
	limits := h.List("LimitRange", namespace)
	h.addPlugin("LimitRanger", len(limits) > 0, limits)
	namesAccount := jsonmap.Text(spec, "serviceAccountName") != "" || jsonmap.Text(spec, "serviceAccount") != ""
	if h.old == nil && (h.Flags() != nil || h.CheckAccounts && namesAccount) {
		h.addPlugin("ServiceAccount", true, h.List("ServiceAccount", namespace))
	}
	h.addPodSecurity(namespace)
	classes := h.List("PriorityClass", "")
	isDefault := func(o *objectstore.Object) bool { return o.Content()["globalDefault"] == true }
	setsPriority := h.Flags() != nil && (spec["priority"] != nil || spec["preemptionPolicy"] != nil) // the plugin rejects values without a class
	h.addPlugin("Priority", h.mutating && (setsPriority || jsonmap.Text(spec, "priorityClassName") != "" || slices.ContainsFunc(classes, isDefault)), classes)
	h.addPlugin("RuntimeClass", h.old == nil && (spec["runtimeClassName"] != nil || spec["overhead"] != nil), h.List("RuntimeClass", ""))
}

func (h *pluginChain) addPlugin(plugin string, applies bool, reads []*objectstore.Object) {
	if applies && !h.Flags().Disabled(plugin) {
		h.plugins, h.read = append(h.plugins, plugin), append(h.read, reads...)
	}
}

func (h *pluginChain) changesSpec() bool {
	return h.old == nil || !jsonmap.Equal(h.object["spec"], h.old.Content()["spec"])
}

func (h *pluginChain) addPodSecurity(namespace string) {
	ns := h.LookUp("Namespace", namespace)
	h.addPlugin("PodSecurity", !h.mutating && ns != nil && hasPodSecurityLabels(ns.Meta()), []*objectstore.Object{ns})
}

// hasPodSecurityLabels reports whether a namespace has a Pod Security Standard label.
func hasPodSecurityLabels(meta map[string]any) bool {
	for label := range jsonmap.Child(meta, "labels") {
		if strings.HasPrefix(label, "pod-security.kubernetes.io/") {
			return true
		}
	}
	return false
}
