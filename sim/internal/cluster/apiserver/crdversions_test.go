package apiserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const twoSchemas = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions:
  - {name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, properties: {
      status: {type: object, default: {lastTransitionTime: "1970-01-01T00:00:00Z"}, properties: {lastTransitionTime: {type: string}}},
      spec: {type: object, required: [owner], properties: {owner: {type: string}, mode: {type: string}, tier: {type: string, default: gold}}}}}}}
  - {name: v1alpha1, served: true, storage: false, schema: {openAPIV3Schema: {type: object, properties: {
      spec: {type: object, x-kubernetes-validations: [{rule: "self.mode != 'fast'", message: too fast}],
        properties: {owner: {type: string}, mode: {type: string, default: slow}, legacy: {type: string}}}}}}}
`

func widgetsIn(version string) string { return strings.Replace(widgetsPath, "v1", version, 1) }

func widgetIn(version, name, spec string) string {
	return fmt.Sprintf(`{"apiVersion":"example.com/%s","kind":"Widget","metadata":{"name":%q},"spec":{%s}}`, version, name, spec)
}

// The requests run twice, so that the second server uses the results that the first one cached.
func TestEachVersionHasItsSchema(t *testing.T) {
	for range 2 {
		s, _ := newTestServer(t)
		mustCreate(t, s, twoSchemas)
		for _, c := range []struct {
			method, version, path, body string
			status                      int
			want                        string
		}{
			{"POST", "v1", "", widgetIn("v1", "a", ""), 422, "spec.owner: Required"},
			{"POST", "v1alpha1", "", widgetIn("v1alpha1", "a", `"mode":"fast"`), 422, "too fast"},
			{"POST", "v1alpha1", "", widgetIn("v1alpha1", "a", `"legacy":"lost in storage"`), 201, `"spec":{"mode":"slow"}}`},
			{"GET", "v1", "/a", "", 200, `"spec":{"mode":"slow","tier":"gold"}`},
			{"POST", "v1", "", widgetIn("v1", "b", `"owner":"x"`), 201, `"status":{"lastTransitionTime":"1970-01-01T00:00:00Z"}`},
			{"GET", "v1alpha1", "/b", "", 200, `"spec":{"owner":"x"}}`}, // only the storage version's defaults apply to a read
			{"PATCH", "v1alpha1", "/b", `{}`, 200, `"generation":2`},    // the write adds the default mode
			{"PATCH", "v1", "/b", `{"spec":{"mode":"fast"}}`, 200, `"mode":"fast"`},
			{"GET", "v1", "/b/status", "", 200, `"name":"b"`},
			{"GET", "v1alpha1", "/b/status", "", 404, "NotFound"},
		} {
			if r := do(s, c.method, widgetsIn(c.version)+c.path, c.body); r.Status != c.status || !strings.Contains(string(r.Body), c.want) {
				t.Errorf("%v: got %d %s", c, r.Status, r.Body)
			}
		}
		o, err := s.Apply(object(t, "{apiVersion: example.com/v1alpha1, kind: Widget, metadata: {name: c, namespace: default}, spec: {}}"))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(map[string]any{"mode": "slow", "tier": "gold"}, o.Content()["spec"]); diff != "" || o.Content()["apiVersion"] != "example.com/v1" {
			t.Errorf("a scenario's object is stored as %v (-want +got):\n%s", o.Content()["apiVersion"], diff)
		}
	}
}

func TestObjectsKeepTheirStoredVersion(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, strings.NewReplacer("storage: true", "storage: false", "storage: false", "storage: true").Replace(twoSchemas))
	mustServe(t, s, 201, "POST", widgetsIn("v1alpha1"), widgetIn("v1alpha1", "a", `"owner":"x","legacy":"kept"`))
	if _, err := s.Load(object(t, twoSchemas)); err != nil {
		t.Fatal(err)
	}
	check := func(version string, want map[string]any) {
		t.Helper()
		got := mustServe(t, s, 200, "GET", widgetsIn(version), "")["items"].([]any)[0].(map[string]any)
		if diff := cmp.Diff(want, got["spec"]); diff != "" || got["apiVersion"] != "example.com/"+version {
			t.Errorf("%s: got %v (-want +got):\n%s", version, got["apiVersion"], diff)
		}
	}
	check("v1alpha1", map[string]any{"owner": "x", "mode": "slow", "legacy": "kept"})
	check("v1", map[string]any{"owner": "x", "mode": "slow"})
	mustServe(t, s, 200, "PATCH", widgetsIn("v1")+"/a", `{}`) // stores the object in the new version
	check("v1alpha1", map[string]any{"owner": "x", "mode": "slow"})
	check("v1", map[string]any{"owner": "x", "mode": "slow", "tier": "gold"})
}

// renameSize is the conversion webhook of the CRD versionedCRD.
func renameSize(t *testing.T) Webhooks {
	renamed := map[string]string{"example.com/v1": "size", "example.com/v1beta1": "length"}
	return func(_ kind.Webhook, body []byte) ([]byte, error) {
		var review apiextensionsv1.ConversionReview
		if err := json.Unmarshal(body, &review); err != nil {
			return nil, err
		}
		o := object(t, string(review.Request.Objects[0].Raw))
		from, to := renamed[jsonmap.Text(o, "apiVersion")], renamed[review.Request.DesiredAPIVersion]
		jsonmap.Set(o, to, o[from])
		delete(o, from)
		o["apiVersion"] = review.Request.DesiredAPIVersion
		review.Response = &apiextensionsv1.ConversionResponse{UID: review.Request.UID, Result: metav1.Status{Status: "Success"},
			ConvertedObjects: []runtime.RawExtension{{Raw: kind.AppendJSON(nil, o)}}}
		return json.Marshal(review)
	}
}

func TestApplyConflictsAcrossVersions(t *testing.T) {
	s := newAdmissionServer(t, renameSize(t), versionedCRD)
	mustServe(t, s, 201, "POST", widgetsPath, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"size":3}`)
	for _, c := range []struct {
		query, version, field string
		status                int
		want                  string
	}{
		{"one", "v1beta1", `"length":4`, 409, ".size"},
		{"one&force=true", "v1beta1", `"length":4`, 200, `{"f:length":{}}`},
		{"two", "v1", `"size":5`, 409, ".length"},
	} {
		r := s.Serve(&engine.Request{Method: "PATCH", Path: widgetsIn(c.version) + "/a?fieldManager=" + c.query, Header: map[string]string{"Content-Type": "application/apply-patch+yaml"},
			Body: fmt.Appendf(nil, `{"apiVersion":"example.com/%s","kind":"Widget","metadata":{"name":"a"},%s}`, c.version, c.field)})
		if r.Status != c.status || !strings.Contains(string(r.Body), c.want) {
			t.Errorf("%v: got %d %s", c, r.Status, r.Body)
		}
	}
}

func TestNewCABundleKeepsCompiledSchemas(t *testing.T) {
	kinds, err := crd.Read([]byte(versionedCRD))
	if err != nil {
		t.Fatal(err)
	}
	var authorities string
	s := New(Options{Cluster: true, Resources: slices.Concat(Builtin(), kinds), Webhooks: func(to kind.Webhook, review []byte) ([]byte, error) {
		authorities = to.Authorities
		return renameSize(t)(to, review)
	}})
	const definition = crdsPath + "widgets.example.com"
	before := mustServe(t, s, 200, "GET", definition, "")
	mustServe(t, s, 422, "PATCH", definition, `{"spec":{"conversion":{"webhook":{"conversionReviewVersions":["v9"]}}}}`)
	after := mustServe(t, s, 200, "PATCH", definition, fmt.Sprintf(`{"spec":{"conversion":{"webhook":{"clientConfig":{"caBundle":%s}}}}}`, kind.Marshal([]byte(caCertificate))))
	if diff := cmp.Diff(jsonmap.Child(before, "spec")["versions"], jsonmap.Child(after, "spec")["versions"]); diff != "" || jsonmap.Child(after, "metadata")["generation"] != int64(2) {
		t.Errorf("want the same versions in generation 2, got %v (-want +got):\n%s", after["metadata"], diff)
	}
	mustServe(t, s, 201, "POST", widgetsIn("v1beta1"), `{"apiVersion":"example.com/v1beta1","kind":"Widget","metadata":{"name":"a"}}`)
	if authorities != caCertificate {
		t.Errorf("want the webhook called with the new CA bundle, got %q", authorities)
	}
	now := s.catalog.ByKind["Widget"]
	if now.Rules.Code() != kinds[0].Rules.Code() || now.Views[0].Resource.Rules.Code() != kinds[0].Views[0].Resource.Rules.Code() {
		t.Error("a schema was compiled again")
	}
}

// BenchmarkCABundlePatch writes another conversion into a CRD of 1 MB in each turn.
func BenchmarkCABundlePatch(b *testing.B) {
	var fields strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&fields, "f%d: {type: integer, description: %s, x-kubernetes-validations: [{rule: self > 0}]}, ", i, strings.Repeat("x", 250))
	}
	s := New(Options{})
	mustCreate(b, s, strings.Replace(versionedCRD, "{size:", "{"+fields.String()+"size:", 1))
	for i := 0; b.Loop(); i++ {
		if r := do(s, "PATCH", crdsPath+"widgets.example.com", fmt.Sprintf(`{"spec":{"conversion":{"webhook":{"clientConfig":{"service":{"path":"/p%d"}}}}}}`, i)); r.Status != 200 {
			b.Fatalf("%s", r.Body)
		}
	}
}
