package apiserver_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const widgetCRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: "self.size < 10", message: too big}]
            properties:
              size: {type: integer, default: 3}
              color: {type: string, enum: [red, green]}
`

func TestCRDRequests(t *testing.T) {
	resources, err := crd.Read([]byte(widgetCRD))
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		name, spec string
		code       int
		want       string // expected substring of the response
	}{
		{"defaults", `{}`, http.StatusCreated, `"spec":{"size":3}`},
		{"unknown fields are dropped", `{"weight":1}`, http.StatusCreated, `"spec":{"size":3}`},
		{"types", `{"size":"a"}`, http.StatusUnprocessableEntity, "spec.size: Invalid value"},
		{"enumerations", `{"color":"blue"}`, http.StatusUnprocessableEntity, `spec.color: Unsupported value: \"blue\"`},
		{"rules in CEL", `{"size":12}`, http.StatusUnprocessableEntity, "too big"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := apiserver.New(apiserver.Options{Seed: 1, Resources: resources})
			got := s.Serve(&engine.Request{Method: http.MethodPost, Path: "/apis/example.com/v1/namespaces/default/widgets",
				Body: fmt.Appendf(nil, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"},"spec":%s}`, tc.spec)})
			if got.Status != tc.code || !strings.Contains(string(got.Body), tc.want) {
				t.Errorf("want %d with %q, got %d %s", tc.code, tc.want, got.Status, got.Body)
			}
		})
	}
}

func TestCRDReadErrors(t *testing.T) {
	for _, tc := range []struct{ name, text, want string }{
		{"another kind", "{apiVersion: v1, kind: Pod}", "want CustomResourceDefinitions, found none"},
		{"invalid YAML", "{", "yaml: line 1"},
		{"twice", widgetCRD + "---" + strings.Replace(widgetCRD, "red", "blue", 1), "24:1: the CustomResourceDefinition widgets.example.com is defined twice, with different content at 2:1"},
		{"a YAML 1.1 boolean", strings.Replace(widgetCRD, "enum: [red, green]", "default: no", 1), `22:46: spec.versions[0].schema.openAPIV3Schema.properties[spec].properties[color].default: Invalid value: "boolean"`},
		{"an unknown field", strings.Replace(widgetCRD, "validations", "validation", 1), `19:13: unknown field "spec.versions[0].schema.openAPIV3Schema.properties[spec].x-kubernetes-validation"`},
		{"an unknown field at the top", widgetCRD + "specs: {}", `23:1: unknown field "specs"`},
		{"one kind twice", widgetCRD + "---" + strings.ReplaceAll(widgetCRD, "widgets", "others"), "24:1: others.example.com defines the kind Widget, which widgets.example.com at 2:1 already defines"},
		{"an old version", strings.Replace(widgetCRD, "io/v1", "io/v1beta1", 1), "2:13: apiVersion: want apiextensions.k8s.io/v1, found"},
		{"a wrong type", strings.Replace(widgetCRD, "served: true", "served: [1]", 1), "11:13: spec.versions[0].served: Invalid value: want true or false, found a list"},
		{"too large", strings.Replace(widgetCRD, "default: 3", "description: "+strings.Repeat("a", 3<<20), 1), "2:1: widgets.example.com is too large"},
		{"a rule that does not compile", strings.Replace(widgetCRD, "self.size < 10", "self.length < 10", 1), "19:"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if _, err := crd.Read([]byte(tc.text)); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want an error with %q, got %v", tc.want, err)
			}
		})
	}
}

func TestVendorExtensionsAreAccepted(t *testing.T) {
	if _, err := crd.Read([]byte(strings.Replace(widgetCRD, "default: 3", "x-examples: [3]", 1))); err != nil {
		t.Error(err)
	}
}

// TestCRDOpenAPIDocuments checks that both old and new versions of kubectl can get a kind's schema.
func TestCRDOpenAPIDocuments(t *testing.T) {
	resources, err := crd.Read([]byte(strings.Replace(widgetCRD, "color: {", "free: {type: object, nullable: true, x-kubernetes-preserve-unknown-fields: true}\n              color: {", 1)))
	if err != nil {
		t.Fatal(err)
	}
	s := apiserver.New(apiserver.Options{Seed: 1, Resources: resources})
	for _, path := range []string{"/openapi/v3/apis/example.com/v1", "/openapi/v2"} {
		got := s.Serve(&engine.Request{Method: http.MethodGet, Path: path})
		if got.Status != http.StatusOK || !strings.Contains(string(got.Body), `"com.example.v1.Widget"`) || !strings.Contains(string(got.Body), `"color":{"enum":["red","green"],"type":"string"}`) {
			t.Errorf("%s: want Widget with its colors, got %d %s", path, got.Status, got.Body)
		}
	}
}
