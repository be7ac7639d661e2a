package diagnose

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func readRequest(verb, kind, object, outcome string) engine.Step {
	return engine.Step{Point: engine.Point{Process: discover.ProgramName, Verb: verb, Kind: kind, Object: object}, Outcome: outcome}
}

// An object that the operator reads and then creates is not missing, and nor is a file that only a library tries.
func TestMisses(t *testing.T) {
	r := &run.Result{Trace: &engine.Trace{Steps: []engine.Step{{Changes: []engine.Change{{Ref: engine.Ref{Kind: "Secret", Name: "made"}}}}}}}
	for _, name := range []string{"made", "absent"} {
		r.Trace.Steps = append(r.Trace.Steps, readRequest("get", "Secret", name, "404 Not Found"))
		r.Reads = append(r.Reads, protocol.Read{Source: "cache", Cache: protocol.CacheRead{Kind: "Secret", Name: name}})
	}
	call := readRequest(engine.VerbCall, "db:5432", "/", protocol.Refused)
	call.Exchange = &engine.Exchange{Callers: []string{"ctl/gear.go:7 (*R).ping"}}
	r.Trace.Steps = append(r.Trace.Steps, call, call)
	r.Reads = append(r.Reads, protocol.Read{Source: "file", Name: "/version", Direct: true}, protocol.Read{Source: "file", Name: "/tried"},
		protocol.Read{Source: "file", Name: "/found", Direct: true, Found: true})
	absent := coverage.Prerequisite{Type: coverage.NeedsObject, Name: "the Secret absent"}
	want := []coverage.Miss{
		{Need: absent, Kind: "Secret"},
		{Need: coverage.Prerequisite{Type: coverage.NeedsAnswer, Name: "db:5432"}, Callers: []callstack.Frame{{File: "ctl/gear.go", Line: 7, Function: "(*R).ping"}}},
		{Need: absent, Kind: "Secret"},
		{Need: coverage.Prerequisite{Type: coverage.NeedsFile, Name: "the file /version"}},
	}
	if diff := cmp.Diff(want, Misses(ReadsOf(&discover.Operator{}, r))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestIsNamedIn(t *testing.T) {
	for _, c := range []struct {
		read Read
		text string
		want bool
	}{
		{Read{Type: File, Name: "/etc/shop/config"}, "open /etc/shop/config: no such file", true},
		{Read{Type: File, Name: "/home/shop/.kube/config"}, "the config is invalid", false},
		{Read{Type: File, Name: "/app/templates", Direct: true}, "open ./templates: no such file", true},
		{Read{Type: Variable, Name: "REGION"}, "$REGION must be set", true},
		{Read{Type: Variable, Name: "REGION"}, "unknown region", false},
		{Read{Type: Object, Kind: "Secret", Name: "login"}, `secrets "login" not found`, true},
		{Read{Type: Object, Kind: "Secret", Name: "login"}, "login failed", false},
		{Read{Type: Call, Name: "db.shop.svc:5432"}, "dial tcp db.shop.svc:5432: connection refused", true},
	} {
		if got := c.read.IsNamedIn(Words(c.text)); got != c.want {
			t.Errorf("%s in %q: want %v, got %v", &c.read, c.text, c.want, got)
		}
	}
}

func list(kind, namespace, query string) engine.Step {
	step := readRequest("list", kind, namespace, "200 OK")
	step.Query = query
	return step
}

func TestObjectsHaveTheSelectorsOfLists(t *testing.T) {
	batch, foreign := list("Deployment", "shop", "labelSelector=tier+in+%28batch%29&limit=500"), list("Service", "", "")
	foreign.Point.Process = "garbage-collector"
	r := &run.Result{
		Trace: &engine.Trace{Steps: []engine.Step{
			batch, batch, foreign, readRequest(engine.VerbCall, "db:5432", "/", protocol.Refused),
			list("Pod", "", "fieldSelector=spec.nodeName%3Dnode-a"), list("Pod", "", "fieldSelector=spec.nodeName%3Dnode-b"),
			list("Task.example.com", "", ""), list("Task.example.com", "", "limit=500&resourceVersion=0"), readRequest("watch", "Node", "", "200 OK"),
		}},
		Reads: []protocol.Read{
			{Source: "file", Name: "/version"},
			{Source: "cache", Cache: protocol.CacheRead{APIVersion: "example.com/v1", Kind: "Task", Namespace: "shop", Labels: "a=b", Fields: "queue=main"}},
		},
	}
	want := []Read{
		{Type: Object, Kind: "Deployment", Namespace: "shop", Selector: "tier in (batch)"},
		{Type: Object, Kind: "Pod", Fields: "spec.nodeName=node-a"},
		{Type: Object, Kind: "Pod", Fields: "spec.nodeName=node-b"},
		{Type: Object, Kind: "Task", Group: "example.com"},
		{Type: Object, Kind: "Task", Group: "example.com", FillsCache: true},
		{Type: Object, Kind: "Node", FillsCache: true},
		{Type: Object, Kind: "Task", Group: "example.com", Namespace: "shop", Selector: "a=b", Fields: "queue=main", IsCached: true, Missing: true},
	}
	if diff := cmp.Diff(want, ObjectsRead(&discover.Operator{}, r, 0), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// An informer lists only once, at the start, and its cache serves the whole run.
func TestObjectsLeaveOutEarlyRequestsExceptThoseOfInformers(t *testing.T) {
	const since = 30 * time.Second
	again := readRequest("get", "Secret", "shop/again", "404 Not Found")
	steps := []engine.Step{readRequest("get", "Secret", "shop/early", "404 Not Found"), list("Pod", "", ""), list("Node", "", "resourceVersion=0"), again}
	again.At = since
	want := []Read{{Type: Object, Kind: "Node", FillsCache: true}, {Type: Object, Kind: "Secret", Namespace: "shop", Name: "again", Missing: true}}
	r := &run.Result{Trace: &engine.Trace{Steps: append(steps, again)}}
	if diff := cmp.Diff(want, ObjectsRead(&discover.Operator{}, r, since), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
