package envtest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

const (
	crds     = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	blobs    = "/apis/a.example/v1/blobs"
	tooLarge = `"message":"etcdserver: request is too large","code":500`
)

// blobCRD returns a CRD with two equal versions.
func blobCRD(description, conversion string) string {
	version := `"served":true,"subresources":{"status":{}},
		"schema":{"openAPIV3Schema":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"description":"` + description + `"}}`
	return `{"metadata":{"name":"blobs.a.example"},"spec":{"group":"a.example","scope":"Cluster","names":{"kind":"Blob","plural":"blobs"},
		"conversion":` + conversion + `,"versions":[{"name":"v1","storage":true,` + version + `},{"name":"v2",` + version + `}]}}`
}

func blob(size int) string {
	return `{"apiVersion":"a.example/v1","kind":"Blob","metadata":{"name":"a"},"data":"` + strings.Repeat("x", size) + `"}`
}

// The exact sizes are those of kube-apiserver 1.34 with its etcd.
func TestEtcdLimitsWrites(t *testing.T) {
	const largest = 1572590 // fits only without managedFields
	const merge, apply = "application/merge-patch+json", "application/apply-patch+yaml"
	node := func(id string) string { return `{"metadata":{"name":"a"},"spec":{"providerID":"` + id + `"}}` }
	s, _ := NewServer(nil, apiserver.Options{})
	for _, c := range []struct{ name, patchType, path, body, want string }{
		{"a CRD is stored as JSON", "", crds, blobCRD(strings.Repeat("<", 300000), "null"), tooLarge},
		{"equal schemas count once", "", crds, blobCRD(strings.Repeat("x", 900000), "null"), "code 201"},
		{"the limit of the client", "", blobs, blob(2500000), "trying to send message larger than max (2500260 vs. 2097152)"},
		{"one byte too many", "", blobs, blob(largest + 1), tooLarge},
		{"dry run", "", blobs + "?dryRun=All", blob(largest + 1), "code 201"},
		{"an apply keeps its managedFields", apply, blobs + "/a?fieldManager=m", blob(largest), tooLarge},
		{"a create drops its managedFields", "", blobs, blob(largest), "code 201"},
		{"patch", merge, blobs + "/a", blob(2500000), "(2500293 vs. 2097152)"},
		{"status", merge, blobs + "/a/status", `{"status":{"a":"b"}}`, tooLarge},
		{"a built-in kind", "", "/api/v1/nodes", node(strings.Repeat("x", 2500000)), "(2500245 vs. 2097152)"},
		{"protobuf escapes nothing", "", "/api/v1/nodes", node(strings.Repeat("<", 300000)), "code 201"},
	} {
		var got string
		if c.patchType == "" {
			got = send(s, http.MethodPost, c.path, c.body)
		} else {
			got = send(s, http.MethodPatch, c.path, c.body, "Content-Type", c.patchType)
		}
		expect(t, fmt.Sprintf("%s: %.300s", c.name, got), c.want)
	}
}

func TestEtcdHonoursItsFlag(t *testing.T) {
	for _, c := range []struct {
		limit string
		size  int
		want  string
	}{
		{"10000000", 1800000, "code 201"},
		{"10000000", 2500000, "trying to send message"},
		{"100000", 100000, tooLarge},
		{"100000", 700000, "grpc: received message larger than max"},
	} {
		s, ignored := NewServer(WithEtcdFlags(nil, []string{"--data-dir=d", "--max-request-bytes=" + c.limit}), apiserver.Options{})
		expect(t, fmt.Sprint(ignored), "[]")
		expect(t, send(s, http.MethodPost, crds, blobCRD("", "null")), "code 201")
		expect(t, fmt.Sprintf("%.300s", send(s, http.MethodPost, blobs, blob(c.size))), c.want)
	}
}
