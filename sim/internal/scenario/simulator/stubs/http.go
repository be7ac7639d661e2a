package stubs

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// systemStubs answers requests to the external systems that a scenario declares under
// given.systems.
type systemStubs struct {
	stubs   *ScenarioStubs
	history recordHistory
	// unanswered holds the requests that no stub answered.
	unanswered map[scenario.Target][]run.Route
	behind     map[scenario.Target]scenario.Target // the pods that these requests went to
	peers      map[string]bool                     // hosts that a process of this run serves
	deleted    map[string][]*apiserver.Object      // the deleted objects, by kind
}

func newSystemStubs(all *ScenarioStubs) *systemStubs {
	s := &systemStubs{stubs: all, history: recordHistory{}, unanswered: map[scenario.Target][]run.Route{}, behind: map[scenario.Target]scenario.Target{}, peers: map[string]bool{}, deleted: map[string][]*apiserver.Object{}}
	all.api.Observe(func(c engine.Change) {
		if c.Ref.Kind == recordKind {
			s.history.add(c, all.engine.Elapsed())
		}
		if last, ok := c.Before.(*apiserver.Object); ok && c.After == nil {
			s.deleted[c.Ref.Kind] = append(s.deleted[c.Ref.Kind], last)
		}
	})
	return s
}

// serve answers a request to a host other than the API server.
func (s *systemStubs) serve(r *engine.Request) *engine.Response {
	at, to := r.Asked(), s.resolve(r)
	s.stubs.Use.Ask(at)
	answer, known := s.stubbed(r, to)
	if answer != nil {
		return answer
	}
	pods := s.podsAt(to)
	ask, target := routeFor(r.Method, state.WithoutSuffixes(at)), to.target(pods)
	if !known {
		if answer := s.stubs.forwardToPeer(r); answer != nil {
			s.peers[r.Host] = true
			delete(s.unanswered, target) // earlier requests came before the process was listening
			return answer
		}
		if s.peers[r.Host] || to.isEmpty() && selectsPods(s.stubs.given) {
			return &engine.Response{Refused: true}
		}
	}
	s.behind[target] = cmp.Or(s.behind[target], pods)
	if general := (run.Route{Keyword: ask.Keyword, Target: podAddress.ReplaceAllString(ask.Target, "*")}); !slices.Contains(s.unanswered[target], general) {
		s.unanswered[target] = append(s.unanswered[target], general)
	}
	if !known {
		return &engine.Response{Refused: true}
	}
	status := http.StatusNotFound
	if r.Method == protocol.MethodRPC {
		status = http.StatusNotImplemented
	}
	return reply(status, "no route of the scenario answers "+inResponse(ask, r.Method))
}

// stubbed returns the answer of an application or a stub, or nil. known reports whether one of them is at
// the request's address.
func (s *systemStubs) stubbed(r *engine.Request, to *destination) (answer *engine.Response, known bool) {
	at := r.Asked()
	if app, in := s.stubs.applications.find(r, to); in != nil && !s.stubs.applications.isDisconnected(app.Name, r) {
		answer, known = s.stubs.applications.serve(in, callOf(r), at), true
	} else if app != nil {
		return &engine.Response{Refused: true}, true
	}
	for i := 0; answer == nil && i < len(s.stubs.given.Systems); i++ {
		system := &s.stubs.given.Systems[i]
		pods, matches := s.stubs.reach(system.Target(), "", to)
		known = known || matches
		switch {
		case !matches:
		case system.Match != "" && len(pods) == 0:
			answer = &engine.Response{Refused: true}
		case r.Method == protocol.ToConnect:
			answer = reply(http.StatusOK, nil)
		default:
			answer = s.answer(system, r, at)
		}
	}
	return answer, known
}

// routeFor returns the route that would answer a request, or the zero Route if none can. A client
// that only connects has not sent a request yet, so its route is a wildcard.
func routeFor(method, at string) run.Route {
	switch {
	case method == protocol.ToConnect && at == "/":
		return run.Route{}
	case method == protocol.ToConnect && at == "/grpc":
		return run.Route{Keyword: "grpc", Target: "/*/*"}
	case method == protocol.ToConnect:
		return run.Route{Keyword: strings.TrimPrefix(at, "/"), Target: "*"}
	}
	return run.Route{Keyword: strings.ToLower(method), Target: at}
}

// inResponse formats a route for the body of an error response. Controllers log that body and logs
// are hashed into the IDs of findings, so the format must not change.
func inResponse(r run.Route, method string) string {
	if protocol.IsText(method) {
		return r.Keyword + ": " + strconv.Quote(r.Target)
	}
	return r.Keyword + ": " + r.Target
}

// ordinal matches the index in the host name of a StatefulSet's pod, and podAddress matches any pod
// IP.
var (
	ordinal    = regexp.MustCompile(`-\d+\.`)
	podAddress = regexp.MustCompile(`\b` + regexp.QuoteMeta(kubelet.PodNetwork) + `\d+\.\d+`)
)

// hostPattern replaces the parts of a host that vary between pods and runs with wildcards.
func hostPattern(host string) string {
	return podAddress.ReplaceAllString(ordinal.ReplaceAllString(state.WithoutSuffixes(host), "-*."), kubelet.PodNetwork+"*")
}

func (s *systemStubs) answer(system *scenario.System, r *engine.Request, at string) *engine.Response {
	for _, route := range system.Routes {
		if route.Method == r.Method && matchesRoute(route, at) {
			s.stubs.Use.Answer(route.Pos)
			return routeReply(&route, route.Answer)
		}
	}
	for i := range system.Records {
		of := &system.Records[i]
		switch folder, name := path.Split(at); {
		case at == of.Path:
			s.stubs.Use.Answer(of.Pos)
			return s.serveCollection(of, r)
		case folder == of.Path+"/" && name != "":
			s.stubs.Use.Answer(of.Pos)
			return s.serveRecord(of, name, r)
		}
	}
	return nil
}

// routeReply builds the response of a route with the given body.
func routeReply(route *scenario.Route, content any) *engine.Response {
	answer := reply(route.Status, content)
	if answer.Header == nil {
		answer.Header = map[string]string{}
	}
	for name, value := range route.Header {
		answer.Header[http.CanonicalHeaderKey(name)] = value
	}
	return answer
}

// matchesRoute reports whether a route matches the path, SQL statement or command of a request.
func matchesRoute(route scenario.Route, at string) bool {
	if protocol.IsText(route.Method) || route.Method == protocol.MethodExec {
		return wildcard.Match(strings.ToLower(strings.Join(strings.Fields(route.Path), " ")), strings.ToLower(at))
	}
	same, err := path.Match(route.Path, at)
	return same && err == nil
}

// reply builds a response. A string is sent as plain text, and any other content as JSON.
func reply(status int, content any) *engine.Response {
	if content == nil {
		return &engine.Response{Status: status}
	}
	text, isText := content.(string)
	body, kind := []byte(text), "text/plain"
	if !isText {
		var err error
		if body, err = json.Marshal(content); err != nil {
			return reply(http.StatusInternalServerError, err.Error())
		}
		kind = "application/json"
	}
	return &engine.Response{Status: status, Header: map[string]string{"Content-Type": kind, "Content-Length": strconv.Itoa(len(body))}, Body: body}
}

// advice returns one Advice for each host that left requests unanswered.
func (s *systemStubs) advice() (all []run.Advice) {
	for target, routes := range s.unanswered {
		a := adviceAbout(target)
		a.Kind, a.Pods = run.UnsupportedProtocol, s.behind[target]
		if !slices.Contains(routes, run.Route{}) {
			a.Kind, a.Routes = run.UnansweredHost, slices.SortedFunc(slices.Values(routes), func(a, b run.Route) int { return strings.Compare(a.String(), b.String()) })
		}
		all = append(all, a)
	}
	slices.SortFunc(all, func(a, b run.Advice) int { return strings.Compare(a.Subject, b.Subject) })
	return all
}

// forwardToPeer sends the request to the process of this run that serves its host. It returns nil
// if there is none.
func (s *ScenarioStubs) forwardToPeer(r *engine.Request) *engine.Response {
	if s.post == nil {
		return nil
	}
	scheme := cmp.Or(r.Header[protocol.ForwardedProto], "http")
	answer, err := s.post(protocol.Letter{Method: r.Method, URL: scheme + "://" + r.Host + r.Path, Header: r.Header, Body: r.Body})
	switch {
	case errors.Is(err, protocol.ErrNobody), errors.Is(err, protocol.ErrDown): // the process that is down may not be the one for this host
		return nil
	case errors.Is(err, protocol.ErrUnanswered):
		panic(engine.ErrUnanswered)
	case err != nil:
		return reply(http.StatusGatewayTimeout, err.Error())
	}
	return &engine.Response{Status: answer.Status, Header: answer.Header, Body: answer.Body}
}

// adviceAbout returns an Advice, without its Kind, about requests to a target.
func adviceAbout(t scenario.Target) run.Advice {
	a := run.Advice{Subject: t.Host, Service: t.Service, Match: t.Match, Port: t.Port}
	switch {
	case t.Service != "":
		a.Subject = fmt.Sprintf("port %d of the Service %s", t.Port, t.Service)
	case t.Match != "":
		a.Subject = fmt.Sprintf("port %d of the pods with %s", t.Port, t.Match)
	}
	return a
}
