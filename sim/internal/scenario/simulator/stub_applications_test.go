package simulator_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// podsScenario has two pods behind a Service. Its arguments are further fields of given, and the timeline.
const podsScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pods}
given:
  fakes: [kubelet]
  objects:
    - {apiVersion: v1, kind: Node, metadata: {name: node}}
    - {apiVersion: v1, kind: Service, metadata: {name: db-1, namespace: default}, spec: {clusterIP: 10.0.0.9, selector: {app: db}, ports: [{port: 80, targetPort: web}]}}
  %s
controllers: [{name: asker, type: toy}]
timeline:
  - {at: 0s, apply: &a {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default, labels: {app: db}}, spec: &spec {nodeName: node, containers: [{name: c, image: i, ports: [{name: web, containerPort: 8080}]}]}}}
  - {at: 5s, apply: {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: default, labels: {app: db}}, spec: *spec}}
  %s
until: 3m
expect: [{name: few, never: 'pods().size() > 5'}]
`

// A call is a request that is sent at a given second, and the response that it should get.
type call struct {
	at            int
	request, want string // "METHOD URL BODY"; a URL without a scheme is a path of the API server
}

// runCalls runs podsScenario twice and checks the responses and the hashes. edit changes the loaded scenario.
func runCalls(t *testing.T, given, events string, edit func(*run.LoadedScenario), schedule []engine.Fault, calls []call) *run.Result {
	t.Helper()
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"pods.yaml": fmt.Sprintf(podsScenario, given, events)}), "pods.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if edit != nil {
		edit(scenarios[0])
	}
	var got []call
	o := sim.Options{Seed: 1, Schedule: schedule, Subjects: []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		start := time.Now()
		got = slices.Clone(calls)
		for i := range got {
			time.Sleep(time.Until(start.Add(time.Duration(got[i].at) * time.Second)))
			got[i].want = send(ctx, env, got[i].request)
		}
		<-ctx.Done()
		return nil
	}}}}
	first := sim.Run(t, scenarios[0], "none", o)
	if r := run.Confirm(first, sim.Run(t, scenarios[0], "none", o)); r.Status != run.Judged || r.Red() || len(r.Unapplied) > 0 {
		t.Fatalf("%v %s, failed %v, not applied %v", r.Status, r.Detail, r.Failed(), r.Unapplied)
	}
	if diff := cmp.Diff(calls, got, cmp.AllowUnexported(call{})); diff != "" {
		t.Errorf("%q (-want +got):\n%s", first.Remarks, diff)
	}
	return first
}

func send(ctx context.Context, env *agent.Env, request string) string {
	words := strings.SplitN(request+" ", " ", 3)
	transport := env.Systems()
	if strings.HasPrefix(words[1], "/") {
		transport, words[1] = env.Transport(), "https://api"+words[1]
	}
	r, err := http.NewRequestWithContext(ctx, words[0], words[1], strings.NewReader(strings.TrimSuffix(words[2], " ")))
	if err != nil {
		return err.Error()
	}
	answer, err := transport.RoundTrip(r)
	if err != nil {
		return "refused"
	}
	body, _ := io.ReadAll(answer.Body)
	return strings.TrimSpace(fmt.Sprint(answer.StatusCode, " ", string(body)))
}

const counterApplication = `applications:
    - name: db
      match: app=db
      port: 8080
      state: {count: 0, name: "${pod.metadata.name}"}
      shared: {total: 0}
      routes:
        - {post: /add, set: {count: "${state.count + request.body.n}"}, setShared: {total: "${shared.total + request.body.n}"}}
        - {get: /count, when: has(request.query.all), answer: "${states}"}
        - {get: /count, answer: "${state.name}: ${state.count} of ${shared.total}"}
        - {redis: "ECHO *", answer: "${args[1]}"}
        - {exec: "count *", answer: "${args[1]} ${state.count}", exitCode: 3}`

const podA, podB = "http://10.244.0.1:8080", "http://10.244.0.2:8080"

func TestApplicationHasStatePerPod(t *testing.T) {
	const events = "- {at: 20s, failPod: default/a}\n  - {at: 60s, delete: {kind: Pod, name: default/b}}\n  - {at: 100s, delete: {kind: Pod, name: default/a}}\n  - {at: 140s, apply: *a}"
	r := runCalls(t, counterApplication, events, nil, nil, []call{
		{0, "GET http://db-1.default.svc/count", "refused"},
		{10, "POST " + podA + `/add {"n": 2}`, "200"},
		{10, "POST " + podB + `/add {"n": 5}`, "200"},
		{10, "GET http://db-1.default.svc.cluster.local/count", "200 a: 2 of 7"},
		{10, "GET http://10.0.0.9/count?all", `200 {"a":{"count":2,"name":"a"},"b":{"count":5,"name":"b"}}`},
		{10, "GET http://b.db-1.default:8080/count", "200 b: 5 of 7"},
		{10, "REDIS " + podA + "/ECHO%207", `200 "7"`},
		{10, "POST /api/v1/namespaces/default/pods/b/exec?command=count&command=is", `200 {"exitCode":3,"stderr":"is 5"}`},
		{21, "GET " + podA + "/count", "refused"},
		{21, "GET http://db-1/count", "200 b: 5 of 7"},
		{50, "GET " + podA + "/count", "200 a: 0 of 7"},
		{50, "POST " + podA + `/add {"n": 1}`, "200"},
		{99, "GET " + podB + "/count", "refused"},
		{150, "GET http://db-1/count", "200 a: 0 of 8"},
	})
	if len(r.Advice) > 0 {
		t.Errorf("want no advice about pods that do not run, found %v", r.Remarks)
	}
}

func TestFaultsApplyToApplications(t *testing.T) {
	const point = "asker: call db@default/a:8080 "
	runCalls(t, counterApplication, "", nil, []engine.Fault{
		{Point: point + "/add POST #1", Effect: fault.Lost(true)},
		{Point: point + "/count GET #2", Effect: fault.RestartPod(true)},
	}, []call{
		{10, "POST " + podA + `/add {"n": 2}`, "refused"},
		{10, "GET " + podA + "/count", "200 a: 2 of 2"},
		{20, "GET " + podA + "/count", "refused"},
		{20, "GET " + podA + "/count", "refused"},
		{50, "GET " + podA + "/count", "200 a: 0 of 2"},
	})
}

// Advice about a cluster IP or a pod IP names no address, and answers when it is pasted.
func TestAdviceNamesServicesAndPods(t *testing.T) {
	calls := []call{{10, "GET http://10.0.0.9/x", "refused"}, {10, "GET " + podA + "/y", "refused"}, {10, "REDIS " + podB + "/FOLLOW%2010.244.0.1", "refused"}}
	var got []string
	for _, a := range runCalls(t, "", "", nil, nil, calls).Advice {
		got = append(got, strings.TrimSuffix(strings.TrimPrefix(a.Snippet(), "systems: ["), "]"))
	}
	want := []string{`{service: "db-*", port: 80, routes: [{get: /x, answer: {}}]}`, `{match: "app=db", port: 8080, routes: [{get: /y, answer: {}}, {redis: "FOLLOW *"}]}`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	calls[0].want, calls[1].want, calls[2].want = "200 {}", "200 {}", "200"
	runCalls(t, "systems: ["+strings.Join(got, ", ")+"]", "", nil, nil, calls)
}

// workloads has two sets of pods with one owner, and a third with another. ownedPods adds a pod to each.
const workloads = `  - {apiVersion: v1, kind: ConfigMap, metadata: {name: top, namespace: default, uid: top}}
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: x, namespace: default, uid: x, ownerReferences: &top [{apiVersion: v1, kind: ConfigMap, name: top, uid: top}]}
      spec: &set {selector: {matchLabels: {zoo/group: g}}, template: {metadata: {labels: {zoo/group: g, extra: e}}, spec: {containers: [{name: c, image: i}]}}}
    - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: w, namespace: default, uid: w, ownerReferences: *top}, spec: *set}
    - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: z, namespace: default, uid: z}, spec: *set}`

func ownedPods() string {
	var events []string
	for i, set := range []string{"x", "w", "z"} {
		events = append(events, fmt.Sprintf(`- {at: %ds, apply: {apiVersion: v1, kind: Pod, spec: *spec, metadata: {name: %[2]s-0, namespace: default,
      labels: {zoo/group: g, extra: e, apps.kubernetes.io/pod-index: "0"}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %[2]s, uid: %[2]s}]}}}`, 10+5*i, set))
	}
	return strings.Join(events, "\n  ")
}

const podX, podZ = "http://10.244.0.3:8080", "http://10.244.0.5:8080"

func TestAdviceSelectsPodsByTheLabelsOfTheirTemplate(t *testing.T) {
	r := runCalls(t, workloads, ownedPods(), nil, nil, []call{{30, "GET " + podX + "/y", "refused"}, {30, "GET http://db-1/y", "refused"}})
	var got []string
	for _, a := range r.Advice {
		got = append(got, fmt.Sprint(a.Subject, ": ", a.Pods.Match, " ", a.Pods.Port))
	}
	if diff := cmp.Diff([]string{"db-1: app=db 8080", "port 8080 of the pods with zoo/group: zoo/group 8080"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPeersHaveTheSameTopOwner(t *testing.T) {
	const application = `
  applications: [{name: zoo, match: zoo/group, routes: [{get: /, answer: "${peers.map(p, p.metadata.name)}"}]}]`
	runCalls(t, workloads+application, ownedPods(), nil, nil, []call{
		{14, "GET " + podX + "/", `200 ["x-0"]`},
		{30, "GET " + podX + "/", `200 ["w-0","x-0"]`},
		{30, "GET " + podZ + "/", `200 ["z-0"]`},
	})
}

// withHandlers gives every application a Go handler, as a project file would.
func withHandlers(s *run.LoadedScenario) {
	for i := range s.Given.Applications {
		s.Given.Applications[i].Handler = "registered.go"
	}
}

// newShouter returns a handler that greets each connection, and repeats its lines in upper case.
func newShouter(struct{}) func(net.Conn) {
	return func(c net.Conn) {
		fmt.Fprint(c, "hello")
		for lines := bufio.NewScanner(c); lines.Scan(); {
			fmt.Fprint(c, strings.ToUpper(lines.Text()))
		}
	}
}

func TestOutageBreaksTheConnectionsOfAGoHandler(t *testing.T) {
	network.Handle("lines", newShouter)
	runCalls(t, "applications: [{name: lines, host: queue}]", "- {at: 20s, systemOutage: {system: lines, for: 10s}}", withHandlers, nil, []call{
		{10, "CONNECT tcp://queue:4222/", "200 hello"},
		{10, "CONNECT tcp://queue:4222/", "200 hello"},
		{10, "TCP tcp://queue:4222/?X-Stream=1 ping\n", "200 PING"},
		{25, "TCP tcp://queue:4222/?X-Stream=1 ping\n", "refused"},
		{25, "CONNECT tcp://queue:4222/", "refused"},
		{40, "TCP tcp://queue:4222/?X-Stream=2 ping\n", "refused"}, // this connection was idle during the outage
		{40, "CONNECT tcp://queue:4222/", "200 hello"},
		{40, "TCP tcp://queue:4222/?X-Stream=3 ping\n", "200 PING"},
		{40, "TCP tcp://queue:4222/?X-Stream=3&X-Stream-Closed", "200"},
	})
}

func TestGoHandlers(t *testing.T) {
	network.Handle("web", func(pod *corev1.Pod) http.HandlerFunc {
		n := 0
		return func(w http.ResponseWriter, r *http.Request) { n++; fmt.Fprint(w, pod.Name, r.URL.Path, n) }
	})
	network.Handle("commands", func(map[string]any) func(string, []string) (any, error) {
		return func(protocol string, args []string) (any, error) { return append(args, protocol), nil }
	})
	network.Handle("lines", newShouter)
	const given = "applications: [{name: web, match: app=db, port: 8080, routes: [{get: /own, answer: route}]}, {name: commands, match: app=db}, {name: lines, host: queue}]"
	runCalls(t, given, "- {at: 20s, failPod: default/a}", withHandlers, nil, []call{
		{10, "GET " + podA + "/x", "200 a/x1"},
		{10, "GET " + podA + "/own", "200 route"},
		{10, "GET " + podB + "/x", "200 b/x1"},
		{10, "GET " + podA + "/y", "200 a/y2"},
		{10, `SQL http://10.244.0.1:5432/SELECT%201 [5]`, `200 ["SELECT 1","5","sql"]`},
		{10, "POST /api/v1/namespaces/default/pods/b/exec?command=ls", `200 {"stdout":"[\"ls\",\"exec\"]"}`},
		{10, "CONNECT tcp://queue:4222/", "200 hello"},
		{10, "TCP tcp://queue:4222/?X-Stream=1 ping\n", "200 PING"},
		{10, "TCP tcp://queue:4222/?X-Stream=1&X-Stream-Closed", "200"},
		{50, "GET " + podA + "/x", "200 a/x1"},
	})
}

// A broken fake is named once, and the other fakes still answer.
func TestBrokenApplications(t *testing.T) {
	for name, c := range map[string]struct {
		handler     http.HandlerFunc
		route, want string
	}{
		"panics":    {handler: func(http.ResponseWriter, *http.Request) { _ = []int{}[len(t.Name())] }, want: "the handler panicked at stub_applications_test.go:"},
		"blocks":    {handler: func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, want: "the handler did not return"},
		"floods":    {handler: func(w http.ResponseWriter, _ *http.Request) { w.Write(make([]byte, 100<<20)) }, want: "expected a reply of at most 8 MiB"},
		"absent":    {want: "expected a controller that is built with the handler"},
		"misspells": {route: `{get: /x, answer: "${state.rol}"}`, want: "pods.yaml:9:56: state.rol: no such key: rol"},
		"is-long":   {route: "{get: /x, answer: \"${'0123456789'" + strings.Repeat(".replace('0', '0000000000')", 8) + "}\"}", want: "pods.yaml:9:"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.handler != nil {
				network.Handle(name, func(any) http.Handler { return c.handler })
			}
			given := fmt.Sprintf("applications: [{name: %-9s, host: bad, routes: [%s]}, {name: good, host: good, routes: [{get: /x}]}]", name, c.route)
			r := runCalls(t, given, "", withHandlers, nil, []call{{1, "GET http://bad/x", "refused"}, {1, "GET http://bad/x", "refused"}, {1, "GET http://good/x", "200"}})
			if len(r.Advice) != 1 || r.Advice[0].Kind != run.BrokenApplication || r.Advice[0].Subject != name || !strings.Contains(r.Remarks[0], c.want) {
				t.Errorf("want one remark with %q, found %q", c.want, r.Remarks)
			}
		})
	}
}
