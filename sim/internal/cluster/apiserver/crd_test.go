package apiserver

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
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
  - {name: v1, served: true, storage: true, schema: &schema {openAPIV3Schema: {type: object, properties: {spec: {type: object,
      x-kubernetes-validations: [{rule: "self.size >= oldSelf.size", message: widgets only grow}],
      properties: {size: {type: integer, default: 3}}}}}}}
  - {name: v1beta1, served: true, storage: false, schema: *schema}
`

// A kind is served and validated from the creation of its CRD until the CRD's deletion.
func TestCRDLifecycle(t *testing.T) {
	s, _ := newTestServer(t)
	const widgets = "/apis/example.com/v1/namespaces/default/widgets"
	if got := do(s, "GET", widgets, ""); got.Status != 404 {
		t.Errorf("before the CRD exists: want 404, got %d %s", got.Status, got.Body)
	}
	var missing []string
	for _, r := range s.Unserved() {
		missing = append(missing, r.String())
	}
	if diff := cmp.Diff([]string{"example.com/v1, Resource=widgets"}, missing); diff != "" {
		t.Errorf("unserved (-want +got):\n%s", diff)
	}
	definition := mustCreate(t, s, widgetCRD)
	if now, err := s.Get(definition.Ref()); err != nil || !strings.Contains(string(now.JSON()), `"type":"Established"`) {
		t.Errorf("want an established CRD, got %v, %v", now, err)
	}
	mustServe(t, s, 201, "POST", widgets, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"},"spec":{"color":"red"}}`)
	got := mustServe(t, s, 200, "GET", strings.Replace(widgets, "v1", "v1beta1", 1)+"/w", "")
	if diff := cmp.Diff(map[string]any{"size": int64(3)}, got["spec"]); diff != "" || got["apiVersion"] != "example.com/v1beta1" {
		t.Errorf("want the other version, got %v; spec (-want +got):\n%s", got["apiVersion"], diff)
	}
	if got := do(s, "PATCH", widgets+"/w", `{"spec":{"size":1}}`); got.Status != 422 || !strings.Contains(string(got.Body), "widgets only grow") {
		t.Errorf("a change that violates a CEL rule: want 422, got %d %s", got.Status, got.Body)
	}
	mustServe(t, s, 200, "DELETE", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com", "")
	if got := do(s, "GET", widgets, ""); got.Status != 404 {
		t.Errorf("after the CRD is deleted: want 404, got %d %s", got.Status, got.Body)
	}
}

const (
	crdsPath    = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"
	widgetsPath = "/apis/example.com/v1/namespaces/default/widgets"
	heldWidget  = `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w","finalizers":["example.com/hold"]},"spec":{}}`
)

func TestCRDThatServesNoVersion(t *testing.T) {
	s := New(Options{Resources: Builtin()})
	const name = "widgets.example.com"
	unserved := strings.ReplaceAll(widgetCRD, "served: true", "served: false")
	redefine := func(definition string) {
		mustServe(t, s, 200, "PATCH", crdsPath+name, string(kind.Marshal(object(t, definition))))
	}
	expect := func(path string, status int, want string) {
		t.Helper()
		if got := do(s, "GET", path, ""); got.Status != status || !strings.Contains(string(got.Body), want) {
			t.Errorf("%s: want %d and %q, got %d %s", path, status, want, got.Status, got.Body)
		}
	}
	const widget = `{apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: default}}`
	mustCreate(t, s, unserved)
	expect(crdsPath+name, 200, "InitialNamesAccepted")
	expect(widgetsPath, 404, "")
	expect("/apis/example.com", 404, "")
	if _, err := s.Create(object(t, widget)); !apierrors.IsBadRequest(err) {
		t.Errorf("a direct create: want a bad request, got %v", err)
	}

	// The objects outlast a time without a served version.
	redefine(widgetCRD)
	mustCreate(t, s, widget)
	redefine(unserved)
	expect(widgetsPath+"/w", 404, "")
	redefine(widgetCRD)
	expect(widgetsPath+"/w", 200, "")

	// They are deleted with their CRD.
	redefine(unserved)
	mustServe(t, s, 200, "DELETE", crdsPath+name, "")
	mustCreate(t, s, widgetCRD)
	expect(widgetsPath, 200, `"items":[]`)

	// The CRD keeps its names.
	redefine(unserved)
	mustCreate(t, s, strings.ReplaceAll(widgetCRD, "widgets", "others"))
	expect(crdsPath+"others.example.com", 200, "KindConflict")
}

func TestCRDDeletionWaitsForObjects(t *testing.T) {
	kinds, err := crd.Read([]byte(widgetCRD))
	if err != nil {
		t.Fatal(err)
	}
	s := New(Options{Cluster: true, Resources: slices.Concat(Builtin(), kinds)})
	const definition = crdsPath + "widgets.example.com"
	mustServe(t, s, 200, "DELETE", definition+"?dryRun=All", "")
	mustServe(t, s, 201, "POST", widgetsPath, heldWidget)
	mustServe(t, s, 200, "DELETE", definition, "")
	mustServe(t, s, 200, "DELETE", definition, "")
	mustServe(t, s, 403, "POST", widgetsPath, heldWidget)
	if _, err := s.Apply(object(t, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: late, namespace: default}}")); !apierrors.IsForbidden(err) {
		t.Errorf("want a scenario's object forbidden too, got %v", err)
	}
	mustServe(t, s, 200, "PATCH", widgetsPath+"/w", `{"metadata":{"finalizers":null}}`)
	mustServe(t, s, 404, "GET", definition, "")
	if got := do(s, "GET", widgetsPath, ""); got.Status != 404 {
		t.Errorf("want the kind not served, got %d %s", got.Status, got.Body)
	}
}

func TestSchemaChangeAppliesToStoredObjects(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, widgetCRD)
	before := mustServe(t, s, 201, "POST", widgetsPath, heldWidget)
	for _, color := range []string{"red", "blue"} { // the default "red" is never persisted
		if _, err := s.Load(object(t, strings.Replace(widgetCRD, "{size:", "{color: {type: string, default: "+color+"}, size:", 1))); err != nil {
			t.Fatal(err)
		}
		if got := mustServe(t, s, 200, "GET", widgetsPath+"/w", ""); jsonmap.Child(got, "spec")["color"] != color || !jsonmap.Equal(got["metadata"], before["metadata"]) {
			t.Errorf("want %s without a write, got %v", color, got)
		}
	}
	if got := mustServe(t, s, 200, "PATCH", widgetsPath+"/w", `{"spec":{"color":"green"}}`); jsonmap.Child(got, "spec")["color"] != "green" {
		t.Errorf("want the new field written, got %v", got)
	}
}

func TestCRDNameConflict(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, widgetCRD)
	mustCreate(t, s, strings.ReplaceAll(widgetCRD, "widgets", "others"))
	if got := do(s, "GET", crdsPath+"others.example.com", ""); strings.Count(string(got.Body), `"status":"False"`) != 2 {
		t.Errorf("want it neither accepted nor established, got %s", got.Body)
	}
	if got := do(s, "GET", "/apis/example.com/v1/others", ""); got.Status != 404 {
		t.Errorf("want the kind not served, got %d %s", got.Status, got.Body)
	}
	mustServe(t, s, 200, "DELETE", crdsPath+"widgets.example.com", "")
	mustServe(t, s, 200, "GET", "/apis/example.com/v1/others", "")
}

// The custom kinds that a server starts with have CRD objects too, including their labels.
func TestBootstrapCRDs(t *testing.T) {
	kinds, err := crd.Read([]byte(strings.Replace(widgetCRD, "{name: widgets.example.com}", "{name: widgets.example.com, labels: {contract: v1}}", 1)))
	if err != nil {
		t.Fatal(err)
	}
	s := New(Options{Cluster: true, Resources: slices.Concat(Builtin(), kinds)})
	const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	if items := mustServe(t, s, 200, "GET", definitions, "")["items"].([]any); len(items) != 1 || s.Version() != 1 {
		t.Errorf("want one CRD and resourceVersion 1, got %v at %d", items, s.Version())
	}
	got := mustServe(t, s, 200, "GET", definitions+"/widgets.example.com", "")
	if labels := jsonmap.Child(jsonmap.Child(got, "metadata"), "labels"); labels["contract"] != "v1" {
		t.Errorf("want its label, got %v", labels)
	}
	got["spec"].(map[string]any)["names"].(map[string]any)["shortNames"] = []any{"wi"}
	mustServe(t, s, 200, "PUT", definitions+"/widgets.example.com", string(kind.AppendJSON(nil, got)))
	mustServe(t, s, 201, "POST", "/apis/example.com/v1/namespaces/default/widgets", `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"}}`)
}

func TestOtherVersionsOfBuiltinKinds(t *testing.T) {
	s, _ := newTestServer(t)
	const v1, v2 = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers", "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
	mustServe(t, s, 201, "POST", v1, `{"apiVersion":"autoscaling/v1","kind":"HorizontalPodAutoscaler","metadata":{"name":"h"},
		"spec":{"maxReplicas":3,"targetCPUUtilizationPercentage":50,"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"d"}}}`)
	if got := mustServe(t, s, 200, "GET", v2+"/h", ""); jsonmap.Child(got, "spec")["metrics"] == nil {
		t.Errorf("want the CPU target converted to a metric, got %v", got["spec"])
	}
	mustServe(t, s, 200, "PATCH", v1+"/h", `{"spec":{"targetCPUUtilizationPercentage":70}}`)
	list := mustServe(t, s, 200, "GET", v1, "")
	if item := list["items"].([]any)[0].(map[string]any); jsonmap.Child(item, "spec")["targetCPUUtilizationPercentage"] != int64(70) {
		t.Errorf("want the patched CPU target, got %v", item)
	}
}

func TestReviews(t *testing.T) {
	s, _ := newTestServer(t)
	got := mustServe(t, s, 201, "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
		`{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":{"resourceAttributes":{"verb":"get","resource":"pods"}}}`)
	if jsonmap.Child(got, "status")["allowed"] != true {
		t.Errorf("want allowed, got %v", got)
	}
	if got := do(s, "GET", "/api/v1/componentstatuses", ""); got.Status != 405 {
		t.Errorf("listing a kind that is not stored: want 405, got %d %s", got.Status, got.Body)
	}
}

func TestUnknownAnchor(t *testing.T) {
	_, err := crd.Read([]byte(strings.Replace(widgetCRD, "*schema", "*other", 1)))
	if err == nil || !strings.HasPrefix(err.Error(), "13:59: ") {
		t.Errorf("want the position of the alias, got %v", err)
	}
}

func TestCRDChangeEndsWatches(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, widgetCRD)
	from := widgetsPath + "?watch=true&resourceVersion=3"
	lines := collect(do(s, "GET", from, "").Watch)
	for ends, patch := range []string{`{"metadata":{"labels":{"a":"b"}}}`, `{"spec":{"names":{"shortNames":["w"]}}}`} {
		mustServe(t, s, 200, "PATCH", crdsPath+"widgets.example.com", patch)
		if open, next := lines(), collect(do(s, "GET", from, "").Watch)(); len(open) != ends || len(next) != ends {
			t.Errorf("after %s: want %d errors each, got %v on the open watch and %v on the next", patch, ends, open, next)
		}
	}
}
