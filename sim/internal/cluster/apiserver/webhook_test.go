package apiserver

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const hookRules = `
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
  rules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}]
  matchConditions: [{name: others, expression: "request.name != 'left-alone'"}]`

const mutatingHooks = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: hooks}
webhooks:
- name: first.example.com
  clientConfig: {service: {name: hooks, namespace: system, path: /first}}
  reinvocationPolicy: IfNeeded` + hookRules + `
- name: second.example.com
  clientConfig: {service: {name: hooks, namespace: system, path: /second}}` + hookRules

const validatingHook = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: hooks}
webhooks:
- name: check.example.com
  clientConfig: {service: {name: hooks, namespace: system, path: /check}}` + hookRules

// scripted answers webhook calls with a function and records each call in asked.
func scripted(t *testing.T, asked *[]string, answer func(name string, q *admissionv1.AdmissionRequest, a *admissionv1.AdmissionResponse) error) Webhooks {
	return func(to kind.Webhook, body []byte) ([]byte, error) {
		var review admissionv1.AdmissionReview
		if err := json.Unmarshal(body, &review); err != nil {
			t.Fatal(err)
		}
		*asked = append(*asked, to.Name+" "+string(review.Request.Operation))
		review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true}
		if err := answer(to.Name, review.Request, review.Response); err != nil {
			return nil, err
		}
		return json.Marshal(review)
	}
}

// Some operators' webhooks allow only the operator's own ServiceAccount to write certain objects.
func TestWebhooksSeeRequestUser(t *testing.T) {
	var asked, users []string
	s := newAdmissionServer(t, scripted(t, &asked, func(_ string, q *admissionv1.AdmissionRequest, _ *admissionv1.AdmissionResponse) error {
		users = append(users, q.UserInfo.Username+" of "+strings.Join(q.UserInfo.Groups, ", "))
		return nil
	}), validatingHook)
	for i, by := range []string{"system:serviceaccount:system:gears", "ann", ""} {
		r := s.Serve(&engine.Request{Method: "POST", Path: configMaps, Header: map[string]string{protocol.RemoteUser: by}, Body: fmt.Appendf(nil, `{"metadata":{"name":"%d"}}`, i)})
		if r.Status != 201 {
			t.Fatalf("%s", r.Body)
		}
	}
	want := []string{"system:serviceaccount:system:gears of system:serviceaccounts, system:serviceaccounts:system, system:authenticated",
		"ann of system:authenticated", "admin of system:masters, system:authenticated"}
	if !slices.Equal(users, want) {
		t.Errorf("want %q, got %q", want, users)
	}
}

func TestWebhookCallOrder(t *testing.T) {
	var asked []string
	patchType := admissionv1.PatchTypeJSONPatch
	s := newAdmissionServer(t, scripted(t, &asked, func(name string, q *admissionv1.AdmissionRequest, a *admissionv1.AdmissionResponse) error {
		if name == "second.example.com" && q.Operation == admissionv1.Create {
			a.Patch, a.PatchType = []byte(`[{"op":"add","path":"/data","value":{"by":"second"}}]`), &patchType
		}
		return nil
	}), mutatingHooks, validatingHook)
	r, message := sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"a"}}`)
	if r.Status != 201 || !strings.Contains(string(r.Body), `"data":{"by":"second"}`) {
		t.Errorf("want the data of the second webhook, got %d %s %s", r.Status, message, r.Body)
	}
	sendRequest(t, s, "DELETE", configMaps+"/a", "")
	sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"left-alone"}}`)
	want := []string{"first.example.com CREATE", "second.example.com CREATE", "first.example.com CREATE", "check.example.com CREATE",
		"first.example.com DELETE", "second.example.com DELETE", "check.example.com DELETE"}
	if !slices.Equal(asked, want) {
		t.Errorf("want the first webhook reinvoked after the second one's mutation:\n%v\ngot\n%v", want, asked)
	}
}

func TestWebhookRejection(t *testing.T) {
	var asked []string
	var late bool
	onHeap := new(int64)
	s := newAdmissionServer(t, scripted(t, &asked, func(_ string, _ *admissionv1.AdmissionRequest, a *admissionv1.AdmissionResponse) error {
		if late {
			return context.DeadlineExceeded
		}
		a.Allowed, a.Result = false, &metav1.Status{Message: fmt.Sprintf("no %#v (0xc000123456) (0xff)", onHeap)}
		return nil
	}), validatingHook)
	r, message := sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"a"}}`)
	if want := `admission webhook "check.example.com" denied the request: no (*int64)(0x…) (0x…) (0xff)`; r.Status != 400 || message != want {
		t.Errorf("want 400 %s\ngot  %d %s", want, r.Status, message)
	}
	late = true
	r, message = sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"a"}}`)
	want := `Internal error occurred: failed calling webhook "check.example.com": failed to call webhook: Post "https://hooks.system.svc:443/check?timeout=10s": context deadline exceeded`
	if r.Status != 500 || message != want {
		t.Errorf("want 500 %s\ngot  %d %s", want, r.Status, message)
	}
}

// A webhook written in Go re-encodes the whole object, so its patch can add a status that the user
// never wrote.
func TestWebhooksCannotChangeStatus(t *testing.T) {
	var asked []string
	patchType := admissionv1.PatchTypeJSONPatch
	s := newAdmissionServer(t, scripted(t, &asked, func(_ string, _ *admissionv1.AdmissionRequest, a *admissionv1.AdmissionResponse) error {
		a.Patch, a.PatchType = []byte(`[{"op":"add","path":"/status","value":{"phase":null}},{"op":"add","path":"/spec","value":{"by":"webhook"}}]`), &patchType
		return nil
	}), strings.ReplaceAll(mutatingHooks, `apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]`,
		`apiGroups: [example.com], apiVersions: [v1], operations: ["*"], resources: [gears]`), `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gears.example.com}
spec:
  group: example.com
  names: {kind: Gear, plural: gears, singular: gear, listKind: GearList}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, properties: {
      spec: {type: object, properties: {by: {type: string}}},
      status: {type: object, required: [phase], properties: {phase: {type: string}}}}}}`)
	for name, status := range map[string]string{"plain": "", "empty": ", status: {}", "said": ", status: {phase: Up}"} {
		o, err := s.Apply(object(t, `{apiVersion: example.com/v1, kind: Gear, metadata: {name: `+name+`, namespace: default}`+status+`}`))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if got := string(o.JSON()); !strings.Contains(got, `"by":"webhook"`) || strings.Contains(got, `"status"`) != (name == "said") {
			t.Errorf("%s: want the webhook's spec and the user's status, got %s", name, got)
		}
	}
}

func TestUnservedWebhooksAreSkipped(t *testing.T) {
	s := newAdmissionServer(t, nil, validatingHook)
	for _, name := range []string{"a", "b"} {
		if r, message := sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"`+name+`"}}`); r.Status != 201 {
			t.Errorf("want the write accepted, got %d %s", r.Status, message)
		}
	}
	if got := s.Skipped(); !slices.Equal(got, []string{"check.example.com"}) {
		t.Errorf("want check.example.com named once, got %v", got)
	}
}

const versionedCRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  names: {kind: Widget, plural: widgets, singular: widget, listKind: WidgetList}
  scope: Namespaced
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {name: hooks, namespace: system}}}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}}}}
  - {name: v1beta1, served: true, storage: false, schema: {openAPIV3Schema: {type: object, properties: {length: {type: integer}}}}}`

func TestConversionWebhook(t *testing.T) {
	s := newAdmissionServer(t, renameSize(t), versionedCRD)
	r, message := sendRequest(t, s, "POST", "/apis/example.com/v1beta1/namespaces/default/widgets", `{"apiVersion":"example.com/v1beta1","kind":"Widget","metadata":{"name":"a"},"length":3}`)
	if r.Status != 201 || !strings.Contains(string(r.Body), `"length":3`) {
		t.Errorf("want the length, got %d %s %s", r.Status, message, r.Body)
	}
	if r, _ := sendRequest(t, s, "GET", "/apis/example.com/v1/namespaces/default/widgets/a", ""); !strings.Contains(string(r.Body), `"size":3`) {
		t.Errorf("want the size, got %s", r.Body)
	}
	applied, err := s.Apply(object(t, `{apiVersion: example.com/v1beta1, kind: Widget, metadata: {name: b, namespace: default}, length: 4}`))
	if err != nil || applied.Content()["size"] != int64(4) {
		t.Errorf("want a scenario's object converted like a client's, got %v, %v", applied, err)
	}
	apply := func(version, field string) *engine.Response {
		return s.Serve(&engine.Request{Method: "PATCH", Path: "/apis/example.com/v1beta1/namespaces/default/widgets/c?fieldManager=a", Header: map[string]string{"Content-Type": "application/apply-patch+yaml"},
			Body: fmt.Appendf(nil, `{"apiVersion":"example.com/%s","kind":"Widget","metadata":{"name":"c"},%q:5}`, version, field)})
	}
	for _, status := range []int{201, 200} { // the first apply creates the object, and the second repeats it
		if r := apply("v1beta1", "length"); r.Status != status || !strings.Contains(string(r.Body), `"length":5`) {
			t.Errorf("want %d and the length that was applied, got %d %s", status, r.Status, r.Body)
		}
	}
	if r := apply("v1", "size"); r.Status != 400 || !strings.Contains(string(r.Body), "invalid object type") {
		t.Errorf("want 400 for an apply whose apiVersion differs from the path, got %d %s", r.Status, r.Body)
	}
	s.webhooks = nil
	if r, message := sendRequest(t, s, "GET", "/apis/example.com/v1beta1/namespaces/default/widgets/a", ""); r.Status != 500 || !strings.Contains(message, "webhooks: [{name: widgets.example.com}]") {
		t.Errorf("want an error that names the remedy, got %d %s", r.Status, message)
	}
}
