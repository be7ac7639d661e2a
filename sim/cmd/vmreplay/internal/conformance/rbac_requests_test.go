//go:build conformance

package conformance

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
)

// An rbacRequest is one request whose authorization is compared. All writes are dry runs.
type rbacRequest struct{ method, path, contentType, body string }

// requestsFor returns a request with every verb for each resource that the rules name, in each
// namespace. The objects do not exist, since authorization precedes any look at them.
func requestsFor(rules []rbacv1.PolicyRule, namespaces []string) (all []rbacRequest) {
	var targets [][2]string // the path of the group version, and the resource
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				target := [2]string{"/apis/" + strings.Replace(group, "*", "apps", 1) + "/v1", strings.Replace(resource, "*", "jobs", 1)}
				if group == "" {
					target[0] = "/api/v1"
				}
				if !slices.Contains(targets, target) {
					targets = append(targets, target)
				}
			}
		}
	}
	for _, target := range targets {
		resource, subresource, _ := strings.Cut(target[1], "/")
		for _, namespace := range namespaces {
			collection := path.Join(target[0], "namespaces", namespace, resource)
			if namespace == "" {
				collection = path.Join(target[0], resource)
			}
			all = append(all, verbsOn(collection, subresource)...)
		}
	}
	for _, at := range []string{"/api", "/apis/apps/v1", "/version", "/healthz", "/openapi/v3", "/metrics", "/logs/x", "/api/v1/namespaces/tenant"} {
		all = append(all, rbacRequest{method: http.MethodGet, path: at})
	}
	return all
}

func verbsOn(collection, subresource string) []rbacRequest {
	const dryRun, json = "?dryRun=All", "application/json"
	named := path.Join(collection, "named", subresource)
	all := []rbacRequest{
		{http.MethodGet, named, "", ""},
		{http.MethodGet, path.Join(collection, "other", subresource), "", ""},
		{http.MethodPut, named + dryRun, json, "[]"},
		{http.MethodPatch, named + dryRun, "application/merge-patch+json", "{}"},
	}
	if subresource != "" {
		return append(all, rbacRequest{http.MethodPost, named + dryRun, json, "[]"})
	}
	return append(all,
		rbacRequest{http.MethodDelete, named + dryRun, "", ""},
		rbacRequest{http.MethodPost, collection + dryRun, json, "[]"},
		rbacRequest{http.MethodGet, collection + "?limit=1", "", ""},
		rbacRequest{http.MethodGet, collection + "?fieldSelector=metadata.name%3Dnamed", "", ""},
		rbacRequest{http.MethodGet, collection + "?watch=true&fieldSelector=metadata.name%3Dother", "", ""},
		rbacRequest{http.MethodDelete, collection + dryRun + "&labelSelector=none", "", ""},
	)
}

// contentRequests returns the requests whose authorization depends on their bodies: writes of roles,
// bindings and owner references, creation by apply, and access reviews.
func contentRequests() (all []rbacRequest) {
	const rbac, yaml = "/apis/rbac.authorization.k8s.io/v1", "application/yaml"
	create := func(at, format string, args ...any) {
		all = append(all, rbacRequest{http.MethodPost, at + "?dryRun=All", yaml, fmt.Sprintf(format, args...)})
	}
	patch := func(at, body string) {
		all = append(all, rbacRequest{http.MethodPatch, at + "?dryRun=All", "application/merge-patch+json", body})
	}
	const header = "apiVersion: rbac.authorization.k8s.io/v1\nkind: %s\nmetadata: {name: new}\n"
	for _, rule := range []string{`[batch], resources: [jobs]`, `[""], resources: [persistentvolumes]`, `[""], resources: [secrets, pods]`, `["*"], resources: ["*"]`} {
		create(rbac+"/namespaces/tenant/roles", header+"rules: [{verbs: [get, list], apiGroups: %s}]", "Role", rule)
		create(rbac+"/clusterroles", header+"rules: [{verbs: [get, list], apiGroups: %s}]", "ClusterRole", rule)
	}
	create(rbac+"/clusterroles", header+"aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}", "ClusterRole")
	const binding = header + "subjects: [{kind: User, name: u}]\nroleRef: {kind: %s, name: %s}"
	for _, role := range []string{"view", "volumes", "manager", "missing"} {
		create(rbac+"/namespaces/tenant/rolebindings", binding, "RoleBinding", "ClusterRole", role)
		create(rbac+"/clusterrolebindings", binding, "ClusterRoleBinding", "ClusterRole", role)
	}
	create(rbac+"/namespaces/tenant/rolebindings", binding, "RoleBinding", "Role", "chart")
	patch(rbac+"/namespaces/tenant/roles/chart", `{"rules":[{"apiGroups":[""],"resources":["nodes"],"verbs":["delete"]}]}`)
	patch(rbac+"/clusterroles/manager", `{"metadata":{"labels":{"a":"b"}}}`)
	patch(rbac+"/clusterrolebindings/manager", `{"metadata":{"labels":{"a":"b"}}}`)
	patch(rbac+"/clusterrolebindings/manager", `{"metadata":{"finalizers":["example.com/f"]}}`)
	patch(rbac+"/namespaces/tenant/roles/chart", `{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"o","uid":"1"}]}}`)
	for _, owner := range []string{"apps/v1, kind: Deployment", "apps/v1, kind: StatefulSet", "v1, kind: Node"} {
		for _, blocks := range []bool{true, false} {
			create("/api/v1/namespaces/tenant/configmaps", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: new, ownerReferences: [{apiVersion: %s, name: o, uid: '1', blockOwnerDeletion: %t}]}", owner, blocks)
		}
	}
	all = append(all,
		rbacRequest{http.MethodPatch, "/api/v1/namespaces/tenant/secrets/new?dryRun=All&fieldManager=m", "application/apply-patch+yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: new}"},
		rbacRequest{http.MethodPut, "/apis/coordination.k8s.io/v1/namespaces/system/leases/named?dryRun=All", yaml, "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: named}"},
	)
	const reviews, review = "/apis/authorization.k8s.io/v1", "apiVersion: authorization.k8s.io/v1\nkind: %s\nspec: {%s%s}"
	for _, about := range []string{
		"resourceAttributes: {verb: get, group: batch, resource: jobs, namespace: tenant}",
		"resourceAttributes: {verb: update, group: coordination.k8s.io, resource: leases, namespace: system, name: named}",
		"resourceAttributes: {verb: patch, resource: persistentvolumes}",
		"nonResourceAttributes: {verb: get, path: /metrics}",
	} {
		create(reviews+"/selfsubjectaccessreviews", review, "SelfSubjectAccessReview", about, "")
		create(reviews+"/subjectaccessreviews", review, "SubjectAccessReview", about, ", user: 'system:serviceaccount:system:chart'")
		create(reviews+"/subjectaccessreviews", review, "SubjectAccessReview", about, ", user: u, groups: ['system:masters']")
	}
	create(reviews+"/namespaces/tenant/localsubjectaccessreviews", review, "LocalSubjectAccessReview", "resourceAttributes: {verb: get, resource: secrets, namespace: tenant}", ", user: 'system:serviceaccount:system:chart'")
	create(reviews+"/selfsubjectrulesreviews", review, "SelfSubjectRulesReview", "namespace: system", "")
	return all
}
