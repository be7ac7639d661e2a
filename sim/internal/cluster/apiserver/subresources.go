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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apipath"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// subresourceHandlers serve the subresources that are not a part of the stored object, by name and
// HTTP method. A new one must also be added to catalog.RequestSubresources.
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

func requestOnlyKind(group, name string) *catalog.KindVersion {
	r := Resource{Group: group, Version: "v1", Kind: name}
	r.New = func() runtime.Object { return builtin.New(r.GVK()) }
	return catalog.NewKindVersion(r, 0)
}

// admittedBody decodes the body of a request and passes it through admission.
func (s *Server) admittedBody(as *catalog.KindVersion, to *route, q *params.RequestOptions, r *engine.Request) (map[string]any, error) {
	content, err := httpbody.Decode(as, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	return s.admission.ReviewSubresource(to.ref(), to.newWrite(q, r), runtime.DeepCopyJSON(content), nil)
}

// noContainersError is the response to a request that needs a running container.
func noContainersError() error {
	return apireply.StatusError(http.StatusNotImplemented, "",
		"the containers of a simulated cluster do not run: nothing can be asked of them")
}

func (s *Server) serveProxy(to *route, _ *params.RequestOptions, _ *engine.Request) (*engine.Response, error) {
	if _, err := s.find(to.Res, to.ref(), ""); err != nil {
		return nil, err
	}
	return nil, noContainersError()
}

// serveContainer serves log, exec, attach and portforward. No container runs, so the response comes
// from Options.Log or Options.Exec, or is an error that says so.
func (s *Server) serveContainer(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	pod, err := s.find(to.Res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	if apipath.ConnectSubresources[to.subresource] {
		if _, err := s.admission.ReviewSubresource(to.ref(), to.newWrite(q, r), map[string]any{"container": to.Options.Get("container")}, nil); err != nil {
			return nil, err
		}
	}
	spec := jsonmap.Child(pod.Content(), "spec")
	if to.Options.Has("container") && !hasContainer(&As[corev1.Pod](pod).Spec, to.Options.Get("container")) {
		return nil, apireply.BadRequest("container %s is not valid for pod %s", to.Options.Get("container"), to.name)
	}
	switch {
	case jsonmap.Text(spec, "nodeName") != "" && to.subresource == "log" && s.log != nil:
		return s.serveLog(pod, to.Options.Get("container"))
	case jsonmap.Text(spec, "nodeName") != "" && to.subresource == "exec":
		return s.serveExec(pod, to.Options["command"])
	case jsonmap.Text(spec, "nodeName") != "":
		return nil, noContainersError()
	case to.subresource == "log":
		return &engine.Response{Status: http.StatusOK, Header: apireply.TextHeader}, nil
	}
	return nil, apireply.BadRequest("pod %s does not have a host assigned", to.name)
}

// serveExec gets the result of a command from Options.Exec.
func (s *Server) serveExec(pod *Object, command []string) (*engine.Response, error) {
	if s.exec != nil {
		if did := s.exec(pod.Content(), command); did != nil {
			body, err := json.Marshal(did)
			return apireply.JSON(http.StatusOK, body), err
		}
	}
	return nil, apireply.StatusError(http.StatusNotImplemented, "", fmt.Sprintf(
		"nothing is executed in the containers of a simulated cluster: to have pod %s answer, add under given: exec: [{command: %q, stdout: \"\"}]",
		pod.Ref().Key(), strings.Join(command, " ")))
}

func hasContainer(spec *corev1.PodSpec, name string) bool {
	return slices.ContainsFunc(slices.Concat(spec.Containers, spec.InitContainers), func(c corev1.Container) bool { return c.Name == name }) ||
		slices.ContainsFunc(spec.EphemeralContainers, func(c corev1.EphemeralContainer) bool { return c.Name == name })
}

const shortestToken = 10 * time.Minute

// serveToken issues a ServiceAccount token. It is an unsigned JWT, which only TokenReview and a bare server check.
func (s *Server) serveToken(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	account, err := s.find(to.Res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	content, err := s.admittedBody(tokenKind, to, q, r)
	if err != nil {
		return nil, err
	}
	spec := jsonmap.With(jsonmap.Child(content, "spec"), "boundObjectRef", jsonmap.Child(content, "spec")["boundObjectRef"])
	seconds, ok := jsonmap.Integer(spec, "expirationSeconds")
	if !ok {
		seconds = int64(time.Hour / time.Second)
	}
	if time.Duration(seconds)*time.Second < shortestToken {
		return nil, apierrors.NewInvalid(tokenKind.GroupKind, "", field.ErrorList{
			field.Invalid(field.NewPath("spec", "expirationSeconds"), seconds, "may not specify a duration less than 10 minutes")})
	}
	if spec["expirationSeconds"] = seconds; spec["audiences"] == nil {
		spec["audiences"] = s.bare.AudiencesOrDefault()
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
	return apireply.JSON(http.StatusCreated, kind.AppendJSON(nil, answered)), nil
}
