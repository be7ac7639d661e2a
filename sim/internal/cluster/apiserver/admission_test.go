package apiserver

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// newAdmissionServer returns a server with the given objects, typically policies and webhook
// configurations.
func newAdmissionServer(t testing.TB, webhooks Webhooks, manifests ...string) *Server {
	t.Helper()
	s := New(Options{Clock: &testClock{}, Seed: 1, Webhooks: webhooks})
	for _, text := range manifests {
		if _, err := s.Create(object(t, text)); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// sendRequest serves a request and returns the response and its Status message.
func sendRequest(t *testing.T, s *Server, method, path, body string) (*engine.Response, string) {
	t.Helper()
	r := s.Serve(&engine.Request{Method: method, Path: path, Body: []byte(body)})
	var message struct{ Message string }
	if err := json.Unmarshal(r.Body, &message); err != nil {
		t.Fatal(err)
	}
	return r, message.Message
}

const configMaps = "/api/v1/namespaces/default/configmaps"

const limitPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: limit}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [configmaps]}
  matchConditions: [{name: others, expression: "object.metadata.name != 'limits'"}]
  variables: [{name: size, expression: "has(object.data) ? size(object.data) : 0"}]
  validations: [{expression: "variables.size <= int(params.data.max)", messageExpression: "'at most ' + params.data.max + ' keys'"}]`

const limitBinding = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: limit}
spec: {policyName: limit, validationActions: [Deny], paramRef: {name: limits, parameterNotFoundAction: Deny}}`

func TestValidatingPolicy(t *testing.T) {
	s := newAdmissionServer(t, nil, `{apiVersion: v1, kind: ConfigMap, metadata: {name: limits, namespace: default}, data: {max: "1"}}`, limitPolicy, limitBinding)
	if r, message := sendRequest(t, s, "POST", configMaps, `{"metadata":{"name":"a"},"data":{"a":"1"}}`); r.Status != 201 {
		t.Errorf("want one key accepted, got %d: %s", r.Status, message)
	}
	r, message := sendRequest(t, s, "PUT", configMaps+"/a", `{"metadata":{"name":"a"},"data":{"a":"1","b":"2"}}`)
	want := `configmaps "a" is forbidden: ValidatingAdmissionPolicy 'limit' with binding 'limit' denied request: at most 1 keys`
	if r.Status != 422 || message != want {
		t.Errorf("want 422 %s\ngot  %d %s", want, r.Status, message)
	}
	if _, err := s.Apply(object(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: default}, data: {a: "1", b: "2"}}`)); err == nil {
		t.Error("want a user's apply rejected too")
	}
}

const labelPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: label}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  reinvocationPolicy: Never
  mutations:
  - {patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"by": "policy"}}}'}}
  - {patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/spec/priorityClassName", value: "high"}]'}}`

const labelBinding = `{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: label}, spec: {policyName: label}}`

func TestMutatingPolicy(t *testing.T) {
	s := newAdmissionServer(t, nil, labelPolicy, labelBinding)
	r, message := sendRequest(t, s, "POST", "/api/v1/namespaces/default/pods", `{"metadata":{"name":"a"},"spec":{"containers":[{"name":"c","image":"i"}]}}`)
	if r.Status != 201 || !strings.Contains(string(r.Body), `"labels":{"by":"policy"}`) || !strings.Contains(string(r.Body), `"priorityClassName":"high"`) {
		t.Errorf("want the label and the class, got %d %s\n%s", r.Status, message, r.Body)
	}
}

const keepPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keep}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction, serviceaccounts/token]}
    - {apiGroups: [""], apiVersions: [v1], operations: [CONNECT], resources: [pods/exec]}
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [configmaps]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments/scale]}
  validations: [{expression: "false", messageExpression: "'no ' + request.kind.kind"}]`

const keepBinding = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: keep}, spec: {policyName: keep, validationActions: [Deny]}}`

func TestPoliciesApplyToSubresources(t *testing.T) {
	pod := `{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {nodeName: node, containers: [{name: c, image: i}]}}`
	s := newAdmissionServer(t, nil, pod, `{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}`, keepPolicy, keepBinding)
	if _, err := s.Create(object(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: default}, spec: {selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}`)); err != nil {
		t.Fatal(err)
	}
	mustCreate(t, s, "{apiVersion: v1, kind: ServiceAccount, metadata: {name: a, namespace: default}}")
	const pods, scale = "/api/v1/namespaces/default/pods/a", "/apis/apps/v1/namespaces/default/deployments/a/scale"
	for _, tc := range []struct{ method, path, body, want string }{
		{"POST", pods + "/eviction", `{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"a"}}`, "no Eviction"},
		{"POST", pods + "/exec?container=c&command=ls", "", "no PodExecOptions"},
		{"POST", "/api/v1/namespaces/default/serviceaccounts/a/token", "{}", "no TokenRequest"},
		{"DELETE", configMaps + "/a", "", "no ConfigMap"},
		{"PUT", scale, `{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"a"},"spec":{"replicas":2}}`, "no Scale"},
	} {
		if r, message := sendRequest(t, s, tc.method, tc.path, tc.body); r.Status != 422 || !strings.HasSuffix(message, tc.want) {
			t.Errorf("%s %s: want 422 %s, got %d %s", tc.method, tc.path, tc.want, r.Status, message)
		}
	}
}
