//go:build conformance

package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// TestRBAC sends the same requests as several ServiceAccounts to the real and the simulated server,
// and compares the decisions, the messages of denials and the answers to access reviews.
func TestRBAC(t *testing.T) {
	text, err := os.ReadFile("testdata/rbac/installations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var objects []*unstructured.Unstructured
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), o); err != nil {
			t.Fatal(err)
		}
		objects = append(objects, o)
	}
	allowed, denied := compareRBAC(t, objects, contentRequests())
	if allowed < 200 || denied < 200 {
		t.Errorf("compared %d allowed and %d denied requests, want at least 200 of each", allowed, denied)
	}
	finalSummary.add("authorization decisions", fmt.Sprintf("%d allowed, %d denied", allowed, denied))
}

// compareRBAC installs roles, bindings and ServiceAccounts on both servers. Each ServiceAccount then
// sends the given requests, and those of requestsFor.
func compareRBAC(t *testing.T, objects []*unstructured.Unstructured, requests []rbacRequest) (allowed, denied int) {
	t.Helper()
	var users []string
	var rules []rbacv1.PolicyRule
	namespaces := []string{""}
	for _, o := range objects {
		var role rbacv1.Role
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &role); err != nil {
			t.Fatal(err)
		}
		if rules = append(rules, role.Rules...); o.GetKind() == "ServiceAccount" {
			users = append(users, "system:serviceaccount:"+o.GetNamespace()+":"+o.GetName())
		}
		if !slices.Contains(namespaces, o.GetNamespace()) {
			namespaces = append(namespaces, o.GetNamespace())
		}
	}
	reference, ours := realRBAC(t, objects, namespaces[1:]), simulatedRBAC(t, objects)
	requests = append(requestsFor(rules, namespaces), requests...)
	for _, user := range users {
		for _, r := range requests {
			want, got := reference.decide(t, user, r), ours.decide(t, user, r)
			if want != got {
				t.Errorf("%s: %s %s %s\nreal:      %s\nsimulated: %s", user, r.method, r.path, r.body, want, got)
			}
			if strings.HasPrefix(want, "403") {
				denied++
			} else {
				allowed++
			}
		}
	}
	return allowed, denied
}

// An rbacServer is a server that takes the user of a request from a header.
type rbacServer struct {
	client           *http.Client
	host, userHeader string
}

func simulatedRBAC(t *testing.T, objects []*unstructured.Unstructured) rbacServer {
	t.Helper()
	s := apiserver.New(apiserver.Options{Cluster: true, RBAC: &apiserver.RBAC{OwnerReferences: true}})
	for _, o := range objects {
		if _, err := s.Load(o.Object); err != nil {
			t.Fatal(err)
		}
	}
	return rbacServer{&http.Client{Transport: s.Transport()}, "http://simulated.invalid", protocol.RemoteUser}
}

func realRBAC(t *testing.T, objects []*unstructured.Unstructured, namespaces []string) rbacServer {
	t.Helper()
	env, config := start(t, func(env *envtest.Environment) {
		withoutCRDs(env)
		env.ControlPlane.APIServer.Configure().Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")
	})
	admin, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var all []*unstructured.Unstructured
	for _, name := range namespaces {
		all = append(all, &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}})
	}
	for _, o := range append(all, objects...) {
		if err := admin.Create(t.Context(), o.DeepCopy()); client.IgnoreAlreadyExists(err) != nil {
			t.Fatal(err)
		}
	}
	startProgram(t, env, "kube-controller-manager", "--controllers=clusterrole-aggregation-controller")
	awaitAggregation(t, admin)
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	return rbacServer{httpClient, strings.TrimSuffix(config.Host, "/"), "Impersonate-User"}
}

// awaitAggregation waits until the default role admin has its rules, and no ClusterRole has changed
// for two seconds.
func awaitAggregation(t *testing.T, admin client.Client) {
	t.Helper()
	previous := ""
	for range 90 {
		var roles rbacv1.ClusterRoleList
		if err := admin.List(t.Context(), &roles); err != nil {
			t.Fatal(err)
		}
		versions, started := "", false
		for _, role := range roles.Items {
			versions += " " + role.ResourceVersion
			started = started || role.Name == "admin" && len(role.Rules) > 0
		}
		if started && versions == previous {
			return
		}
		previous = versions
		time.Sleep(2 * time.Second)
	}
	t.Fatal("kube-controller-manager did not aggregate the ClusterRoles")
}

// decide sends a request, and returns the part of the response that authorization determines.
func (s rbacServer) decide(t *testing.T, user string, r rbacRequest) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), r.method, s.host+r.path, strings.NewReader(r.body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set(s.userHeader, user)
	request.Header.Set("Content-Type", r.contentType)
	response, err := s.client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	decode := func(into any) {
		if err := json.NewDecoder(response.Body).Decode(into); err != nil {
			t.Fatalf("%s %s: %v", r.method, r.path, err)
		}
	}
	switch isWrite := len(r.body) > len("{}"); {
	case response.StatusCode == http.StatusForbidden || isWrite && response.StatusCode >= http.StatusBadRequest:
		var status metav1.Status
		decode(&status)
		return fmt.Sprintf("%d %s: %s %+v", status.Code, status.Reason, status.Message, status.Details)
	case isWrite && strings.Contains(r.path, "rulesreviews"):
		var review authorizationv1.SelfSubjectRulesReview
		decode(&review)
		var rules []string
		for _, rule := range review.Status.ResourceRules {
			rules = append(rules, rule.String())
		}
		for _, rule := range review.Status.NonResourceRules {
			rules = append(rules, rule.String())
		}
		slices.Sort(rules) // a real server lists its bindings in map order
		return fmt.Sprint(rules, review.Status.Incomplete, review.Status.EvaluationError)
	case isWrite && strings.Contains(r.path, "accessreviews"):
		var review authorizationv1.SubjectAccessReview
		decode(&review)
		return review.Status.String()
	}
	return "allowed"
}
