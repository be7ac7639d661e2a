package stubs

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// applications runs the stateful fakes of given.applications.
type applications struct {
	stubs       *ScenarioStubs
	all         []*application
	journal     protocol.HandlerJournal
	connections map[string]*instance     // the connections that Go handlers serve
	lastUsed    map[string]time.Duration // when each of those connections was last served, while it is open
}

// An application is one entry of given.applications during a run.
type application struct {
	*scenario.Application
	shared    map[string]any
	instances map[string]*instance // by pod UID; the key is "" for an application without pods
	failure   string               // why the fake is broken, or ""
}

// An instance is an application between one start of its container and the next.
type instance struct {
	app      *application
	id       string
	pod      *apiserver.Object // the latest revision; nil for an application without pods
	started  time.Time
	state    map[string]any // nil until a route needs it
	crashed  bool           // its container has exited, although the pod's status may not say so yet
	contacts int            // the number of calls to its Go handler
}

func newApplications(all *ScenarioStubs) *applications {
	a := &applications{stubs: all, connections: map[string]*instance{}, lastUsed: map[string]time.Duration{}}
	for i := range all.given.Applications {
		a.all = append(a.all, &application{Application: &all.given.Applications[i], instances: map[string]*instance{}})
	}
	return a
}

// instanceIn returns the instance of an application in a pod, or nil if it does not run.
func (a *applications) instanceIn(app *application, o *apiserver.Object) *instance {
	pod := podOf(o)
	status, running := a.stubs.containerOf(pod, app.Container)
	if !running {
		return nil
	}
	id := fmt.Sprint(pod.UID, " ", status.RestartCount)
	in := app.instances[string(pod.UID)]
	if in == nil || in.id != id {
		in = &instance{app: app, id: id, started: pod.CreationTimestamp.Time}
		if status.State.Running != nil {
			in.started = status.State.Running.StartedAt.Time
		}
		app.instances[string(pod.UID)] = in
	}
	in.pod = o
	if in.crashed {
		return nil
	}
	return in
}

// find returns the application that a request is for, and the instance that receives the request. The
// application is nil if none matches, and the instance is nil if none runs. A Service sends a request to
// its first ready pod, but an open connection stays with its pod.
func (a *applications) find(r *engine.Request, d *destination) (*application, *instance) {
	if in := a.connections[queryOf(r).Get(protocol.StreamID)]; in != nil && r.Method == protocol.MethodTCP {
		if in.pod == nil {
			return in.app, in
		}
		if pod, err := a.stubs.state.Get(in.pod.Ref()); err != nil || a.instanceIn(in.app, pod) != in {
			return in.app, nil
		}
		return in.app, in
	}
	for _, app := range a.all {
		pods, matches := a.stubs.reach(app.Target, app.Container, d)
		if !matches {
			continue
		}
		if app.Match == "" {
			if app.instances[""] == nil {
				app.instances[""] = &instance{app: app, started: a.stubs.engine.Wall().Add(-a.stubs.engine.Elapsed())}
			}
			return app, app.instances[""]
		}
		for _, pod := range pods {
			if in := a.instanceIn(app, pod); in != nil {
				return app, in
			}
		}
		return app, nil
	}
	return nil, nil
}

func queryOf(r *engine.Request) url.Values {
	_, query, _ := strings.Cut(r.Path, "?")
	values, _ := url.ParseQuery(query) // holds the parameters that are well-formed
	return values
}

// Callee returns the name of the faked pod that a request is for, or "".
func (s *ScenarioStubs) Callee(r *engine.Request) string {
	if len(s.applications.all) == 0 {
		return ""
	}
	d := s.systems.resolve(r)
	switch app, _ := s.applications.find(r, d); {
	case app == nil || app.Match == "":
		return ""
	case d.byIP && d.service == nil && len(d.pods) == 1:
		return engine.PodCallee(app.Name, d.pods[0].Ref().Key()+":"+strconv.Itoa(d.port))
	default:
		return engine.PodCallee(app.Name, r.Host)
	}
}

// RestartCallee makes the containers of the faked pod that a request is for exit, and reports whether it did.
func (s *ScenarioStubs) RestartCallee(r *engine.Request) bool {
	_, in := s.applications.find(r, s.systems.resolve(r))
	if in == nil || in.pod == nil || podOf(in.pod).Spec.RestartPolicy != corev1.RestartPolicyAlways {
		return false
	}
	return s.FailContainers(in.pod.Ref())
}

// FailContainers makes the containers of a pod exit, and reports whether they were running. Their
// applications stop at once, before the kubelet notices.
func (s *ScenarioStubs) FailContainers(ref engine.Ref) bool {
	if !s.nodes.FailContainers(ref.Key()) {
		return false
	}
	if pod, err := s.state.Get(ref); err == nil {
		for _, app := range s.applications.all {
			if in := s.applications.instanceIn(app, pod); in != nil {
				in.crashed = true
			}
		}
	}
	return true
}

// serve answers a request with the routes of an instance, or else with its handler. It returns nil if
// neither serves the request.
func (a *applications) serve(in *instance, call *protocol.HandlerCall, at string) *engine.Response {
	if in.app.failure != "" {
		return &engine.Response{Refused: true}
	}
	answer, err := a.route(in, call, at)
	if answer == nil && err == nil && in.app.Handler != "" {
		answer, err = a.handle(in, call)
	}
	if err != nil {
		where := strings.ToLower(call.Method) + " " + at
		if in.pod != nil {
			where += " in pod " + in.pod.Ref().Key()
		}
		in.app.failure = fmt.Sprintf("%.200s: %v", where, err)
		return &engine.Response{Refused: true}
	}
	if answer == nil && call.Method == protocol.ToConnect {
		return reply(http.StatusOK, nil)
	}
	return answer
}

// handle passes a call to the Go handler of an instance.
func (a *applications) handle(in *instance, call *protocol.HandlerCall) (*engine.Response, error) {
	call.Application, call.Instance = in.app.Name, in.id
	in.contacts++
	if in.contacts == 1 && in.pod != nil {
		call.Pod = in.pod.JSON()
	}
	if call.Method == protocol.ToConnect {
		call.Connection = strconv.Itoa(len(a.connections) + 1)
	}
	var answer *protocol.HandlerReply
	err := protocol.ErrNobody
	if a.stubs.post != nil {
		answer, err = a.journal.Send(a.stubs.post, *call)
	}
	switch {
	case errors.Is(err, protocol.ErrNobody):
		return nil, errors.New("expected a controller that is built with the handler, found none: it needs a controller of type tree, and under go test a call of replaytest.Handle")
	case err != nil: // its text is a dump of all goroutines
		return nil, errors.New("the handler loops without blocking, or ended the controller's process")
	case answer.Failure != "":
		return nil, errors.New(answer.Failure)
	case answer.Status == 0:
		return nil, nil
	case answer.Stream:
		a.connections[call.Connection] = in
		a.lastUsed[call.Connection] = a.stubs.engine.Elapsed()
		answer.Header = map[string]string{protocol.StreamID: call.Connection}
		if answer.Closed {
			answer.Header[protocol.StreamClosed] = "true"
			delete(a.lastUsed, call.Connection)
		}
	}
	return &engine.Response{Status: answer.Status, Header: answer.Header, Body: answer.Body}, nil
}

// advice returns one Advice for each fake that failed.
func (a *applications) advice() (all []run.Advice) {
	for _, app := range a.all {
		if app.failure != "" {
			all = append(all, run.Advice{Kind: run.BrokenApplication, Subject: app.Name, Names: []string{app.failure}})
		}
	}
	return all
}

// selectsPods reports whether any fake or stub of a scenario is addressed by its pods.
func selectsPods(g *scenario.Given) bool {
	return slices.ContainsFunc(g.Applications, func(a scenario.Application) bool { return a.Match != "" }) ||
		slices.ContainsFunc(g.Systems, func(s scenario.System) bool { return s.Match != "" })
}

// isDisconnected reports whether a request is on a connection that an outage of the application has closed.
func (a *applications) isDisconnected(application string, r *engine.Request) bool {
	return r.Method == protocol.MethodTCP && a.stubs.engine.WasDownSince(application, a.lastUsed[queryOf(r).Get(protocol.StreamID)])
}

// closeDisconnected closes the handlers' ends of the connections that an outage has broken. A handler would otherwise keep
// its session, and its goroutine would count as a leak of the controller.
func (a *applications) closeDisconnected() {
	var broken []string
	for id, used := range a.lastUsed {
		if a.stubs.engine.WasDownSince(a.connections[id].app.Name, used) {
			broken = append(broken, id)
		}
	}
	slices.Sort(broken)
	for _, id := range broken {
		in := a.connections[id]
		call := protocol.HandlerCall{Application: in.app.Name, Instance: in.id, Method: protocol.MethodTCP, Connection: id, Close: true}
		// The call fails while no process hosts the handler, and is then repeated at the next step.
		if _, err := a.journal.Send(a.stubs.post, call); !errors.Is(err, protocol.ErrNobody) {
			delete(a.lastUsed, id)
		}
	}
}
