package stubs

import (
	"cmp"
	"net"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A destination is what the host of a request stands for in the cluster.
type destination struct {
	host    string
	port    int
	byIP    bool
	service *corev1.Service // nil unless the host is a Service
	// pods holds the pod that the host names, or all that the Service selects.
	pods []*apiserver.Object
	// gone reports that the address belonged to a pod or Service that was deleted.
	gone bool
}

func podOf(o *apiserver.Object) *corev1.Pod { return apiserver.As[corev1.Pod](o) }

// resolve finds the Service or pod at the host of a request, as the cluster's DNS and network would.
func (s *systemStubs) resolve(r *engine.Request) *destination {
	name, port, err := net.SplitHostPort(r.Host)
	if err != nil {
		name, port = r.Host, map[string]string{"https": "443"}[r.Header[protocol.ForwardedProto]]
	}
	d := &destination{host: r.Host, byIP: net.ParseIP(name) != nil}
	d.port, _ = strconv.Atoi(cmp.Or(port, "80")) // 0 matches no port
	pods, services := s.stubs.state.List(fakekit.KindPod, ""), s.stubs.state.List("Service", "")
	if !d.byIP {
		d.findName(name, pods, services)
	} else if !d.findAddress(name, pods, services) {
		d.gone = d.findAddress(name, s.deleted[fakekit.KindPod], s.deleted["Service"])
	}
	return d
}

func (d *destination) findAddress(ip string, pods, services []*apiserver.Object) bool {
	for _, o := range pods {
		if podOf(o).Status.PodIP == ip {
			d.pods = append(d.pods, o) // pods in the host's network share an address
		}
	}
	for _, o := range services {
		if service := apiserver.As[corev1.Service](o); service.Spec.ClusterIP == ip {
			d.setService(service, pods)
		}
	}
	return d.service != nil || d.pods != nil
}

// findName resolves SERVICE and POD.SERVICE, either with or without the namespace and the cluster's domain.
func (d *destination) findName(host string, pods, services []*apiserver.Object) {
	host, _, _ = strings.Cut(strings.TrimSuffix(host, ".")+".", ".svc.")
	host = strings.TrimSuffix(host, ".")
	first, rest, _ := strings.Cut(host, ".")
	for _, o := range services {
		service := apiserver.As[corev1.Service](o)
		names := []string{service.Name, service.Name + "." + service.Namespace}
		switch {
		case slices.Contains(names, host):
			d.setService(service, pods)
			return
		case slices.Contains(names, rest):
			d.pods = slices.DeleteFunc(selectedBy(service, pods), func(o *apiserver.Object) bool { return cmp.Or(podOf(o).Spec.Hostname, podOf(o).Name) != first })
			d.gone = len(d.pods) == 0
		}
	}
}

func (d *destination) setService(service *corev1.Service, pods []*apiserver.Object) {
	d.service = service
	d.pods = selectedBy(service, pods)
	d.gone = false
}

func selectedBy(service *corev1.Service, pods []*apiserver.Object) (selected []*apiserver.Object) {
	for _, o := range pods {
		if pod := podOf(o); len(service.Spec.Selector) > 0 && pod.Namespace == service.Namespace && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			selected = append(selected, o)
		}
	}
	return selected
}

// isEmpty reports whether the host is a name or address for pods, of which none exists.
func (d *destination) isEmpty() bool {
	return d.gone || d.service != nil && len(d.service.Spec.Selector) > 0 && len(d.pods) == 0
}

// podPort returns the port of a pod at which the request arrives, or 0.
func (d *destination) podPort(pod *corev1.Pod) int {
	if d.service == nil || d.service.Spec.ClusterIP == corev1.ClusterIPNone {
		return d.port
	}
	for _, p := range d.service.Spec.Ports {
		if int(p.Port) != d.port {
			continue
		}
		for _, c := range pod.Spec.Containers {
			for _, named := range c.Ports {
				if named.Name != "" && named.Name == p.TargetPort.StrVal {
					return int(named.ContainerPort)
				}
			}
		}
		return cmp.Or(p.TargetPort.IntValue(), d.port)
	}
	return 0
}

// reach reports whether a request is for a target. For a target that selects pods it also returns those that
// can receive the request, which may be none.
func (s *ScenarioStubs) reach(t scenario.Target, container string, d *destination) (pods []*apiserver.Object, matches bool) {
	switch {
	case t.Host != "":
		return nil, run.MatchesHost(t.Host, d.host)
	case t.Service != "":
		if d.service == nil || t.Port != 0 && t.Port != d.port {
			return nil, false
		}
		same, _ := path.Match(t.Service, d.service.Name) // a malformed pattern matches nothing
		return nil, same
	}
	for _, o := range d.pods {
		pod := podOf(o)
		if !selects(t.Match, o.Content()) || t.Port != 0 && t.Port != d.podPort(pod) {
			continue
		}
		matches = true
		if _, running := s.containerOf(pod, container); running && !d.gone && (d.service == nil || isEndpoint(d.service, pod)) {
			pods = append(pods, o)
		}
	}
	return pods, matches
}

func isEndpoint(service *corev1.Service, pod *corev1.Pod) bool {
	return service.Spec.PublishNotReadyAddresses || pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// containerOf returns the status of a pod's container, by default the first, and whether it runs and can be
// reached. A pod that a scenario declares as running needs no container statuses.
func (s *ScenarioStubs) containerOf(pod *corev1.Pod, name string) (status corev1.ContainerStatus, running bool) {
	if name == "" && len(pod.Spec.Containers) > 0 {
		name = pod.Spec.Containers[0].Name
	}
	running = len(pod.Status.ContainerStatuses) == 0 && pod.Status.Phase == corev1.PodRunning
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if c.Name == name {
			status, running = c, c.State.Running != nil
		}
	}
	return status, running && s.nodes.DisconnectedFor(pod.Spec.NodeName) == 0
}

// trailingOrdinal matches the index in the name of one of several Services or pods.
var trailingOrdinal = regexp.MustCompile(`-\d+$`)

// target returns the name by which a stub can match the destination in other runs too. An IP address may
// differ between runs, so target replaces it with a Service or a pod selector. pods is the result of podsAt.
func (d *destination) target(pods scenario.Target) scenario.Target {
	switch {
	case d.byIP && d.service != nil:
		name := trailingOrdinal.ReplaceAllString(state.WithoutSuffixes(d.service.Name), "-*")
		return scenario.Target{Service: name, Port: d.port}
	case d.byIP && pods.Match != "":
		return pods
	}
	return scenario.Target{Host: hostPattern(d.host)}
}

// podsAt returns a target that selects the pods at a destination, or the zero Target if there is none.
func (s *systemStubs) podsAt(d *destination) scenario.Target {
	if len(d.pods) > 0 {
		if match := s.selectorFor(d.pods[0]); match != "" {
			return scenario.Target{Match: match, Port: d.podPort(podOf(d.pods[0]))}
		}
	}
	return scenario.Target{}
}

// Name returns the name by which an outage refers to a stub.
func Name(s *scenario.System) string { return cmp.Or(s.Host, s.Service, s.Match) }

// SystemsAt implements engine.Config.SystemsAt.
func (s *ScenarioStubs) SystemsAt(r *engine.Request) (names []string) {
	if r.Method == protocol.MethodFunc || r.Method == protocol.MethodFuncNoError {
		return nil
	}
	to := s.systems.resolve(r)
	for i := range s.given.Applications {
		app := &s.given.Applications[i]
		if _, matches := s.reach(app.Target, app.Container, to); matches {
			names = append(names, app.Name)
		}
	}
	for i := range s.given.Systems {
		stub := &s.given.Systems[i]
		if _, matches := s.reach(stub.Target(), "", to); matches {
			names = append(names, Name(stub))
		}
	}
	return names
}
