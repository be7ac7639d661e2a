package packs_test

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const twoSystems = `given:
  systems: [{host: cloud.example, routes: [{get: /}]}]
  applications: [{name: queue, host: queue.example, routes: [{get: /}]}]
until: 5500ms
`

// callsAllSystems holds a connection to the database, and calls each system once a second.
func callsAllSystems(ctx context.Context, env *agent.Env) error {
	go env.Call(ctx, ovsdbstore.System, engine.OpAwaitOutage)
	client := http.Client{Transport: env.Systems()}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
		client.Get("http://cloud.example/")
		client.Get("http://queue.example/")
		env.Call(ctx, ovsdbstore.System, "transact", "none", "id", "[]")
	}
}

func TestSystemOutage(t *testing.T) {
	const event = "{at: 1500ms, systemOutage: {system: %s, for: 2s}}"
	timeline := func(system, more string) string { return "timeline: [" + fmt.Sprintf(event, system) + more + "]" }
	for _, c := range []struct{ name, body, failed string }{
		{"no outage", "", ""},
		{"a stub", timeline("cloud.example", ""), "2 call cloud.example, 3 call cloud.example"},
		{"an application", timeline("queue", ""), "2 call queue.example, 3 call queue.example"},
		{"a database", timeline("ovsdb", ""), "1 disconnect ovsdb, 2 call ovsdb, 3 call ovsdb"},
		{"a shorter outage within", timeline("queue", ", {at: 2s, systemOutage: {system: queue, for: 1ms}}"), "2 call queue.example, 3 call queue.example"},
		{"a restart before", timeline("ovsdb", ", {at: 1ms, restart: kube-ovn-controller}"), "1 disconnect ovsdb, 2 call ovsdb, 3 call ovsdb"},
		{"a restart within", timeline("ovsdb", ", {at: 2s, restart: kube-ovn-controller}"), "1 disconnect ovsdb, 2 disconnect ovsdb, 3 call ovsdb"},
		{"a call in flight", timeline("queue", "") + "\nschedule: [{point: 'kube-ovn-controller: call queue.example / GET #1', delay: 3s}]", "4 call queue.example"},
		{"a fault", "schedule: [{point: 'kube-ovn-controller: call cloud.example / GET #3', systemOutage: 1500ms}]", "3 call cloud.example, 4 call cloud.example"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := compileScenario(t, twoSystems+c.body)
			r := runProgram(t, s, callsAllSystems)
			if again := runProgram(t, s, callsAllSystems); r.Red() || again.Trace.Hash != r.Trace.Hash {
				t.Errorf("want two equal runs that pass, got %s and %s", summary(r), summary(again))
			}
			var failed []string
			for _, step := range r.Trace.Steps {
				if step.Failed() {
					failed = append(failed, fmt.Sprintf("%d %s %s", step.At/time.Second, step.Point.Verb, step.Point.Kind))
				}
			}
			if got := strings.Join(failed, ", "); got != c.failed {
				t.Errorf("want the failures %q, got %q", c.failed, got)
			}
		})
	}
}

func TestOutageOfTheWrongSystem(t *testing.T) {
	const body = twoSystems + "timeline: [{at: 1s, systemOutage: {system: %s, for: 2s}}]"
	_, err := packs.Simulator().Compile(parseScenario(t, fmt.Sprintf(body, "ovn-central")))
	wantLines(t, fmt.Sprint(err), "test.yaml:12:", `unknown system "ovn-central": expected cloud.example, ovn-nb, ovsdb or queue`)

	r := runProgram(t, compileScenario(t, fmt.Sprintf(body, "ovn-nb")), callsAllSystems)
	wantLines(t, checkResult(t, r, check.TimelineHappens).Message, "line 12: the outage had no effect", "(cloud.example, ovsdb or queue), found ovn-nb")
}

// givesUp tries for two seconds to create an instance, which outlasts any single failure.
func givesUp(ctx context.Context, env *agent.Env, _ string) error {
	client := http.Client{Transport: env.Systems()}
	for range 20 {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(100 * time.Millisecond):
		}
		answer, err := client.Post("http://cloud.example/instances", "application/json", strings.NewReader(`{"name": "a"}`))
		if err == nil && answer.StatusCode < http.StatusMultipleChoices {
			break
		}
	}
	return waits(ctx, env)
}

func TestSearchFindsAndShrinksAnOutage(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"cloud.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: cloud}
given: {systems: [{host: cloud.example, records: [{path: /instances, name: instances}]}]}
controllers: [{name: operator, type: tree}]
timeline: [{name: begun, at: 1ms, mark: true}]
expect: [{name: created, eventually: 'record("instances/a") != null', within: 5s}]`})
	subject := run.RunnableController{Type: run.TypeTree, Variants: []string{"none"}, Run: givesUp}
	p, err := faults.Open(nil, faults.Setting{Scenario: loadFile(t, filepath.Join(dir, "cloud.yaml")), Variant: "none", Seed: 1, Subjects: []run.RunnableController{subject}}, simulate.Programs(t))
	if err != nil {
		t.Fatal(err)
	}
	r, err := faults.NewSearch(p, p.Runner(), faults.Options{Budget: 4}).Do(t.Context())
	if err != nil || len(r.Findings) != 1 {
		t.Fatalf("want one finding, got %+v, %v", r, err)
	}
	want := engine.Fault{Point: "operator: call cloud.example /instances POST #1", Effect: fault.CalleeOutage(5 * time.Second)}
	if got := r.Findings[0].Schedule; len(got) != 1 || got[0] != want {
		t.Errorf("want the fault %v, got %v", want, got)
	}
}
