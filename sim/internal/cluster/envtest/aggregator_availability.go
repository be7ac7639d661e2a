package envtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints"
	registrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/v1/helper"
	"k8s.io/utils/ptr"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// This file keeps the condition Available of each APIService, with the reasons and messages of kube-aggregator.

const apiServiceKind = "APIService"

// kube-aggregator checks a failing server again after a delay that doubles, and every server at the longest delay.
const (
	minCheckDelay = 5 * time.Millisecond
	maxCheckDelay = 30 * time.Second
	maxDoublings  = 13
)

// observe schedules a check of the APIServices that a write concerns.
func (a *aggregator) observe(c engine.Change) {
	switch c.Ref.Kind {
	case apiServiceKind:
		if c.After == nil {
			delete(a.registered, c.Ref.Name)
		} else {
			a.register(apiserver.As[registrationv1.APIService](c.After))
		}
	case "Service", "EndpointSlice":
		for _, name := range slices.Sorted(maps.Keys(a.registered)) {
			if r := a.registered[name]; r.Spec.Service != nil && r.Spec.Service.Namespace == c.Ref.Namespace {
				a.schedule(r, minCheckDelay)
			}
		}
	}
}

func (a *aggregator) register(s *registrationv1.APIService) {
	r := a.registered[s.Name]
	if r == nil {
		if s.Spec.Service == nil && s.Labels["kube-aggregator.kubernetes.io/automanaged"] != "" {
			return
		}
		r = &registration{}
		a.registered[s.Name] = r
	}
	r.APIService = s
	a.schedule(r, minCheckDelay)
}

// schedule replaces the next check of an APIService.
func (a *aggregator) schedule(r *registration, delay time.Duration) {
	r.lastCheck++
	number := r.lastCheck
	point := engine.Point{Process: "kube-apiserver", Verb: "update", Kind: apiServiceKind, Object: r.Name, Detail: "status"}
	a.gate.After(point, delay, func() engine.Outcome {
		if a.registered[r.Name] == r && r.lastCheck == number {
			a.writeCondition(r.APIService, a.check(r))
		}
		return engine.Outcome{Text: "ok"}
	})
}

// check updates what is known about the server of an APIService, and returns the condition Available.
func (a *aggregator) check(r *registration) *registrationv1.APIServiceCondition {
	if r.Spec.Service == nil {
		r.forgetServer()
		return new(helper.NewLocalAvailableAPIServiceCondition())
	}
	address, problem := a.resolve(r.Spec.Service)
	if problem != nil {
		r.forgetServer()
		return problem
	}
	a.onConnect(r.Name)
	request := &engine.Request{Method: http.MethodGet, Path: "/apis/" + r.Spec.Group + "/" + r.Spec.Version}
	location := "https://" + address + request.Path
	answer, err := a.forward(r.APIService, address, request, &user.DefaultInfo{Name: "system:kube-aggregator", Groups: []string{user.SystemPrivilegedGroup}})
	if err == nil && answer.Status >= http.StatusMultipleChoices {
		err = fmt.Errorf("bad status from %s: %d", location, answer.Status)
	}
	if err != nil {
		r.forgetServer()
		a.schedule(r, min(minCheckDelay<<min(r.failures, maxDoublings), maxCheckDelay))
		r.failures++
		return unavailable("FailedDiscoveryCheck", "failing or missing response from %s: %v", location, err)
	}
	r.rememberServer(address, answer.Body)
	a.schedule(r, maxCheckDelay)
	return &registrationv1.APIServiceCondition{Type: registrationv1.Available, Status: registrationv1.ConditionTrue, Reason: "Passed", Message: "all checks passed"}
}

func (r *registration) forgetServer() {
	r.address = ""
	r.isCurrent = false
}

func (r *registration) rememberServer(address string, discovery []byte) {
	var list metav1.APIResourceList
	err := json.Unmarshal(discovery, &list)
	if err == nil {
		r.resources, err = endpoints.ConvertGroupVersionIntoToDiscovery(list.APIResources)
	}
	r.address = address
	r.isCurrent = err == nil
	r.failures = 0
}

func unavailable(reason, format string, args ...any) *registrationv1.APIServiceCondition {
	return &registrationv1.APIServiceCondition{
		Type: registrationv1.Available, Status: registrationv1.ConditionFalse, Reason: reason, Message: fmt.Sprintf(format, args...),
	}
}

// resolve returns the host and port of a Service, or the condition that says why there are none.
func (a *aggregator) resolve(ref *registrationv1.ServiceReference) (string, *registrationv1.APIServiceCondition) {
	subject := fmt.Sprintf("service/%s in %q", ref.Name, ref.Namespace)
	o, err := a.api.Get(engine.Ref{Kind: "Service", Namespace: ref.Namespace, Name: ref.Name})
	if err != nil {
		return "", unavailable("ServiceNotFound", "%s is not present", subject)
	}
	spec := apiserver.As[corev1.Service](o).Spec
	port := ptr.Deref(ref.Port, 443)
	address := net.JoinHostPort(cmp.Or(spec.ClusterIP, spec.ExternalName), fmt.Sprint(port))
	if spec.Type != corev1.ServiceTypeClusterIP {
		return address, nil
	}
	i := slices.IndexFunc(spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	if i < 0 {
		return "", unavailable("ServicePortError", "%s is not listening on port %d", subject, port)
	}
	problem := unavailable("EndpointsNotFound", "cannot find endpointslices for %s", subject)
	for _, o := range a.api.List("EndpointSlice", ref.Namespace) {
		slice := apiserver.As[discoveryv1.EndpointSlice](o)
		if slice.Labels[discoveryv1.LabelServiceName] != ref.Name {
			continue
		}
		if hasReadyEndpoint(slice, spec.Ports[i].Name) {
			return address, nil
		}
		problem = unavailable("MissingEndpoints", "endpointslices for %s have no addresses with port name %q", subject, spec.Ports[i].Name)
	}
	return "", problem
}

func hasReadyEndpoint(slice *discoveryv1.EndpointSlice, portName string) bool {
	isReady := func(e discoveryv1.Endpoint) bool { return ptr.Deref(e.Conditions.Ready, true) }
	isPort := func(p discoveryv1.EndpointPort) bool { return ptr.Deref(p.Name, "") == portName && p.Port != nil }
	return slices.ContainsFunc(slice.Endpoints, isReady) && slices.ContainsFunc(slice.Ports, isPort)
}

// writeCondition updates the status as kube-apiserver's own client, unless the APIService has the condition already.
func (a *aggregator) writeCondition(s *registrationv1.APIService, condition *registrationv1.APIServiceCondition) {
	condition.LastTransitionTime = metav1.NewTime(a.gate.Wall())
	updated := s.DeepCopy()
	helper.SetAPIServiceCondition(updated, *condition)
	if slices.Equal(s.Status.Conditions, updated.Status.Conditions) {
		return
	}
	header := map[string]string{
		"Content-Type": runtime.ContentTypeJSON, "User-Agent": "kube-apiserver", protocol.RemoteUser: user.APIServerUser, "X-Remote-Group": user.SystemPrivilegedGroup,
	}
	path := "/apis/apiregistration.k8s.io/v1/apiservices/" + s.Name + "/status"
	a.api.Serve(&engine.Request{Method: http.MethodPut, Path: path, Header: header, Body: kind.Marshal(updated)})
}
