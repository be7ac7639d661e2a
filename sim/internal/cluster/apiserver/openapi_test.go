package apiserver

import (
	"testing"

	"k8s.io/client-go/discovery"
	"k8s.io/kube-openapi/pkg/util/proto"
)

// Older clients read all kinds from a single OpenAPI v2 document.
func TestOpenAPIv2(t *testing.T) {
	s := New(Options{Resources: append(Builtin(), toys...)})
	document, err := discovery.NewDiscoveryClientForConfigOrDie(clientConfig(s)).OpenAPISchema()
	if err != nil {
		t.Fatal(err)
	}
	models, err := proto.NewOpenAPIData(document)
	if err != nil {
		t.Fatal(err)
	}
	pod, ok := models.LookupModel("io.k8s.api.core.v1.Pod").(*proto.Kind)
	if !ok {
		t.Fatalf("want a description of Pod, found %v", models.ListModels())
	}
	spec, ok := pod.Fields["spec"].(proto.Reference)
	if !ok || spec.Reference() != "io.k8s.api.core.v1.PodSpec" || spec.GetDescription() == "" {
		t.Errorf("want spec to be a described PodSpec, found %v", pod.Fields["spec"])
	}
	if text := do(s, "GET", "/openapi/v2", ""); text.Status != 200 || text.Body[0] != '{' {
		t.Errorf("want JSON by default, got %d %.80s", text.Status, text.Body)
	}
}
