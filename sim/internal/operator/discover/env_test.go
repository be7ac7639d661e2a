package discover

import (
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestEnvFromAddsItsPrefix(t *testing.T) {
	var settings, login RepositoryObject
	settings.Object = map[string]any{"kind": "ConfigMap", "metadata": map[string]any{"name": "shop"}, "data": map[string]any{"HOST": "north"}}
	login.Object = map[string]any{"kind": "Secret", "metadata": map[string]any{"name": "shop"}, "data": map[string]any{"USER": "bWU="}}
	shop := corev1.LocalObjectReference{Name: "shop"}
	w := &workload{container: &corev1.Container{EnvFrom: []corev1.EnvFromSource{
		{Prefix: "SHOP_", ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: shop}},
		{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: shop}},
	}}}
	if got, want := w.env([]RepositoryObject{settings, login}), map[string]string{"SHOP_HOST": "north", "USER": "me"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
