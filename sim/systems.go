package sim

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// recordKind is the kind of what the systems of stories remember.
const recordKind = "Record"

var recordResource = apiserver.Resource{
	Group: "systems.vmreplay", Version: "v1", Plural: "records", Singular: "record", Kind: recordKind, Namespaced: true, Internal: true,
}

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

// all answers for the records together.
func (s *systems) all(of *story.Records, r *engine.Request) *engine.Response {
	switch r.Method {
	case http.MethodGet:
		list := s.past.list(of.Name, s.world.Engine.Elapsed()-of.Late)
		if of.List != "" {
			return reply(http.StatusOK, map[string]any{of.List: list})
		}
		return reply(http.StatusOK, list)
	case http.MethodPost:
		data, err := object(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if data[of.Key] == nil {
			data[of.Key] = fmt.Sprintf("%s-%d", of.Name, s.past.made(of.Name)+1)
		}
		return s.put(of, fmt.Sprint(data[of.Key]), data, http.StatusCreated)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

func object(r *engine.Request) (data map[string]any, err error) {
	if err := utiljson.Unmarshal(r.Body, &data); err != nil {
		return nil, err
	}
	if data == nil {
		data = map[string]any{}
	}
	return data, nil
}

// one answers for a single record.
func (s *systems) one(of *story.Records, name string, r *engine.Request) *engine.Response {
	api, ref := s.world.API, engine.Ref{Kind: recordKind, Namespace: of.Name, Name: name}
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		if data := s.past.at(ref.Key(), s.world.Engine.Elapsed()-of.Late); data != nil {
			return reply(http.StatusOK, data)
		}
		return reply(http.StatusNotFound, nil)
	case http.MethodDelete:
		return written(http.StatusNoContent, nil, api.Delete(ref, metav1.DeleteOptions{}))
	case http.MethodPut, http.MethodPatch:
		data, err := object(r)
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		if _, err := api.Get(ref); apierrors.IsNotFound(err) && r.Method == http.MethodPut {
			return s.put(of, name, data, http.StatusCreated)
		}
		if r.Method == http.MethodPut {
			patch, err := json.Marshal([]any{map[string]any{"op": "replace", "path": "/data", "value": data}})
			if err != nil {
				return reply(http.StatusBadRequest, err.Error())
			}
			o, err := api.Patch(ref, types.JSONPatchType, patch, "")
			return written(http.StatusOK, o, err)
		}
		patch, err := json.Marshal(map[string]any{"data": data})
		if err != nil {
			return reply(http.StatusBadRequest, err.Error())
		}
		o, err := api.Patch(ref, types.MergePatchType, patch, "")
		return written(http.StatusOK, o, err)
	}
	return reply(http.StatusMethodNotAllowed, nil)
}

// put makes a record.
func (s *systems) put(of *story.Records, name string, data map[string]any, status int) *engine.Response {
	o, err := s.world.API.Create(map[string]any{
		"apiVersion": recordResource.GVK().GroupVersion().String(), "kind": recordKind,
		"metadata": map[string]any{"namespace": of.Name, "name": name}, "data": data,
	})
	return written(status, o, err)
}

// written answers with a record as it was written.
func written(status int, o *apiserver.Object, err error) *engine.Response {
	if failed, ok := err.(apierrors.APIStatus); ok {
		return reply(int(failed.Status().Code), err.Error())
	}
	if err != nil {
		return reply(http.StatusInternalServerError, err.Error())
	}
	if o == nil {
		return reply(status, nil)
	}
	answer := reply(status, o.Content()["data"])
	answer.Version = o.Version()
	return answer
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
