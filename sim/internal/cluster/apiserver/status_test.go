package apiserver

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// withoutNodeInfo drops the fields that the Go type of a Node's status always encodes.
func withoutNodeInfo(status any) any {
	if m, ok := status.(map[string]any); ok && m["nodeInfo"] != nil {
		return map[string]any{"phase": m["phase"]}
	}
	return status
}

func TestStatusIsolation(t *testing.T) {
	for _, tc := range []struct {
		name, path, gvk string
		subresource     bool
		createKeeps     any   // expected status after a create request that includes a status
		mainChanges     bool  // whether a write to the main resource changes the status
		generation      int64 // expected generation after a write to the main resource; 0 if the kind has none
	}{
		{"Pod", "/api/v1/namespaces/default/pods", `"apiVersion":"v1","kind":"Pod"`, true, map[string]any{"phase": "Pending", "qosClass": "BestEffort"}, false, 1},
		{"Node", "/api/v1/nodes", `"apiVersion":"v1","kind":"Node"`, true, map[string]any{"phase": "given"}, false, 0},
		{"ConfigMap", "/api/v1/namespaces/default/configmaps", `"apiVersion":"v1","kind":"ConfigMap"`, false, nil, false, 0},
		{"Widget", "/apis/toys.example.com/v1/namespaces/default/widgets", `"apiVersion":"toys.example.com/v1","kind":"Widget"`, true, nil, false, 1},
		{"Gadget", "/apis/toys.example.com/v1/namespaces/default/gadgets", `"apiVersion":"toys.example.com/v1","kind":"Gadget"`, false, map[string]any{"phase": "given"}, true, 2},
		{"Doodad", "/apis/toys.example.com/v1/namespaces/default/doodads", `"apiVersion":"toys.example.com/v1","kind":"Doodad"`, true, nil, false, 1},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s, _ := newTestServer(t)
			stored := func() map[string]any { return s.List(tc.name, "")[0].Content() }
			mustServe(t, s, 201, "POST", tc.path, fmt.Sprintf(`{%s,"metadata":{"name":"x"},"status":{"phase":"given"}}`, tc.gvk))
			if diff := cmp.Diff(tc.createKeeps, withoutNodeInfo(stored()["status"])); diff != "" {
				t.Errorf("status after creation (-want +got):\n%s", diff)
			}

			mustServe(t, s, 200, "PATCH", tc.path+"/x", `{"status":{"phase":"changed"}}`)
			if changed := jsonmap.Text(jsonmap.Child(stored(), "status"), "phase") == "changed"; changed != tc.mainChanges {
				t.Errorf("status changed through the main resource: want %v, got %v", tc.mainChanges, changed)
			}
			if got, _ := jsonmap.Integer(jsonmap.Child(stored(), "metadata"), "generation"); got != tc.generation {
				t.Errorf("generation after that: want %d, got %d", tc.generation, got)
			}

			code := 404
			if tc.subresource {
				code = 200
			}
			mustServe(t, s, code, "PATCH", tc.path+"/x/status", `{"spec":{"paused":true},"status":{"phase":"through"}}`)
			mustServe(t, s, code, "GET", tc.path+"/x/status", "")
			if !tc.subresource {
				return
			}
			if got := jsonmap.Text(jsonmap.Child(stored(), "status"), "phase"); got != "through" {
				t.Errorf("phase after a write to the status subresource: want through, got %q", got)
			}
			if jsonmap.Child(stored(), "spec")["paused"] != nil {
				t.Errorf("a write to the status subresource changed the spec: %v", stored()["spec"])
			}
			if got, _ := jsonmap.Integer(jsonmap.Child(stored(), "metadata"), "generation"); got != tc.generation {
				t.Errorf("generation after a write of the status: want %d, got %d", tc.generation, got)
			}
		})
	}
}

// A status update can change the labels of a built-in kind, but not those of a custom resource.
func TestMetadataThroughStatus(t *testing.T) {
	for _, tc := range []struct {
		name, path, gvk string
		want            any
	}{
		{"Pod", "/api/v1/namespaces/default/pods", "", map[string]any{"a": "b"}},
		{"Widget", "/apis/toys.example.com/v1/namespaces/default/widgets", `"apiVersion":"toys.example.com/v1","kind":"Widget",`, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s, _ := newTestServer(t)
			mustServe(t, s, 201, "POST", tc.path, fmt.Sprintf(`{%s"metadata":{"name":"x"}}`, tc.gvk))
			mustServe(t, s, 200, "PATCH", tc.path+"/x/status", `{"metadata":{"labels":{"a":"b"}},"status":{"n":1}}`)
			if diff := cmp.Diff(tc.want, s.List(tc.name, "")[0].Meta()["labels"]); diff != "" {
				t.Errorf("labels (-want +got):\n%s", diff)
			}
		})
	}
}

func TestGeneration(t *testing.T) {
	for _, tc := range []struct {
		name, path, create, patch string
		want                      int64
	}{
		{"spec of a Widget", "/apis/toys.example.com/v1/namespaces/default/widgets", `{"apiVersion":"toys.example.com/v1","kind":"Widget","metadata":{"name":"x"}}`, `{"spec":{"running":true}}`, 2},
		{"labels of a Widget", "/apis/toys.example.com/v1/namespaces/default/widgets", `{"apiVersion":"toys.example.com/v1","kind":"Widget","metadata":{"name":"x"}}`, `{"metadata":{"labels":{"a":"b"}}}`, 1},
		{"generation itself", "/apis/toys.example.com/v1/namespaces/default/widgets", `{"apiVersion":"toys.example.com/v1","kind":"Widget","metadata":{"name":"x"}}`, `{"metadata":{"generation":7}}`, 1},
		{"image of a pod", "/api/v1/namespaces/default/pods", `{"metadata":{"name":"x"},"spec":{"containers":[{"name":"c","image":"a"}]}}`, `{"spec":{"containers":[{"name":"c","image":"b"}]}}`, 2},
		{"an equal quantity in another notation", "/api/v1/namespaces/default/pods", `{"metadata":{"name":"x"},"spec":{"containers":[{"name":"c","image":"a","resources":{"limits":{"cpu":"1"}}}]}}`, `{"spec":{"containers":[{"name":"c","image":"a","resources":{"limits":{"cpu":"1000m"}}}]}}`, 1},
		{"a ConfigMap's generation is not incremented", "/api/v1/namespaces/default/configmaps", `{"metadata":{"name":"x","generation":3}}`, `{"data":{"a":"b"}}`, 3},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s, _ := newTestServer(t)
			mustServe(t, s, 201, "POST", tc.path, tc.create)
			got := mustServe(t, s, 200, "PATCH", tc.path+"/x", tc.patch)
			if n, _ := jsonmap.Integer(jsonmap.Child(got, "metadata"), "generation"); n != tc.want {
				t.Errorf("want generation %d, got %d", tc.want, n)
			}
		})
	}
}

// mustServe serves a request, checks the status code, and returns the decoded body.
func mustServe(t testing.TB, s *Server, code int, method, path, body string) map[string]any {
	t.Helper()
	got := do(s, method, path, body)
	if got.Status != code {
		t.Fatalf("%s %s: want %d, got %d: %s", method, path, code, got.Status, got.Body)
	}
	content, err := jsonmap.Decode(got.Body)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// Kubernetes' strategies take timestamps from the wall clock. The server must replace them with the
// run's time.
func TestStrategyTimestampsUseServerClock(t *testing.T) {
	s, _ := newTestServer(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		t.Fatal(err)
	}
	encoded := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: request}))
	const volume, signing = "/api/v1/persistentvolumes", "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	mustServe(t, s, 201, "POST", volume, `{"kind":"PersistentVolume","metadata":{"name":"x"},"spec":{"capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],"hostPath":{"path":"/x"}}}`)
	mustServe(t, s, 201, "POST", signing, `{"kind":"CertificateSigningRequest","metadata":{"name":"x"},"spec":{"signerName":"x.example/x","usages":["client auth"],"request":"`+encoded+`"}}`)
	mustServe(t, s, 200, "PATCH", signing+"/x/approval", `{"status":{"conditions":[{"type":"Approved","status":"True","reason":"Test"}]}}`)
	for kind, fields := range map[string]string{"PersistentVolume": "lastPhaseTransitionTime", "CertificateSigningRequest": "lastTransitionTime lastUpdateTime"} {
		stored := string(s.List(kind, "")[0].JSON())
		for field := range strings.FieldsSeq(fields) {
			if want := `"` + field + `":"2030-01-01T00:00:00Z"`; !strings.Contains(stored, want) {
				t.Errorf("want %s in\n%s", want, stored)
			}
		}
	}
}
