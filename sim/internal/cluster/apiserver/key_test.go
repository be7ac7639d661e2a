package apiserver

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// TestKindsOfOneName checks that two groups can have a kind with the same name.
func TestKindsOfOneName(t *testing.T) {
	other := Resource{Group: "example.com", Version: "v1", Plural: "widgets", Singular: "widget",
		Kind: "Widget", Key: "ExampleWidget", Namespaced: true}
	s := New(Options{Resources: append(slices.Clone(toys), other)})
	var observed []string
	s.Observe(func(c engine.Change) { observed = append(observed, c.Ref.String()) })
	for _, apiVersion := range []string{"toys.example.com/v1", "example.com/v1"} {
		content := map[string]any{"apiVersion": apiVersion, "kind": "Widget", "metadata": map[string]any{"name": "vm", "namespace": "default"}}
		if apiVersion == "toys.example.com/v1" {
			content["spec"] = map[string]any{"template": map[string]any{}}
		}
		o, err := s.Create(content)
		if err != nil {
			t.Fatal(err)
		}
		if got := o.Content()["apiVersion"]; got != apiVersion {
			t.Errorf("want apiVersion %s, got %v", apiVersion, got)
		}
	}
	info := s.Describe(&engine.Request{Method: "GET", Path: "/apis/example.com/v1/namespaces/default/widgets/vm"})
	observed = append(observed, info.Kind)
	if err := s.Delete(engine.ParseKey("ExampleWidget", "default/vm"), metav1.DeleteOptions{}); err != nil {
		t.Error(err)
	}
	if _, err := s.Get(engine.ParseKey("Widget", "default/vm")); err != nil {
		t.Errorf("the kind with the same name was deleted too: %v", err)
	}
	want := []string{"Widget default/vm", "ExampleWidget default/vm", "ExampleWidget", "ExampleWidget default/vm"}
	if diff := cmp.Diff(want, observed); diff != "" {
		t.Errorf("references (-want +got):\n%s", diff)
	}
}
