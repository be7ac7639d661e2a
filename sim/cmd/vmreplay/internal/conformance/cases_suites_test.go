package conformance

import (
	"net/http"

	"k8s.io/apimachinery/pkg/types"
)

const configMaps = "/api/v1/namespaces/NS/configmaps"

// suiteCases cover behaviour on which the envtest suites of operators rely.
var suiteCases = []testCase{
	{name: "managedFields that a client writes", managed: true, run: func(t *caseRun) {
		for _, kind := range []struct{ path, start, field string }{
			{configMaps, "{apiVersion: v1, kind: ConfigMap", "data"},
			{"/apis/shapes.example.com/v1/namespaces/NS/opens", "{apiVersion: shapes.example.com/v1, kind: Open", "spec"},
		} {
			applied := func(fields string) string {
				return kind.start + ", metadata: {name: a}, " + kind.field + ": {" + fields + "}}"
			}
			edit := func(path, value string) {
				t.send(http.MethodPatch, kind.path+"/a", types.JSONPatchType, `[{"op":"replace","path":"/metadata/managedFields`+path+`","value":`+value+`}]`)
			}
			t.applyAs("one", kind.path+"/a", applied("a: x, b: x"))
			edit("/0/manager", `"two"`)
			t.applyAs("one", kind.path+"/a", applied("a: z"))
			t.applyAs("two", kind.path+"/a", applied("a: z"))
			edit("/0/operation", `"invalid"`)
			edit("", `[{}]`)
			t.applyAs("two", kind.path+"/a", applied("a: w"))
		}
	}},
	{name: "managedFields of an object that was never applied", managed: true, run: func(t *caseRun) {
		const owners = `"managedFields":[{"manager":"one","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:data":{"f:a":{}}}}]`
		t.rec.pause()
		t.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: x, b: x}}`)
		t.rec.resume()
		t.send(http.MethodPatch, configMaps+"/a", types.MergePatchType, `{"metadata":{`+owners+`}}`)
		t.applyAs("one", configMaps+"/a", `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {c: x}}`)
		t.send(http.MethodPost, configMaps, "application/json", `{"metadata":{"name":"b",`+owners+`},"data":{"b":"x"}}`)
	}},
	{name: "apply of a deleted object", run: func(t *caseRun) {
		o := t.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}`)
		t.raw(http.MethodDelete, t.pathOf(o), "")
		t.applyAs("one", t.pathOf(o), t.text(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a, uid: %q}}`, o.GetUID()))
		t.applyAs("one", t.pathOf(o), t.text(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a, resourceVersion: %q}}`, o.GetResourceVersion()))
	}},
	{name: "field selectors of events.k8s.io", run: func(t *caseRun) {
		const events = "/apis/events.k8s.io/v1/namespaces/NS/events"
		for _, e := range [][2]string{{"a", "Pod"}, {"b", "Secret"}} {
			t.send(http.MethodPost, events+"?fieldValidation=Strict", "application/json", t.text(`{"metadata":{"name":%q},"regarding":{"kind":%q,"name":%[1]q,"namespace":"NS"},
"eventTime":"2030-01-01T00:00:00.000000Z","reportingController":%[1]q,"reportingInstance":"i","action":"a","reason":"r","type":"Normal"}`, e[0], e[1]))
		}
		for _, selector := range []string{"regarding.kind=Pod", "regarding.name!=a,type=Normal", "reportingController=b", "metadata.name=a", "involvedObject.kind=Pod"} {
			t.rawGet(events+"?fieldSelector="+selector, "application/json")
		}
		for _, selector := range []string{"regarding.kind=Pod", "source=a"} {
			t.rawGet("/api/v1/namespaces/NS/events?fieldSelector="+selector, "application/json")
		}
	}},
}

func (t *caseRun) send(method, path string, contentType types.PatchType, body string) {
	t.tb.Helper()
	t.raw(method, path, body, "Content-Type", string(contentType))
}

func (t *caseRun) applyAs(manager, path, body string) {
	t.tb.Helper()
	t.send(http.MethodPatch, path+"?fieldManager="+manager, types.ApplyPatchType, body)
}
