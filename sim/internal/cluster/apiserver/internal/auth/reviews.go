package auth

import (
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// Reviews are answered but not stored. Without RBAC, every action is allowed. A program in a pod is
// authenticated as the pod's ServiceAccount, and any other client as the administrator.

var (
	allowed = map[string]any{"allowed": true}
	all     = []any{"*"}
)

// reviewStatuses holds the response status by kind. ReviewStatus computes the empty ones from the
// request.
var reviewStatuses = map[string]map[string]any{
	"SelfSubjectAccessReview":  allowed,
	"SubjectAccessReview":      allowed,
	"LocalSubjectAccessReview": allowed,
	"SelfSubjectRulesReview": {"incomplete": false,
		"resourceRules":    []any{map[string]any{"verbs": all, "apiGroups": all, "resources": all}},
		"nonResourceRules": []any{map[string]any{"verbs": all, "nonResourceURLs": all}}},
	"SelfSubjectReview": {},
	"TokenReview":       {},
}

func userNamed(name string) *user.DefaultInfo {
	var groups []string
	if namespace, _, err := serviceaccount.SplitUsername(name); err == nil {
		groups = serviceaccount.MakeGroupNames(namespace)
	}
	return &user.DefaultInfo{Name: name, Groups: append(groups, user.AllAuthenticated)}
}

func userContent(info user.Info) map[string]any {
	content := map[string]any{"username": info.GetName(), "groups": jsonmap.ListOf(info.GetGroups())}
	if uid := info.GetUID(); uid != "" {
		content["uid"] = uid
	}
	for key, values := range info.GetExtra() {
		content["extra"] = jsonmap.With(jsonmap.Child(content, "extra"), key, jsonmap.ListOf(values))
	}
	return content
}

// IsReview reports whether ReviewStatus answers a kind.
func IsReview(kind string) bool { return reviewStatuses[kind] != nil }

// ReviewStatus returns the status of a review. a is the authorization of the request that sends it.
func (g *Authority) ReviewStatus(to RequestTarget, a *Access, content map[string]any) (map[string]any, error) {
	switch {
	case to.Res.Kind == "SelfSubjectReview":
		return map[string]any{"userInfo": userContent(g.User())}, nil
	case to.Res.Kind == "TokenReview":
		return g.reviewToken(jsonmap.Child(content, "spec"))
	case g.rbac != nil && (a != nil || g.Flags() != nil || to.Res.Kind != "SelfSubjectRulesReview"):
		return g.reviewAccess(to, a, content)
	}
	return reviewStatuses[to.Res.Kind], nil
}
