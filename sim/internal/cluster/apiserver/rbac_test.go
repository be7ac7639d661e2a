package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Package conformance compares the decisions with a real server's. These tests cover what a real
// server does not have: the options, the description of denials, and the cache.

const webUser = "system:serviceaccount:default:web"

func newRBACServer(t testing.TB, options RBAC, rules string) *Server {
	t.Helper()
	s := New(Options{Cluster: true, RBAC: &options})
	for _, text := range []string{
		"{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: web, namespace: default}, rules: [" + rules + "]}",
		"{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: web, namespace: default}, roleRef: {kind: Role, name: web}, subjects: [{kind: ServiceAccount, name: web}]}",
	} {
		mustCreate(t, s, text)
	}
	return s
}

func sendAs(s *Server, header map[string]string, method, path, body string) *engine.Response {
	header["Content-Type"] = "application/yaml"
	return s.Serve(&engine.Request{Process: "web", Method: method, Path: path, Header: header, Body: []byte(body)})
}

func asWeb() map[string]string { return map[string]string{protocol.RemoteUser: webUser} }

const (
	secretsPath = "/api/v1/namespaces/default/secrets"
	listSecrets = `{apiGroups: [""], resources: [secrets], verbs: [list]}`
)

func TestRBACAppliesToWhichRequests(t *testing.T) {
	for _, test := range []struct {
		name    string
		options RBAC
		header  map[string]string
		want    int
	}{
		{"the pod's ServiceAccount", RBAC{}, asWeb(), http.StatusForbidden},
		{"no user", RBAC{}, map[string]string{}, http.StatusOK},
		{"a configured user", RBAC{Users: map[string]string{"web": webUser}}, map[string]string{}, http.StatusForbidden},
		{"an exempt process", RBAC{Exempt: []string{"web"}}, asWeb(), http.StatusOK},
		{"an added permission", RBAC{Allowed: []engine.Permission{{Verb: "list", Resource: "secrets"}}}, asWeb(), http.StatusOK},
		{"other credentials", RBAC{}, map[string]string{protocol.RemoteUser: webUser, protocol.Delegated: "true"}, http.StatusOK},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := sendAs(newRBACServer(t, test.options, ""), test.header, "GET", secretsPath, "")
			if got.Status != test.want || (got.Denial != nil) != (test.want == http.StatusForbidden) {
				t.Errorf("got %d with the denial %+v, want %d", got.Status, got.Denial, test.want)
			}
		})
	}
}

func TestDenialNamesTheMissingPermission(t *testing.T) {
	const rules = listSecrets + `, {apiGroups: [""], resources: [configmaps], verbs: [create]}, {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [create]}`
	const rbacPath, header = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/", "apiVersion: rbac.authorization.k8s.io/v1\nmetadata: {name: a}\n"
	for _, test := range []struct {
		method, path, body, want string
		harmless                 bool
		grantedIn                []string
	}{
		{"GET", "/api/v1/secrets", "", "list secrets", true, []string{"default"}},
		{"GET", secretsPath + "?watch=true", "", "watch secrets", false, nil},
		{"DELETE", secretsPath + "/a?dryRun=All", "", "delete secrets", true, nil},
		{"PUT", "/apis/apps/v1/namespaces/default/deployments/a/scale", "", "update deployments.apps/scale", false, nil},
		{"POST", "/apis/example.com/v1/monitors", "", "create monitors.example.com", true, nil},
		{"GET", "/metrics", "", "get /metrics", true, nil},
		{"POST", rbacPath + "roles", header + `kind: Role` + "\n" + `rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]`, "escalate roles.rbac.authorization.k8s.io", false, nil},
		{"POST", rbacPath + "rolebindings", header + "kind: RoleBinding\nroleRef: {kind: ClusterRole, name: view}", "bind clusterroles.rbac.authorization.k8s.io", false, nil},
		{"POST", "/api/v1/namespaces/default/configmaps", "metadata: {name: a, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: a, uid: a, blockOwnerDeletion: true}]}", "update deployments.apps/finalizers", false, nil},
	} {
		t.Run(test.want, func(t *testing.T) {
			d := sendAs(newRBACServer(t, RBAC{OwnerReferences: true}, rules), asWeb(), test.method, test.path, test.body).Denial
			if d == nil || d.Permission.String() != test.want || d.Harmless != test.harmless || strings.Join(d.GrantedIn, " ") != strings.Join(test.grantedIn, " ") {
				t.Fatalf("got the denial %+v", d)
			}
			parsed, err := engine.ParsePermission(test.want)
			if err != nil || parsed != d.Permission {
				t.Errorf("parsed %+v, %v; want %+v", parsed, err, d.Permission)
			}
			if parsed.IsPath() || !strings.Contains(test.path, "/namespaces/") {
				return // a Role cannot grant non-resource paths or cluster-wide access
			}
			fixed := newRBACServer(t, RBAC{OwnerReferences: true}, rules+", "+parsed.Rule())
			if got := sendAs(fixed, asWeb(), test.method, test.path, test.body); got.Status == http.StatusForbidden {
				t.Errorf("the rule %s does not allow the request: %s", parsed.Rule(), got.Body)
			}
		})
	}
}

func TestRBACFollowsChangesOfRoles(t *testing.T) {
	s := newRBACServer(t, RBAC{}, listSecrets)
	before := sendAs(s, asWeb(), "GET", secretsPath, "")
	do(s, "DELETE", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles/web", "")
	after := sendAs(s, asWeb(), "GET", secretsPath, "")
	if before.Status != http.StatusOK || after.Denial == nil {
		t.Fatalf("got %d before the role is deleted, and %d after", before.Status, after.Status)
	}
	if diff := cmp.Diff([]string{"RoleBinding default/web refers to the Role web, which does not exist"}, after.Denial.Causes); diff != "" {
		t.Error(diff)
	}
}

func TestGrantsShowWhatWasUsed(t *testing.T) {
	s := newRBACServer(t, RBAC{}, `{apiGroups: [""], resources: [secrets], verbs: [list, get, delete]}, {apiGroups: ["*"], resources: [roles], verbs: ["*"]}`)
	sendAs(s, asWeb(), "GET", secretsPath, "")
	sendAs(s, asWeb(), "POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles", `{metadata: {name: a}, rules: [{apiGroups: [""], resources: [secrets], verbs: [get]}]}`)
	got := map[string]bool{}
	for _, g := range s.Grants() {
		got[g.Role+": "+g.Permission.String()] = g.Used
	}
	want := map[string]bool{
		"Role default/web: list secrets": true, "Role default/web: * roles.*": true,
		"Role default/web: get secrets":    true, // counts as used because the user granted it in the new role
		"Role default/web: delete secrets": false,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// BenchmarkRBAC measures the cost of authorization in one run: a new server and 100 requests.
func BenchmarkRBAC(b *testing.B) {
	for name, header := range map[string]map[string]string{"administrator": {}, "ServiceAccount": asWeb()} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				s := newRBACServer(b, RBAC{}, listSecrets)
				for range 100 {
					sendAs(s, header, "GET", secretsPath+"?limit=500", "")
				}
			}
		})
	}
}
