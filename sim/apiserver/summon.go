package apiserver

import (
	"slices"
	"strings"
)

// summon finds the plug-ins that may have something to say of a write, in kube-apiserver's order, and
// what they read. For most writes there are none, and nothing is decoded.
func (h *hearing) summon() {
	meta, isNew := child(h.object, "metadata"), h.old == nil
	namespace := text(meta, "namespace")
	switch h.res.key {
	case "Pod":
		if h.changesSpec() {
			h.summonForPod(namespace, child(h.object, "spec"))
		}
	case "PersistentVolumeClaim":
		if h.changesSpec() {
			limits, classes := h.List("LimitRange", namespace), h.List("StorageClass", "")
			h.call("LimitRanger", !h.changing && len(limits) > 0, limits)
			h.call("DefaultStorageClass", h.changing && isNew, classes)
			h.call("PersistentVolumeClaimResize", !h.changing && !isNew, classes)
		}
		fallthrough
	case "PersistentVolume":
		h.call("StorageObjectInUseProtection", h.changing && isNew && h.protects, nil)
	case "PriorityClass":
		h.call("Priority", !h.changing, h.List("PriorityClass", ""))
	case "Ingress":
		classes := h.List("IngressClass", "")
		h.call("DefaultIngressClass", h.changing && isNew && len(classes) > 0, classes)
	case "Namespace":
		h.call("PodSecurity", !h.changing && secured(meta), h.List("Pod", text(meta, "name")))
	case "CronJob", "DaemonSet", "Deployment", "Job", "PodTemplate", "ReplicaSet", "ReplicationController", "StatefulSet":
		h.secure(namespace) // which warns of their pods
	}
}

func (h *hearing) summonForPod(namespace string, spec map[string]any) {
	limits := h.List("LimitRange", namespace)
	h.call("LimitRanger", len(limits) > 0, limits)
	if h.accounts && h.old == nil && (text(spec, "serviceAccountName") != "" || text(spec, "serviceAccount") != "") {
		h.call("ServiceAccount", true, h.List("ServiceAccount", namespace))
	}
	h.secure(namespace)
	classes := h.List("PriorityClass", "")
	isDefault := func(o *Object) bool { return o.content["globalDefault"] == true }
	h.call("Priority", h.changing && (text(spec, "priorityClassName") != "" || slices.ContainsFunc(classes, isDefault)), classes)
	h.call("RuntimeClass", h.old == nil && (spec["runtimeClassName"] != nil || spec["overhead"] != nil), h.List("RuntimeClass", ""))
}

func (h *hearing) call(plugin string, matters bool, reads []*Object) {
	if matters {
		h.plugins, h.read = append(h.plugins, plugin), append(h.read, reads...)
	}
}

func (h *hearing) changesSpec() bool {
	return h.old == nil || !equal(h.object["spec"], h.old.content["spec"])
}

func (h *hearing) secure(namespace string) {
	home := h.lookUp("Namespace", namespace)
	h.call("PodSecurity", !h.changing && home != nil && secured(home.meta()), []*Object{home})
}

// secured says that a namespace asks for a Pod Security Standard.
func secured(meta map[string]any) bool {
	for label := range child(meta, "labels") {
		if strings.HasPrefix(label, "pod-security.kubernetes.io/") {
			return true
		}
	}
	return false
}
