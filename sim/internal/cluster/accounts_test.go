package cluster_test

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A namespace's default objects are restored, even if they were deleted while their controller was
// down.
func TestNamespaceDefaultsAreRestored(t *testing.T) {
	passTwice(t, `
timeline:
  - {at: 1s, delete: {kind: ServiceAccount, name: kube-public/default}}
  - {at: 1s, name: deleted, delete: {kind: ServiceAccount, name: default/default}}
  - {at: 1s, name: changed, patch: {kind: ConfigMap, name: default/kube-root-ca.crt, merge: {data: {ca.crt: junk}}}}
  - {at: 5s, crash: root-ca-certificate-publisher-controller}
  - {at: 6s, delete: {kind: ConfigMap, name: default/kube-root-ca.crt}}
  - {at: 7s, name: back, restart: root-ca-certificate-publisher-controller}
expect:
  - {name: account, eventually: 'serviceaccount("default/default") != null', within: 1s, of: deleted}
  - {name: mended, eventually: 'configmap("default/kube-root-ca.crt").data == configmap("kube-public/kube-root-ca.crt").data', within: 1s, of: changed}
  - {name: made-anew, eventually: 'configmap("default/kube-root-ca.crt") != null', within: 1s, of: back}
`)
}

// A pod waits for a token Secret. The API server accepts the token, and the Secret is deleted with
// its ServiceAccount.
func TestTokenInSecret(t *testing.T) {
	r := passTwice(t, `
  objects:
    - {apiVersion: v1, kind: Secret, metadata: {namespace: default, name: given}, stringData: {key: text}}
    - apiVersion: v1
      kind: Pod
      metadata: {namespace: default, name: p}
      spec:
        containers: [{name: c, image: c, volumeMounts: [{name: v, mountPath: /v}], env: [{name: K, valueFrom: {secretKeyRef: {name: given, key: key}}}]}]
        volumes: [{name: v, secret: {secretName: token, items: [{key: token, path: t}, {key: ca.crt, path: c}]}}]
timeline:
  - {at: 5s, name: asked, apply: {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {namespace: default, name: token, annotations: {kubernetes.io/service-account.name: default}}}}
  - {at: 20s, name: deleted, delete: {kind: ServiceAccount, name: default/default}}
expect:
  - {name: waits-on-its-node, sometimes: 'pod("default/p").status.hostIP == "10.1.0.1" && !has(pod("default/p").status.podIP)'}
  - {name: runs, eventually: 'pod("default/p").status.phase == "Running"', within: 10s, of: asked}
  - {name: goes, eventually: 'secret("default/token") == null', within: 1s, of: deleted}
`)
	var token []byte
	for _, s := range r.Trace.Steps {
		for _, c := range s.Changes {
			if c.Ref.Kind == "Secret" && c.After != nil {
				token, _ = base64.StdEncoding.DecodeString(fakekit.String(c.After.Content(), "data", "token"))
			}
		}
	}
	review := apiserver.New(apiserver.Options{Cluster: true, Resources: apiserver.Builtin()}).Serve(&engine.Request{
		Method: "POST", Path: "/apis/authentication.k8s.io/v1/tokenreviews", Header: map[string]string{"Content-Type": "application/json"},
		Body: []byte(`{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": "` + string(token) + `"}}`),
	})
	if !strings.Contains(string(review.Body), "system:serviceaccount:default:default") {
		t.Errorf("want the token to authenticate its ServiceAccount, got %s", review.Body)
	}
}

func TestNamespacesStartNoController(t *testing.T) {
	r := passTwice(t, `
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: given}}
    - {apiVersion: v1, kind: Secret, metadata: {namespace: implied, name: plain}}
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}}
  - {at: 2s, delete: {kind: Namespace, name: shop}}
`)
	if all := started(r); len(all) > 0 {
		t.Errorf("want no controller started, got %v", all)
	}
}
