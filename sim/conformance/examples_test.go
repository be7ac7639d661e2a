//go:build conformance

package conformance

import (
	"errors"
	"io"
	"os"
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

// The server knows every field of the manifest, and its pods meet the restricted Pod Security Standard.
func TestServerAcceptsTheExampleJob(t *testing.T) {
	_, config := start(t, nil)
	config.WarningHandler = warningsFail{t}
	c, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "search", Labels: map[string]string{"pod-security.kubernetes.io/warn": "restricted"}}}
	if err := c.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	manifest, err := os.Open("../../hack/ci-examples/kubernetes-job.yaml")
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
	if want := []string{"PersistentVolumeClaim", "Job", "Job"}; !slices.Equal(kinds, want) {
		t.Errorf("want %v, got %v", want, kinds)
	}
}
