//go:build conformance

package conformance

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// warningsFail makes each warning of the server fail a test.
type warningsFail struct{ t *testing.T }

func (w warningsFail) HandleWarningHeader(_ int, _, text string) {
	w.t.Errorf("the server warns: %s", text)
}

// The server knows every field of the manifests, and their pods meet the stated Pod Security Standards.
func TestServerAcceptsTheExampleJob(t *testing.T) {
	_, config := start(t, withoutCRDs)
	config.WarningHandler = warningsFail{t}
	c, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	createExample(t, c, "kubernetes-volume.yaml", "baseline", "PersistentVolumeClaim", "Pod")
	createExample(t, c, "kubernetes-job.yaml", "restricted", "Job", "Job")
}

// createExample creates the objects of a file in a namespace that warns of pods below a Pod Security Standard.
func createExample(t *testing.T, c client.Client, file, standard string, want ...string) {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: standard, Labels: map[string]string{"pod-security.kubernetes.io/warn": standard}}}
	if err := c.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	// No controller runs here to create the account that admission expects for a pod.
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default", Namespace: namespace.Name}}
	if err := client.IgnoreAlreadyExists(c.Create(t.Context(), account)); err != nil {
		t.Fatal(err)
	}
	manifest, err := os.Open(filepath.Join("../../../../../hack/ci-examples", file))
	if err != nil {
		t.Fatal(err)
	}
	defer manifest.Close()
	var kinds []string
	for documents := yaml.NewYAMLToJSONDecoder(manifest); ; {
		var o unstructured.Unstructured
		if err := documents.Decode(&o); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		o.SetNamespace(namespace.Name)
		if err := c.Create(t.Context(), &o, client.FieldValidation(metav1.FieldValidationStrict)); err != nil {
			t.Errorf("%s %s: %v", o.GetKind(), o.GetName(), err)
		}
		kinds = append(kinds, o.GetKind())
	}
	if !slices.Equal(kinds, want) {
		t.Errorf("want %v, got %v", want, kinds)
	}
}
