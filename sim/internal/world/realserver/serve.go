package realserver

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Impersonate is the header field that names the user of a request.
const Impersonate = "Impersonate-User"

// Describe implements engine.Server.
func (a *API) Describe(r *engine.Request) engine.RequestInfo {
	info := a.Memory.Describe(r)
	info.Name = a.aliasOf(engine.Ref{Kind: info.Kind, Namespace: info.Namespace, Name: info.Name}).Name
	return info
}

// JSON implements engine.Server.
func (a *API) JSON(r *engine.Request) ([]byte, error) { return a.Memory.JSON(r) }

// Serve implements engine.Server: it forwards a request of a process. The response is always in JSON, which every
// client accepts, so that the events of a watch can be told apart.
func (a *API) Serve(r *engine.Request) *engine.Response {
	header, info := maps.Clone(r.Header), a.Memory.Describe(r)
	if accept := header["Accept"]; accept != "" {
		header["Accept"] = strings.ReplaceAll(accept, runtime.ContentTypeProtobuf, jsonType)
	}
	path, stale := a.stalePath(r)
	resp, err := a.Plane.Do(a.ctx, r.Method, path, header, r.Body)
	if err != nil {
		a.Host.Fail(err)
		return &engine.Response{Refused: true}
	}
	out := &engine.Response{Status: resp.StatusCode, Header: map[string]string{}, Stale: stale}
	for _, name := range []string{"Content-Type", "Retry-After", "Warning"} {
		if value := resp.Header.Get(name); value != "" {
			out.Header[name] = value
		}
	}
	if resp.StatusCode == http.StatusOK && (info.Verb == "watch" || strings.Contains(path, "watch=true")) {
		out.Watch = a.forward(info.Kind, resp.Body)
		return out
	}
	defer resp.Body.Close()
	if out.Body, err = io.ReadAll(resp.Body); err != nil {
		return &engine.Response{Refused: true}
	}
	if out.Status < http.StatusBadRequest {
		a.awaitWrite(r.Method)
	}
	var content map[string]any
	if info.Kind != "" && json.Unmarshal(out.Body, &content) == nil {
		out.Version = seen{content: content}.Version()
	}
	if out.Status >= http.StatusBadRequest {
		out.Reason = standin.String(content, "reason")
	}
	if out.Status == http.StatusForbidden {
		out.Denial = a.denial(header[Impersonate], info, standin.String(content, "message"))
	}
	return out
}

// stalePath returns the path of a request. For a list that a lagging replica may answer, it asks for the state of an
// earlier revision.
func (a *API) stalePath(r *engine.Request) (path string, stale bool) {
	address, err := url.Parse(r.Path)
	if r.Stale == 0 || err != nil {
		return r.Path, false
	}
	query, then := address.Query(), a.revisionAt(a.Clock.Elapsed()-r.Stale)
	if query.Get("resourceVersion") != "0" || query.Has("watch") || then == a.version {
		return r.Path, false
	}
	query.Set("resourceVersion", strconv.FormatUint(then, 10))
	query.Set("resourceVersionMatch", "Exact")
	query.Del("limit")
	address.RawQuery = query.Encode()
	return address.String(), true
}

// denial asks the server whether a 403 came from RBAC, as opposed to admission. It returns nil if not.
func (a *API) denial(user string, info engine.RequestInfo, message string) *engine.Denial {
	r := a.Kinds[info.Kind]
	if user == "" || info.Kind == "" {
		return nil
	}
	review := authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
		Verb: info.Verb, Group: r.Group, Resource: r.Plural, Subresource: info.Subresource, Namespace: info.Namespace, Name: info.Name,
	}}}
	body, _ := json.Marshal(review) // cannot fail: the type holds only strings
	ctx, cancel := context.WithTimeout(a.ctx, time.Minute)
	defer cancel()
	resp, err := a.Plane.Do(ctx, http.MethodPost, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", map[string]string{Impersonate: user, "Content-Type": jsonType}, body)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	if json.NewDecoder(resp.Body).Decode(&review) != nil || review.Status.Allowed {
		return nil
	}
	return &engine.Denial{
		Permission: engine.Permission{Verb: info.Verb, Group: r.Group, Resource: strings.TrimSuffix(r.Plural+"/"+info.Subresource, "/")},
		User:       user, Namespace: info.Namespace, Message: message, Harmless: info.Verb == "get" || info.Verb == "list",
	}
}
