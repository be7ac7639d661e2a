package stubs

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// callOf converts a request to the form that routes and Go handlers take.
func callOf(r *engine.Request) *protocol.HandlerCall {
	query := queryOf(r)
	call := &protocol.HandlerCall{
		Method: r.Method, URL: cmp.Or(r.Header[protocol.ForwardedProto], "http") + "://" + r.Host + r.Path, Header: r.Header, Body: r.Body,
		Connection: query.Get(protocol.StreamID), Close: query.Has(protocol.StreamClosed),
	}
	if !protocol.IsText(r.Method) {
		return call
	}
	if r.Method == protocol.MethodSQL {
		call.Args = []string{r.Asked()}
	}
	args, _ := decodedBody(r.Body).([]any)
	for _, arg := range args {
		call.Args = append(call.Args, fmt.Sprint(arg))
	}
	if call.Args == nil {
		call.Args = strings.Fields(r.Asked())
	}
	return call
}

// decodedBody returns a body as decoded JSON, or else as text.
func decodedBody(body []byte) (value any) {
	if utiljson.Unmarshal(body, &value) != nil {
		return string(body)
	}
	return value
}

// route answers a call with the first route that matches it, and returns nil if there is none.
func (a *applications) route(in *instance, call *protocol.HandlerCall, at string) (*engine.Response, error) {
	var variables map[string]any
	for i := range in.app.Routes {
		route := &in.app.Routes[i]
		if route.Method != call.Method || !matchesRoute(route.Route, at) {
			continue
		}
		var err error
		if variables == nil {
			if variables, err = a.variables(in, call, at); err != nil {
				return nil, fmt.Errorf("%s: %w", in.app.Pos, err)
			}
		}
		answer, err := in.follow(route, variables)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", route.Pos, err)
		}
		if answer != nil {
			a.stubs.Use.Answer(route.Pos)
			return answer, nil
		}
	}
	return nil, nil
}

// variables returns what the expressions of a route can read.
func (a *applications) variables(in *instance, call *protocol.HandlerCall, at string) (map[string]any, error) {
	now := a.stubs.engine.Wall()
	query := map[string]any{}
	args := []any{}
	if address, err := url.Parse(call.URL); err == nil {
		for name, values := range address.Query() {
			query[name] = values[0]
		}
	}
	for _, arg := range call.Args {
		args = append(args, arg)
	}
	if call.Method == protocol.MethodSQL {
		args = args[1:]
	}
	if err := in.initialize(); err != nil {
		return nil, err
	}
	group, err := a.groupOf(in)
	if err != nil {
		return nil, err
	}
	return map[string]any{
		"state": in.state, "shared": in.app.shared, "states": group.states, "pod": in.podContent(), "pods": group.pods, "peers": group.peers, "args": args, "now": now, "uptime": now.Sub(in.started),
		"request": map[string]any{"method": call.Method, "path": at, "query": query, "body": decodedBody(call.Body)},
	}, nil
}

// An instanceGroup holds the running instances of an application in one namespace.
type instanceGroup struct {
	// peers are those of the pods that have the same top-level owner as the instance that answers.
	pods, peers []any
	// states holds the state of each instance, by the name of its pod.
	states map[string]any
}

// groupOf returns the group of an instance, which is empty if the instance has no pod.
func (a *applications) groupOf(in *instance) (instanceGroup, error) {
	g := instanceGroup{pods: []any{}, peers: []any{}, states: map[string]any{}}
	if in.pod == nil {
		return g, nil
	}
	owner := a.stubs.systems.topOwner(in.pod)
	for _, pod := range a.stubs.state.List(fakekit.KindPod, in.pod.Ref().Namespace) {
		if !selects(in.app.Match, pod.Content()) {
			continue
		}
		other := a.instanceIn(in.app, pod)
		if other == nil {
			continue
		}
		if err := other.initialize(); err != nil {
			return g, err
		}
		g.pods, g.states[pod.Ref().Name] = append(g.pods, pod.Content()), other.state
		if a.stubs.systems.topOwner(pod) == owner {
			g.peers = append(g.peers, pod.Content())
		}
	}
	return g, nil
}

func (in *instance) podContent() map[string]any {
	if in.pod == nil {
		return map[string]any{}
	}
	return in.pod.Content()
}

// initialize evaluates the initial state of an instance and of its application, unless it has been.
func (in *instance) initialize() (err error) {
	if in.app.shared == nil {
		if in.app.shared, err = patched(nil, in.app.Shared, nil); err != nil {
			return err
		}
	}
	if in.state == nil {
		in.state, err = patched(nil, in.app.State, map[string]any{"pod": in.podContent(), "shared": in.app.shared, "now": in.started})
	}
	return err
}

// follow changes the state as a route says, and returns its answer. It returns nil if the route's condition
// is false.
func (in *instance) follow(route *scenario.ApplicationRoute, variables map[string]any) (*engine.Response, error) {
	if route.When != "" {
		value, err := expr.Expand(route.When, variables)
		holds, isBool := value.(bool)
		if err == nil && !isBool {
			err = fmt.Errorf("when: expected true or false, found %.50v", value)
		}
		if !holds {
			return nil, err
		}
	}
	state, err := patched(in.state, route.Set, variables)
	if err != nil {
		return nil, err
	}
	if in.app.shared, err = patched(in.app.shared, route.SetShared, variables); err != nil {
		return nil, err
	}
	in.state, variables["state"], variables["shared"] = state, state, in.app.shared
	content, err := expr.Expand(route.Answer, variables)
	if err != nil {
		return nil, err
	}
	if text, ok := content.(string); ok && (protocol.IsText(route.Method) || route.Method == protocol.MethodExec) {
		quoted, _ := json.Marshal(text) // a string always encodes; bare, it could be mistaken for a number
		content = string(quoted)
	}
	answer := routeReply(&route.Route, content)
	if route.ExitCode != 0 {
		answer.Header[exitCodeHeader] = fmt.Sprint(route.ExitCode)
	}
	return answer, checkSize("reply", len(answer.Body))
}

// exitCodeHeader carries the exit code of a route's command.
const exitCodeHeader = "X-Exit-Code"

func checkSize(what string, size int) error {
	if size > protocol.MaxReply {
		return fmt.Errorf("expected a %s of at most %d MiB, found one of %d", what, protocol.MaxReply>>20, size>>20)
	}
	return nil
}

// patched returns a copy of a state with the template of a merge patch applied.
func patched(state, template, variables map[string]any) (map[string]any, error) {
	if state != nil && len(template) == 0 {
		return state, nil
	}
	patch, err := expr.Expand(template, variables)
	if err != nil {
		return nil, err
	}
	state = jsonobj.MergePatch(state, patch.(map[string]any))
	text, err := json.Marshal(state)
	return state, cmp.Or(err, checkSize("state", len(text)))
}

// exec answers a command in a pod with an application, and returns nil if none serves it.
func (a *applications) exec(content map[string]any, command []string) map[string]any {
	for _, app := range a.all {
		if app.Match == "" || !selects(app.Match, content) {
			continue
		}
		pod, err := a.stubs.state.Get(engine.Ref{Kind: fakekit.KindPod, Namespace: fakekit.String(content, "metadata", "namespace"), Name: fakekit.String(content, "metadata", "name")})
		if err != nil {
			return nil
		}
		answer := &engine.Response{Refused: true}
		if in := a.instanceIn(app, pod); in != nil {
			answer = a.serve(in, &protocol.HandlerCall{Method: protocol.MethodExec, Args: command}, strings.Join(command, " "))
		}
		if answer != nil {
			return execResult(answer)
		}
	}
	return nil
}

func execResult(answer *engine.Response) map[string]any {
	output, isText := decodedBody(answer.Body).(string)
	if !isText {
		output = string(answer.Body)
	}
	switch code := answer.Header[exitCodeHeader]; {
	case answer.Refused:
		return map[string]any{"stderr": "the container is not running", "exitCode": 1}
	case code != "":
		return map[string]any{"stderr": output, "exitCode": json.Number(code)}
	case answer.Status >= http.StatusBadRequest:
		return map[string]any{"stderr": output, "exitCode": 1}
	}
	return map[string]any{"stdout": output}
}
