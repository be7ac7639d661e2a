package admit

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/serviceaccount"
	accountplugin "k8s.io/kubernetes/plugin/pkg/admission/serviceaccount"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// This file adds the token volume of the ServiceAccount admission plugin. The plugin itself cannot do so, because it
// gives the volume a random name, and rejects a pod whose ServiceAccount a scenario has left out.

const tokenVolumePrefix = accountplugin.ServiceAccountVolumeName + "-"

// withTokenVolume returns a new object with a token mounted in every container, if the object is a pod that needs one.
// It does not modify the argument.
func (c *Admitter) withTokenVolume(object map[string]any) map[string]any {
	isPod := object["apiVersion"] == "v1" && object["kind"] == "Pod"
	if !c.TokenVolumes || !isPod || !c.automountsToken(object) {
		return object
	}
	spec, volumes := jsonmap.Child(object, "spec"), volumesOf(object)
	name := tokenVolumePrefix + "token"
	existing := slices.IndexFunc(volumes, func(v any) bool { return strings.HasPrefix(jsonmap.Text(jsonmap.AsMap(v), "name"), tokenVolumePrefix) })
	if existing >= 0 {
		name = jsonmap.Text(jsonmap.AsMap(volumes[existing]), "name")
	}
	spec = jsonmap.With(spec, "serviceAccountName", accountOf(spec)) // validation rejects a token without an account
	mounted := spec
	for _, key := range []string{"initContainers", "containers"} {
		if containers, ok := spec[key].([]any); ok {
			mounted = jsonmap.With(mounted, key, withTokenMounts(containers, name))
		}
	}
	if existing < 0 && !jsonmap.Equal(mounted, spec) {
		mounted = jsonmap.With(mounted, "volumes", append(slices.Clip(volumes), tokenVolume(name)))
	}
	return jsonmap.With(object, "spec", mounted)
}

// automountsToken reports whether a pod wants a token. The pod's choice overrides that of its ServiceAccount.
func (c *Admitter) automountsToken(pod map[string]any) bool {
	const field = "automountServiceAccountToken"
	meta, spec := jsonmap.Child(pod, "metadata"), jsonmap.Child(pod, "spec")
	if _, isMirror := jsonmap.Child(meta, "annotations")[corev1.MirrorPodAnnotationKey]; isMirror {
		return false
	}
	if wanted, chosen := spec[field].(bool); chosen {
		return wanted
	}
	account := c.LookUp("ServiceAccount", jsonmap.Text(meta, "namespace")+"/"+accountOf(spec))
	return account == nil || account.Content()[field] != false
}

func accountOf(podSpec map[string]any) string {
	return cmp.Or(jsonmap.Text(podSpec, "serviceAccountName"), jsonmap.Text(podSpec, "serviceAccount"), accountplugin.DefaultServiceAccountName)
}

func volumesOf(pod map[string]any) []any {
	volumes, _ := jsonmap.Child(pod, "spec")["volumes"].([]any)
	return volumes
}

// withTokenMounts mounts a volume in each container that has nothing at the token's path.
func withTokenMounts(containers []any, volume string) []any {
	const path = accountplugin.DefaultAPITokenMountPath
	containers = slices.Clone(containers)
	for i, container := range containers {
		mounts, _ := jsonmap.AsMap(container)["volumeMounts"].([]any)
		if slices.ContainsFunc(mounts, func(m any) bool { return jsonmap.Text(jsonmap.AsMap(m), "mountPath") == path }) {
			continue
		}
		mount := map[string]any{"name": volume, "readOnly": true, "mountPath": path}
		containers[i] = jsonmap.With(jsonmap.AsMap(container), "volumeMounts", append(slices.Clip(mounts), mount))
	}
	return containers
}

func tokenVolume(name string) map[string]any {
	token := map[string]any{"path": "token", "expirationSeconds": int64(serviceaccount.WarnOnlyBoundTokenExpirationSeconds)}
	authority := map[string]any{"key": corev1.ServiceAccountRootCAKey, "path": corev1.ServiceAccountRootCAKey}
	namespace := map[string]any{"path": "namespace", "fieldRef": map[string]any{"apiVersion": "v1", "fieldPath": "metadata.namespace"}}
	return map[string]any{"name": name, "projected": map[string]any{
		"defaultMode": int64(corev1.ProjectedVolumeSourceDefaultMode),
		"sources": []any{
			map[string]any{"serviceAccountToken": token},
			map[string]any{"configMap": map[string]any{"name": "kube-root-ca.crt", "items": []any{authority}}},
			map[string]any{"downwardAPI": map[string]any{"items": []any{namespace}}},
		},
	}}
}
