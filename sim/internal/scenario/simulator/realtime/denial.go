package realtime

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// denial asks the server whether the 403 of a request came from RBAC, as opposed to admission. It returns nil if not.
func (a *ServerAPI) denial(r *engine.Request, message string) *engine.Denial {
	user := r.Header[impersonateUser]
	if user == "" {
		return nil
	}
	for _, needed := range permissionsFor(r) {
		if !a.denies(r, &needed) {
			continue
		}
		return &engine.Denial{
			Permission: engine.Permission{Verb: needed.Verb, Group: needed.Group, Resource: strings.TrimSuffix(needed.Resource+"/"+needed.Subresource, "/")},
			User:       user, Namespace: needed.Namespace, Message: message, Harmless: needed.Verb == "get" || needed.Verb == "list",
		}
	}
	return nil
}

// permissionsFor returns the permissions whose lack would explain a 403, in the order in which the server checks them.
// The group comes from the path, because two groups may serve one kind, as for Event.
func permissionsFor(r *engine.Request) []authorizationv1.ResourceAttributes {
	req, err := http.NewRequestWithContext(context.Background(), r.Method, r.Path, http.NoBody)
	if err != nil {
		return nil
	}
	parser := request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}
	info, err := parser.NewRequestInfo(req)
	if err != nil || !info.IsResourceRequest {
		return nil
	}
	own := authorizationv1.ResourceAttributes{
		Verb: info.Verb, Group: info.APIGroup, Resource: info.Resource, Subresource: info.Subresource, Namespace: info.Namespace, Name: info.Name,
	}
	if own.Group != rbacv1.GroupName || r.Method == http.MethodGet || r.Method == http.MethodDelete {
		return []authorizationv1.ResourceAttributes{own}
	}
	// A user may grant only the permissions that it holds, unless it may escalate or bind.
	granting := own
	granting.Verb = "escalate"
	if roles, isBinding := strings.CutSuffix(own.Resource, "bindings"); isBinding {
		granting.Verb, granting.Resource, granting.Name = "bind", roles+"s", ""
	}
	return []authorizationv1.ResourceAttributes{own, granting}
}

// denies reports whether the server says that the user of a request, with its groups, lacks a permission.
func (a *ServerAPI) denies(r *engine.Request, needed *authorizationv1.ResourceAttributes) bool {
	review := authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: needed}}
	body, _ := json.Marshal(review) // cannot fail: the type holds only strings
	ctx, cancel := context.WithTimeout(a.ctx, time.Minute)
	defer cancel()
	header := impersonationFields(headerOf(r.Header))
	header["Content-Type"] = jsonType
	resp, err := a.Plane.Do(ctx, http.MethodPost, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", header, body)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode == http.StatusCreated && json.NewDecoder(resp.Body).Decode(&review) == nil && !review.Status.Allowed
}
