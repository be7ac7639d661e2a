package simulator_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const cloudScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: cloud}
given:
  objects:
    - {apiVersion: systems.vmreplay/v1, kind: Record, metadata: {name: old, namespace: instances}, data: {name: old, size: 1}}
  systems:
    - host: "*.example:8443"
      routes: [{get: /v1/zones/*, answer: {open: true}}, {head: /v1/plain, status: 204}, {get: /v1/plain, header: {ETag: one}, answer: a text}]
      records: [{path: /v1/instances, name: instances, readDelay: 5s, list: items}, {path: /v1/plans, name: plans}]
    - host: users.example
      routes: [{sql: "Select name FROM  users WHERE *", answer: [{name: ann}]}, {grpc: /shop.Disks/*, answer: {size: 5}}, {redis: info *, answer: "role:master"}]
controllers: [{name: asker, type: toy}]
timeline:
  - {at: 20s, patch: {kind: Record, name: instances/old, merge: {data: {size: 9}}}}
until: 1m
expect:
  - {name: made, eventually: 'record("instances/a").data.size == 2', within: 5s}
`

// runRequests runs a scenario whose controller sends the given requests, and returns one line for
// each response.
func runRequests(t *testing.T, text string, o sim.Options, requests func(do func(wait time.Duration, method, url, body string))) (*run.Result, []string) {
	t.Helper()
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"cloud.yaml": text}), "cloud.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var answers []string
	o.Subjects = []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		client := http.Client{Transport: env.Systems()}
		requests(func(wait time.Duration, method, url, body string) {
			time.Sleep(wait)
			r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
			if err != nil {
				t.Error(err)
				return
			}
			answer, err := client.Do(r)
			if err != nil {
				answers = append(answers, map[bool]string{true: "refused", false: "broken"}[errors.Is(err, syscall.ECONNREFUSED)])
				return
			}
			text, _ := io.ReadAll(answer.Body)
			answers = append(answers, strings.TrimSpace(http.StatusText(answer.StatusCode)+" "+string(text)+" "+answer.Header.Get("ETag")))
		})
		<-ctx.Done()
		return nil
	}}}
	return sim.Run(t, scenarios[0], "none", o), answers
}

// Stubbed routes are answered, records are stored and read with a delay, and other requests fail
// and produce advice.
func TestSystems(t *testing.T) {
	const cloud = "https://eu.example:8443"
	requests := func(do func(time.Duration, string, string, string)) {
		do(time.Second, "GET", cloud+"/v1/zones/north?all=1", "")
		do(0, "HEAD", cloud+"/v1/plain", "")
		do(0, "GET", cloud+"/v1/plain", "")
		do(0, "POST", cloud+"/v1/instances", `{"name": "a", "size": 2}`)
		do(0, "GET", cloud+"/v1/instances/a", "")
		do(5*time.Second, "GET", cloud+"/v1/instances/a", "")
		do(0, "PATCH", cloud+"/v1/instances/a", `{"size": 3}`)
		do(0, "PUT", cloud+"/v1/instances/a", `{"name": "a"}`)
		do(0, "POST", cloud+"/v1/instances", `{}`)
		do(0, "POST", cloud+"/v1/instances", `{"name": "a"}`)
		do(5*time.Second, "GET", cloud+"/v1/instances", "")
		do(0, "DELETE", cloud+"/v1/instances/a", "")
		do(0, "DELETE", cloud+"/v1/instances/a", "")
		do(20*time.Second, "GET", cloud+"/v1/instances", "")
		do(0, "POST", cloud+"/v1/plans", "{}") // "plans" is a stub collection, and need not exist as a cluster namespace
		do(0, "GET", cloud+"/v2", "")
		do(0, "GET", "http://other-b7kzd.example/", "")
		do(0, "GET", "http://other-c9xwq.example/", "")
	}
	first, answers := runRequests(t, cloudScenario, sim.Options{Seed: 1}, requests)
	want := []string{
		`OK {"open":true}`, "No Content", "OK a text one", `Created {"name":"a","size":2}`, "Not Found", `OK {"name":"a","size":2}`,
		`OK {"name":"a","size":3}`, `OK {"name":"a"}`, `Created {"name":"instances-3"}`, `Conflict records.systems.vmreplay "a" already exists`,
		`OK {"items":[{"name":"a"},{"name":"instances-3"},{"name":"old","size":1}]}`, "No Content", `Not Found records.systems.vmreplay "a" not found`,
		`OK {"items":[{"name":"instances-3"},{"name":"old","size":9}]}`, `Created {"name":"plans-1"}`, "Not Found no route of the scenario answers get: /v2", "refused", "refused",
	}
	if got := strings.Join(answers, "\n"); got != strings.Join(want, "\n") {
		t.Errorf("want\n%s\nfound\n%s", strings.Join(want, "\n"), got)
	}
	remark := strings.Join(first.Remarks, "\n")
	const added = `systems: [{host: "other-*.example", routes: [{get: /, answer: {}}]}]`
	if first.Red() || strings.Count(remark, "no stub answers") != 2 || !strings.Contains(remark, added) {
		t.Errorf("want a green run and the remark %q, found %v and %q", added, first.Failed(), remark)
	}
	if second, _ := runRequests(t, cloudScenario, sim.Options{Seed: 1}, requests); second.Trace.Hash != first.Trace.Hash {
		t.Error("want the same run twice")
	}
}

// SQL statements, Redis commands and gRPC calls have routes too, and the advice for an unanswered
// one gives the route to add. The step's name in the trace contains the statement verbatim.
func TestDatabasesAndRPC(t *testing.T) {
	lost := engine.Fault{Point: "asker: call users.example:5432 SELECT 'a?' SQL #1", Effect: fault.Lost(true)}
	r, answers := runRequests(t, cloudScenario, sim.Options{Seed: 1, Schedule: []engine.Fault{lost}}, func(do func(time.Duration, string, string, string)) {
		do(time.Second, "CONNECT", "http://users.example:5432/sql", "")
		do(0, "SQL", "http://users.example:5432/SELECT%20name%20FROM%20users%20where%20path%20=%20'/a%3F'", "")
		do(0, "SQL", "http://users.example:5432/DROP%20TABLE%20users", "")
		do(0, "SQL", "http://users.example:5432/SELECT%20'a%3F'", "")
		do(0, "GRPC", "http://users.example:50051/shop.Disks/Find", "{}")
		do(0, "GRPC", "http://users.example:50051/shop.Shelves/Find", "{}")
		do(0, "CONNECT", "http://more.example:5432/sql", "")
		do(0, "CONNECT", "http://shop.example:50051/grpc", "")
		do(0, "CONNECT", "http://queue.example:5672/", "")
		do(0, "REDIS", "http://users.example:6379/INFO%20replication", "")
		do(0, "REDIS", "http://users.example:6379/SET%20a%201", "")
		do(0, "CONNECT", "http://cache.example:6379/redis", "")
		do(0, "GET", "http://db-0.db.default/", "") // the pods of a StatefulSet share one host pattern
		do(0, "GET", "http://db-11.db.default/", "")
		do(0, "GET", "http://10.244.0.2:8080/", "")
	})
	want := []string{
		"OK", `OK [{"name":"ann"}]`, `Not Found no route of the scenario answers sql: "DROP TABLE users"`, "broken", `OK {"size":5}`,
		"Not Implemented no route of the scenario answers grpc: /shop.Shelves/Find", "refused", "refused", "refused",
		"OK role:master", `Not Found no route of the scenario answers redis: "SET a 1"`, "refused", "refused", "refused", "refused",
	}
	if diff := cmp.Diff(want, answers); diff != "" || len(r.Unapplied) > 0 {
		t.Errorf("not applied %v, (-want +got)\n%s", r.Unapplied, diff)
	}
	remark := strings.Join(r.Remarks, "\n")
	for _, added := range []string{`routes: [{sql: "DROP TABLE users", answer: {}}, `, `routes: [{grpc: /shop.Shelves/Find, answer: {}}]`, `routes: [{sql: "*", answer: {}}]`, `routes: [{grpc: "/*/*", answer: {}}]`, `{redis: "SET a 1"}`, `routes: [{redis: "*"}]`, `host: "db-*.db.default"`, `host: "10.244.*:8080"`, "to queue.example:5672 cannot be stubbed"} {
		if !strings.Contains(remark, added) {
			t.Errorf("want the remark to have %s, found\n%s", added, remark)
		}
	}
}

// Faults apply to requests to external systems as they do to API requests.
func TestSystemsFail(t *testing.T) {
	const post = "asker: call eu.example:8443 /v1/instances POST #1"
	for name, c := range map[string]struct {
		effect engine.Effect
		answer string
	}{
		"refused": {fault.Status(503), "Service Unavailable"}, "lost after it took effect": {fault.Lost(true), "broken"},
	} {
		t.Run(name, func(t *testing.T) {
			r, answers := runRequests(t, cloudScenario, sim.Options{Seed: 1, Schedule: []engine.Fault{{Point: post, Effect: c.effect}}}, func(do func(time.Duration, string, string, string)) {
				do(time.Second, "POST", "https://eu.example:8443/v1/instances", `{"name": "a", "size": 2}`)
			})
			if len(answers) != 1 || !strings.HasPrefix(answers[0], c.answer) || len(r.Unapplied) > 0 || r.Red() != (name == "refused") {
				t.Errorf("want %s, found %v, checks %v, not applied %v", c.answer, answers, r.Failed(), r.Unapplied)
			}
		})
	}
}
