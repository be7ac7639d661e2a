package apiserver

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// subresourceHandlers serve the subresources that are not a part of the stored object, by name and
// HTTP method.
var subresourceHandlers map[string]map[string]handler

func init() { // avoids an initialization cycle: the handlers refer to the map
	nothing := map[string]handler{http.MethodGet: (*Server).serveContainer, http.MethodPost: (*Server).serveContainer}
	subresourceHandlers = map[string]map[string]handler{
		"scale": {http.MethodGet: (*Server).serveScale, http.MethodPut: (*Server).updateScale, http.MethodPatch: (*Server).updateScale},
		"token": {http.MethodPost: (*Server).serveToken},
		"log":   {http.MethodGet: (*Server).serveContainer},
		"exec":  nothing, "attach": nothing, "portforward": nothing,
		"binding": {http.MethodPost: (*Server).serveBinding}, "eviction": {http.MethodPost: (*Server).serveEviction},
		"proxy": {http.MethodGet: (*Server).serveProxy, http.MethodPost: (*Server).serveProxy, http.MethodPut: (*Server).serveProxy,
			http.MethodPatch: (*Server).serveProxy, http.MethodDelete: (*Server).serveProxy},
	}
}

// These kinds are request bodies of subresources and are never stored.
var (
	bindingKind  = requestOnlyKind("", "Binding")
	evictionKind = requestOnlyKind("policy", "Eviction")
	scaleKind    = requestOnlyKind("autoscaling", "Scale")
	tokenKind    = requestOnlyKind("authentication.k8s.io", "TokenRequest")
)

func requestOnlyKind(group, name string) *resource {
	r := Resource{Group: group, Version: "v1", Kind: name}
	r.New = func() runtime.Object { return builtin.New(r.GVK()) }
	return newResource(r, 0)
}

// admittedBody decodes the body of a request and passes it through admission.
func (s *Server) admittedBody(as *resource, to *route, q *query, r *engine.Request) (map[string]any, error) {
	content, err := decodeBody(as, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	return s.reviewSubresource(to, q.newWrite(to, r), runtime.DeepCopyJSON(content), nil)
}

// hasSubresource reports whether the subresource is served.
func (r *resource) hasSubresource(name string) bool {
	return name == "" || subresourceHandlers[name] != nil && slices.ContainsFunc(r.Subresources, func(s kind.Subresource) bool { return s.Name == name }) ||
		r.Rules.Code().Below[name] != nil
}

// noContainersError is the response to a request that needs a running container.
func noContainersError() error {
	return statusError(http.StatusNotImplemented, "",
		"the containers of a simulated cluster do not run: nothing can be asked of them")
}

func (s *Server) serveProxy(to *route, _ *query, _ *engine.Request) (*engine.Response, error) {
	if _, err := s.find(to.res, to.ref(), ""); err != nil {
		return nil, err
	}
	return nil, noContainersError()
}

// serveContainer serves log, exec, attach and portforward. No container runs, so the response comes
// from Options.Log or Options.Exec, or is an error that says so.
func (s *Server) serveContainer(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	pod, err := s.find(to.res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	if connectSubresources[to.subresource] {
		if _, err := s.reviewSubresource(to, q.newWrite(to, r), map[string]any{"container": to.options.Get("container")}, nil); err != nil {
			return nil, err
		}
	}
	spec := child(pod.content, "spec")
	if to.options.Has("container") && !hasContainer(&As[corev1.Pod](pod).Spec, to.options.Get("container")) {
		return nil, badRequest("container %s is not valid for pod %s", to.options.Get("container"), to.name)
	}
	switch {
	case text(spec, "nodeName") != "" && to.subresource == "log" && s.log != nil:
		return s.serveLog(pod, to.options.Get("container"))
	case text(spec, "nodeName") != "" && to.subresource == "exec":
		return s.serveExec(pod, to.options["command"])
	case text(spec, "nodeName") != "":
		return nil, noContainersError()
	case to.subresource == "log":
		return &engine.Response{Status: http.StatusOK, Header: textHeader}, nil
	}
	return nil, badRequest("pod %s does not have a host assigned", to.name)
}

// serveExec gets the result of a command from Options.Exec.
func (s *Server) serveExec(pod *Object, command []string) (*engine.Response, error) {
	if s.exec != nil {
		if did := s.exec(pod.content, command); did != nil {
			body, err := json.Marshal(did)
			return jsonResponse(http.StatusOK, body), err
		}
	}
	return nil, statusError(http.StatusNotImplemented, "", fmt.Sprintf(
		"nothing is executed in the containers of a simulated cluster: to have pod %s answer, add under given: exec: [{command: %q, stdout: \"\"}]",
		pod.ref.Key(), strings.Join(command, " ")))
}

func hasContainer(spec *corev1.PodSpec, name string) bool {
	return slices.ContainsFunc(slices.Concat(spec.Containers, spec.InitContainers), func(c corev1.Container) bool { return c.Name == name }) ||
		slices.ContainsFunc(spec.EphemeralContainers, func(c corev1.EphemeralContainer) bool { return c.Name == name })
}

const shortestToken = 10 * time.Minute

// serveToken issues a ServiceAccount token. It is an unsigned JWT, which only TokenReview and a bare server check.
func (s *Server) serveToken(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	account, err := s.find(to.res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	content, err := s.admittedBody(tokenKind, to, q, r)
	if err != nil {
		return nil, err
	}
	spec := with(child(content, "spec"), "boundObjectRef", child(content, "spec")["boundObjectRef"])
	seconds, ok := integer(spec, "expirationSeconds")
	if !ok {
		seconds = int64(time.Hour / time.Second)
	}
	if time.Duration(seconds)*time.Second < shortestToken {
		return nil, apierrors.NewInvalid(tokenKind.gk, "", field.ErrorList{
			field.Invalid(field.NewPath("spec", "expirationSeconds"), seconds, "may not specify a duration less than 10 minutes")})
	}
	if spec["expirationSeconds"] = seconds; spec["audiences"] == nil {
		spec["audiences"] = s.audiences()
	}
	now := s.clock.Wall().UTC()
	end := now.Add(time.Duration(seconds) * time.Second)
	claims := map[string]any{"aud": spec["audiences"], "iat": now.Unix(), "exp": end.Unix(),
		"sub": "system:serviceaccount:" + to.namespace + ":" + to.name}
	if s.bare != nil {
		claims["kubernetes.io"] = map[string]any{"namespace": to.namespace, "serviceaccount": map[string]any{"name": to.name, "uid": account.UID()}}
	}
	encode := base64.RawURLEncoding.EncodeToString
	answered := map[string]any{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": spec,
		"metadata": map[string]any{"name": to.name, "namespace": to.namespace, "uid": account.UID(), "creationTimestamp": s.now()},
		"status":   map[string]any{"token": encode([]byte(`{"alg":"none"}`)) + "." + encode(kind.Marshal(claims)) + ".", "expirationTimestamp": end.Format(time.RFC3339)}}
	return jsonResponse(http.StatusCreated, kind.AppendJSON(nil, answered)), nil
}
