package discover

import (
	"maps"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

func TestEnvFromAddsItsPrefix(t *testing.T) {
	var settings, login objects.RepositoryObject
	settings.Object = map[string]any{"kind": "ConfigMap", "metadata": map[string]any{"name": "shop"}, "data": map[string]any{"HOST": "north"}}
	login.Object = map[string]any{"kind": "Secret", "metadata": map[string]any{"name": "shop"}, "data": map[string]any{"USER": "bWU="}}
	shop := corev1.LocalObjectReference{Name: "shop"}
	w := &workloads.Workload{Deployment: &appsv1.Deployment{}, Container: &corev1.Container{EnvFrom: []corev1.EnvFromSource{
		{Prefix: "SHOP_", ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: shop}},
		{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: shop}},
	}}}
	pod, _ := w.Pod([]objects.RepositoryObject{settings, login})
	if got, want := pod.Env, map[string]string{"SHOP_HOST": "north", "USER": "me"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
