package apiserver

import (
	"slices"
	"strings"
)

// selectPlugins selects the admission plugins that may affect a write, in kube-apiserver's order,
// and the objects that they read. Most writes need none, which avoids decoding the object.
func (h *pluginChain) selectPlugins() {
	meta, isNew := child(h.object, "metadata"), h.old == nil
	namespace := text(meta, "namespace")
	switch h.res.key {
	case "Pod":
		if h.changesSpec() {
			h.selectPodPlugins(namespace, child(h.object, "spec"))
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
		h.addPlugin("StorageObjectInUseProtection", h.mutating && isNew && h.protectStorage, nil)
	case "VolumeAttributesClass":
		h.addPlugin("StorageObjectInUseProtection", h.mutating && isNew && h.lacksControllers(), nil)
	case "PriorityClass":
		h.addPlugin("Priority", !h.mutating, h.List("PriorityClass", ""))
	case "Ingress":
		classes := h.List("IngressClass", "")
		h.addPlugin("DefaultIngressClass", h.mutating && isNew && len(classes) > 0, classes)
	case "Namespace":
		h.addPlugin("PodSecurity", !h.mutating && hasPodSecurityLabels(meta), h.List("Pod", text(meta, "name")))
	case "CronJob", "DaemonSet", "Deployment", "Job", "PodTemplate", "ReplicaSet", "ReplicationController", "StatefulSet":
		h.addPodSecurity(namespace) // PodSecurity warns about the pod templates of these kinds
	}
}

func (h *pluginChain) selectPodPlugins(namespace string, spec map[string]any) {
	limits := h.List("LimitRange", namespace)
	h.addPlugin("LimitRanger", len(limits) > 0, limits)
	namesAccount := text(spec, "serviceAccountName") != "" || text(spec, "serviceAccount") != ""
	if h.old == nil && (h.bare != nil || h.checkAccounts && namesAccount) {
		h.addPlugin("ServiceAccount", true, h.List("ServiceAccount", namespace))
	}
	h.addPodSecurity(namespace)
	classes := h.List("PriorityClass", "")
	isDefault := func(o *Object) bool { return o.content["globalDefault"] == true }
	setsPriority := h.bare != nil && (spec["priority"] != nil || spec["preemptionPolicy"] != nil) // the plugin rejects values without a class
	h.addPlugin("Priority", h.mutating && (setsPriority || text(spec, "priorityClassName") != "" || slices.ContainsFunc(classes, isDefault)), classes)
	h.addPlugin("RuntimeClass", h.old == nil && (spec["runtimeClassName"] != nil || spec["overhead"] != nil), h.List("RuntimeClass", ""))
}

func (h *pluginChain) addPlugin(plugin string, applies bool, reads []*Object) {
	if applies && !h.disabled(plugin) {
		h.plugins, h.read = append(h.plugins, plugin), append(h.read, reads...)
	}
}

func (h *pluginChain) changesSpec() bool {
	return h.old == nil || !equal(h.object["spec"], h.old.content["spec"])
}

func (h *pluginChain) addPodSecurity(namespace string) {
	ns := h.lookUp("Namespace", namespace)
	h.addPlugin("PodSecurity", !h.mutating && ns != nil && hasPodSecurityLabels(ns.meta()), []*Object{ns})
}

// hasPodSecurityLabels reports whether a namespace has a Pod Security Standard label.
func hasPodSecurityLabels(meta map[string]any) bool {
	for label := range child(meta, "labels") {
		if strings.HasPrefix(label, "pod-security.kubernetes.io/") {
			return true
		}
	}
	return false
}
