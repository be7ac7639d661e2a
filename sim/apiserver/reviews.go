package apiserver

import (
	"net/http"

	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Reviews are answered but not stored. Without RBAC, every action is allowed. A program in a pod is
// authenticated as the pod's ServiceAccount, and any other client as the administrator.

var (
	allowed = map[string]any{"allowed": true}
	all     = []any{"*"}
)

// reviewStatuses holds the response status by kind. serveReview computes the empty ones from the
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

// user returns the sender of the current request, or the administrator if it is unknown.
func (s *Server) user() user.Info {
	if s.sender == nil {
		return kind.Everybody
	}
	return s.sender
}

func userNamed(name string) *user.DefaultInfo {
	var groups []string
	if namespace, _, err := serviceaccount.SplitUsername(name); err == nil {
		groups = serviceaccount.MakeGroupNames(namespace)
	}
	return &user.DefaultInfo{Name: name, Groups: append(groups, user.AllAuthenticated)}
}

func (s *Server) serveReview(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	content, err := s.decodeFor(to, q, r)
	if err != nil {
		return nil, err
	}
	content["apiVersion"], content["kind"] = to.res.apiVersion, to.res.Kind
	status := reviewStatuses[to.res.Kind]
	switch {
	case to.res.Kind == "SelfSubjectReview":
		status = map[string]any{"userInfo": userContent(s.user())}
	case to.res.Kind == "TokenReview":
		status, err = s.reviewToken(child(content, "spec"))
	case s.rbac != nil && (to.access != nil || s.bare != nil || to.res.Kind != "SelfSubjectRulesReview"):
		status, err = s.reviewAccess(to, content)
	}
	if err != nil {
		return nil, err
	}
	return to.respond(http.StatusCreated, &Object{res: to.res, content: with(content, "status", status)})
}

func userContent(info user.Info) map[string]any {
	content := map[string]any{"username": info.GetName(), "groups": listOf(info.GetGroups())}
	if uid := info.GetUID(); uid != "" {
		content["uid"] = uid
	}
	for key, values := range info.GetExtra() {
		content["extra"] = with(child(content, "extra"), key, listOf(values))
	}
	return content
}

func listOf(values []string) []any {
	list := make([]any, len(values))
	for i, v := range values {
		list[i] = v
	}
	return list
}
