package world

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// systems are those of a story in a run.
type systems struct {
	world *World
	past  past
	// unanswered are the requests that nobody answered, by host, both as patterns.
	unanswered map[string][]Route
	neighbours map[string]bool // hosts that are programs of the run
}

func newSystems(w *World) *systems {
	s := &systems{world: w, past: past{}, unanswered: map[string][]Route{}, neighbours: map[string]bool{}}
	w.API.Observe(func(c engine.Change) {
		if c.Ref.Kind == recordKind {
			s.past.add(c, w.Engine.Elapsed())
		}
	})
	return s
}

// serve answers a request to somebody else than the API server.
func (s *systems) serve(r *engine.Request) *engine.Response {
	at := r.Asked()
	known := false
	for i := range s.world.Story.Given.Systems {
		system := &s.world.Story.Given.Systems[i]
		if !isAt(system.Host, r.Host) {
			continue
		}
		known = true
		if r.Method == lockstep.ToConnect {
			return reply(http.StatusOK, nil)
		}
		if answer := s.answer(system, r, at); answer != nil {
			return answer
		}
	}
	ask, host := question(r.Method, generated.ReplaceAllString(at, "-*")), alike(r.Host)
	if !known {
		if answer := s.world.neighbour(r); answer != nil {
			s.neighbours[r.Host] = true
			delete(s.unanswered, host) // it was not up yet
			return answer
		}
		if s.neighbours[r.Host] {
			return &engine.Response{Refused: true}
		}
	}
	if !slices.Contains(s.unanswered[host], ask) {
		s.unanswered[host] = append(s.unanswered[host], ask)
	}
	if !known {
		return &engine.Response{Refused: true}
	}
	status := http.StatusNotFound
	if r.Method == lockstep.MethodRPC {
		status = http.StatusNotImplemented
	}
	return reply(status, "no route of the scenario answers "+ask.inResponse(r.Method))
}

// question returns the route that would answer a request, or the zero Route if none can. A client that
// only connects has not sent a request yet, so its route is a wildcard.
func question(method, at string) Route {
	switch {
	case method == lockstep.ToConnect && at == "/":
		return Route{}
	case method == lockstep.ToConnect && at == "/grpc":
		return Route{"grpc", "/*/*"}
	case method == lockstep.ToConnect:
		return Route{strings.TrimPrefix(at, "/"), "*"}
	}
	return Route{strings.ToLower(method), at}
}

// inResponse formats a route for the body of an error response. Controllers log that body and cause IDs
// digest logs, so the format must not change.
func (r Route) inResponse(method string) string {
	if lockstep.IsText(method) {
		return r.Keyword + ": " + strconv.Quote(r.Target)
	}
	return r.Keyword + ": " + r.Target
}

// generated is what a name ends in that somebody made up, as generateName does. It is another
// one in each run, and a story names it with a star.
var generated = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{5}\b`)

// ordinal is what tells the pods of a StatefulSet apart in the names of their hosts, and address
// is that of any pod.
var (
	ordinal = regexp.MustCompile(`-\d+\.`)
	address = regexp.MustCompile(`^` + regexp.QuoteMeta(kubelet.PodNetwork) + `\d+\.\d+`)
)

// alike is a pattern for a host and others like it.
func alike(host string) string {
	return address.ReplaceAllString(ordinal.ReplaceAllString(generated.ReplaceAllString(host, "-*"), "-*."), kubelet.PodNetwork+"*")
}

// isAt says whether a request's host is one that a story names.
func isAt(pattern, host string) bool {
	if !strings.Contains(pattern, ":") {
		host, _, _ = strings.Cut(host, ":")
	}
	same, err := path.Match(pattern, host)
	return same && err == nil
}

func (s *systems) answer(system *story.System, r *engine.Request, at string) *engine.Response {
	for _, route := range system.Routes {
		if route.Method == r.Method && asks(route, at) {
			answer := reply(route.Status, route.Answer)
			if answer.Header == nil {
				answer.Header = map[string]string{}
			}
			for name, value := range route.Header {
				answer.Header[http.CanonicalHeaderKey(name)] = value
			}
			return answer
		}
	}
	for i := range system.Records {
		of := &system.Records[i]
		switch folder, name := path.Split(at); {
		case at == of.Path:
			return s.all(of, r)
		case folder == of.Path+"/" && name != "":
			return s.one(of, name, r)
		}
	}
	return nil
}

// asks says whether a route is for what is asked of it.
func asks(route story.Route, at string) bool {
	if lockstep.IsText(route.Method) {
		return fits(strings.ToLower(strings.Join(strings.Fields(route.Path), " ")), strings.ToLower(at))
	}
	same, err := path.Match(route.Path, at)
	return same && err == nil
}

// reply is an answer: a text as it is, all else as JSON.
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
func (s *systems) advice() (all []Advice) {
	for _, host := range slices.Sorted(maps.Keys(s.unanswered)) {
		if slices.Contains(s.unanswered[host], Route{}) {
			all = append(all, Advice{Kind: UnsupportedProtocol, Subject: host})
			continue
		}
		routes := slices.SortedFunc(slices.Values(s.unanswered[host]), func(a, b Route) int { return strings.Compare(a.String(), b.String()) })
		all = append(all, Advice{Kind: UnansweredHost, Subject: host, Routes: routes})
	}
	return all
}

// neighbour has another program of the run answer, if one that runs is behind the request's host.
func (w *World) neighbour(r *engine.Request) *engine.Response {
	if w.post == nil {
		return nil
	}
	scheme := cmp.Or(r.Header[lockstep.ForwardedProto], "http")
	answer, err := w.post(lockstep.Letter{Method: r.Method, URL: scheme + "://" + r.Host + r.Path, Header: r.Header, Body: r.Body})
	switch {
	case errors.Is(err, lockstep.ErrNobody), errors.Is(err, lockstep.ErrDown): // or it is another one that is down
		return nil
	case errors.Is(err, lockstep.ErrUnanswered):
		panic(engine.ErrUnanswered)
	case err != nil:
		return reply(http.StatusGatewayTimeout, err.Error())
	}
	return &engine.Response{Status: answer.Status, Header: answer.Header, Body: answer.Body}
}
