// Package suite has the setup that the two envtest suites of serve.bats share.
package suite

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Start starts env with the Widget CRD and returns a client for it.
func Start(t *testing.T, env *envtest.Environment) client.Client {
	t.Helper()
	env.CRDDirectoryPaths, env.ErrorIfCRDPathMissing = []string{"../../../../../fixtures/examples/operator/config/crd"}, true
	config, err := env.Start()
	Must(t, err)
	t.Cleanup(func() { Must(t, env.Stop()) })
	c, err := client.New(config, client.Options{})
	Must(t, err)
	return c
}

// CreateObjects creates a ConfigMap and a Widget with fixed names, and returns the ConfigMap.
func CreateObjects(t *testing.T, c client.Client) *corev1.ConfigMap {
	t.Helper()
	Must(t, c.Create(t.Context(), &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "operator.example/v1", "kind": "Widget",
		"metadata": map[string]any{"name": "sample", "namespace": "default"}, "spec": map[string]any{"size": int64(1)},
	}}))
	configMap := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "sample", Namespace: "default"}}
	Must(t, c.Create(t.Context(), configMap))
	return configMap
}

// Barrier waits until both suites have reached the named point, which proves that they run in
// parallel. The suites meet in the directory $BARRIER_DIR.
func Barrier(t *testing.T, name string) {
	t.Helper()
	prefix := filepath.Join(os.Getenv("BARRIER_DIR"), name+"-")
	Must(t, os.WriteFile(prefix+t.Name(), nil, 0o600))
	for {
		if arrived, _ := filepath.Glob(prefix + "*"); len(arrived) == 2 {
			return
		}
		if failed, _ := filepath.Glob(filepath.Join(os.Getenv("BARRIER_DIR"), "failed")); len(failed) > 0 {
			t.Fatal("the other suite failed")
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Must fails the test on an error, and releases the other suite from Barrier.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		_ = os.WriteFile(filepath.Join(os.Getenv("BARRIER_DIR"), "failed"), nil, 0o600)
		t.Fatal(err)
	}
}
