package scenario

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Application is a stateful fake of a program that controllers call. It has one instance for each pod
// that Match selects, or a single one at Host or Service.
type Application struct {
	Name string
	Target
	Container     string         // the container whose restart loses the state; "" for the first
	State, Shared map[string]any // templates of the initial state of an instance, and of all instances together
	Routes        []ApplicationRoute
	Handler       string // the absolute path of a Go file that answers what Routes do not, or ""
	Pos           Pos
}

// An ApplicationRoute is a Route that reads and sets state. Its Answer is a template.
type ApplicationRoute struct {
	Route
	When           string         // a template of a condition, or ""
	Set, SetShared map[string]any // templates of merge patches
	ExitCode       int
}

func (d *document) applications(to *[]Application) syntax.Field {
	return syntax.List(d.Reader, "applications", "stateful fakes of the programs that controllers call, usually one instance for each pod", to, d.application).Explained(
		`An instance answers at the pod's IP address and DNS names, behind the Services that select it while it is ready, and to exec. It refuses connections while its container does not run, and starts again with the initial state when the container restarts or the pod is replaced. The first matching route answers; other requests go to the handler, and then to the stubs under systems and exec. Strings and keys in state, shared, set, setShared and answer may hold CEL expressions in ${...}, over state, shared, pod, pods (the application's running pods in the namespace), states (their states, by pod name), peers (those of pods that have the same top-level owner as this pod, sorted by name), request (method, path, query and body), args (the words of a command, or the arguments of an SQL statement), now and uptime. A fake that fails is reported, and refuses connections for the rest of the run.`,
		`given:
  applications:
    - name: db
      match: app=db
      port: 6379
      container: server
      state: {role: master}
      shared: {failovers: 0}
      routes:
        - {redis: "REPLICAOF NO ONE", set: {role: master}, setShared: {failovers: "${shared.failovers + 1}"}}
        - {redis: "REPLICAOF *", set: {role: slave, master: "${args[1]}"}}
        - {redis: "INFO *", answer: "role:${state.role}"}
        - {get: /ready, when: "uptime < duration('5s')", status: 503}
        - {exec: "dbctl check", answer: damaged, exitCode: 1}
    - {name: broker, service: broker, routes: [{get: /healthz}]}
    # In vmreplay.yaml only: {name: queue, match: app=queue, handler: fakes/queue.go}`)
}

func (d *document) application(a *Application) syntax.Mapping {
	return syntax.Mapping{What: "the application", At: &a.Pos, Fields: slices.Concat(
		syntax.Fields{d.Text("name", "the name of the application in traces and messages", &a.Name).Needed()},
		d.target(&a.Host, &a.Service, &a.Match, &a.Port),
		syntax.Fields{
			d.Text("container", "the container that runs the application; defaults to the pod's first", &a.Container),
			d.template(d.Tree("state", "the state with which each instance starts", &a.State), func() any { return a.State }),
			d.template(d.Tree("shared", "the initial value of the state that all instances share, which survives their restarts", &a.Shared), func() any { return a.Shared }),
			syntax.List(d.Reader, "routes", "responses, and how they change the state", &a.Routes, d.applicationRoute),
			d.Name("handler", "in vmreplay.yaml, a Go file with a function New that returns the handler of a pod; it is compiled into the controller", &a.Handler, func(n syntax.Name) { a.Handler = d.handlerFile(n) }),
		}), Rules: targetRules()}
}

// handlerFile returns the absolute path of a handler. A scenario cannot name one, because findings are
// copies of scenarios in other folders.
func (d *document) handlerFile(n syntax.Name) string {
	if d.load != nil {
		d.Errorf(n.Pos, "handler: expected it in vmreplay.yaml, found it in a scenario: move the application there")
		return ""
	}
	path := filepath.FromSlash(n.Text)
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(n.Pos.File), path)
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || filepath.Ext(path) != ".go" {
		d.Errorf(n.Pos, "handler: expected a Go file, found none at %s: the path is relative to this file", path)
	}
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// template makes a field check the expressions in its value.
func (d *document) template(f syntax.Field, value func() any) syntax.Field {
	return f.Then(func(n *yaml.Node) {
		if err := expr.CheckTemplate(value()); err != nil {
			d.Errorf(d.Pos(n), "%s: %v", f.Name, err)
		}
	})
}

func (d *document) applicationRoute(r *ApplicationRoute) syntax.Mapping {
	m := d.route(&r.Route)
	last := len(m.Fields) - 1
	m.Fields[last] = d.template(m.Fields[last], func() any { return r.Answer })
	m.Fields = append(m.Fields,
		d.Name("exec", "a command that is executed in the pod, in which * matches any text; answer is its output", &r.Path, func(syntax.Name) { r.Method = protocol.MethodExec }),
		d.Number("exitCode", "the exit code of the command; if it is not 0, answer is written to standard error", &r.ExitCode, 0, 255),
		d.template(d.Name("when", "a CEL expression that must be true for the route to match", &r.When, func(n syntax.Name) {
			if !strings.HasPrefix(n.Text, "${") {
				r.When = "${" + n.Text + "}"
			}
		}), func() any { return r.When }),
		d.template(d.Tree("set", "a merge patch for the instance's state, applied before answer is evaluated; null removes a field", &r.Set), func() any { return r.Set }),
		d.template(d.Tree("setShared", "a merge patch for the shared state", &r.SetShared), func() any { return r.SetShared }))
	m.Rules = []syntax.Rule{syntax.ExactlyOne("which request it matches", append(slices.Clone(methods), "exec")...), syntax.GoesWith("exitCode", "exec")}
	return m
}
