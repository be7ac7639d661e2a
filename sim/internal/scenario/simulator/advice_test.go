package simulator_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestAdviceNamesUnansweredRequests(t *testing.T) {
	r, _ := runRequests(t, cloudScenario, sim.Options{Seed: 1}, func(do func(time.Duration, string, string, string)) {
		do(time.Second, "POST", "http://bank.example/pay", "")
		do(0, "GET", "http://bank.example/rates", "")
		do(0, "CONNECT", "http://queue.example:5672/", "")
	})
	want := []run.Advice{
		{Kind: run.UnansweredHost, Subject: "bank.example", Routes: []run.Route{{Keyword: "get", Target: "/rates"}, {Keyword: "post", Target: "/pay"}}},
		{Kind: run.UnsupportedProtocol, Subject: "queue.example:5672"},
	}
	if diff := cmp.Diff(want, r.Advice); diff != "" {
		t.Errorf("advice (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{want[0].String(), want[1].String()}, r.Remarks); diff != "" {
		t.Errorf("remarks (-want +got):\n%s", diff)
	}
}

// The YAML snippet that a user copies must parse to the stub that `vmreplay try` adds, whatever the
// request contains.
func TestSnippetParsesToStub(t *testing.T) {
	for _, a := range []run.Advice{
		{Kind: run.UnansweredHost, Subject: "*.example:80", Routes: []run.Route{
			{Keyword: "get", Target: "/v1/*"}, {Keyword: "get", Target: "/a,b/{c}: #d"}, {Keyword: "sql", Target: `SELECT "a", 'b'`},
		}},
		{Kind: run.UnansweredExec, Subject: "sh -c 'echo \"a\"\nls'"},
		{Kind: run.UnansweredLog, Subject: "no"},
	} {
		var got map[string][]map[string]any
		if err := yaml.Unmarshal([]byte(a.Snippet()), &got); err != nil {
			t.Fatalf("%s: %v", a.Snippet(), err)
		}
		key, entry := a.Stub()
		if diff := cmp.Diff(map[string][]map[string]any{key: {entry}}, got); diff != "" {
			t.Errorf("%s (-stub +snippet):\n%s", a.Snippet(), diff)
		}
	}
}

func TestExitsDescribePanicsAndErrors(t *testing.T) {
	r := runProgram(t, sim.Options{Seed: 1}, func(context.Context, *agent.Env) error { return errors.New("no oil") })
	want := []run.Exit{{Process: "toy-controller", Reason: "no oil", Count: 3, Last: 11 * time.Second}}
	if diff := cmp.Diff(want, r.Exits); diff != "" || r.Status != run.Judged {
		t.Fatalf("status %q, exits (-want +got):\n%s", r.Status, diff)
	}
	// This line is hashed into the IDs of findings.
	const line = "toy-controller ended by itself at 0s: no oil"
	if message := messageOf(r, check.NoExit); r.Exits[0].Summary() != line || !strings.HasPrefix(message, line+"\n") {
		t.Errorf("got the summary %q and the message %q, want both to start with %q", r.Exits[0].Summary(), message, line)
	}

	r = runProgram(t, sim.Options{Seed: 1}, func(context.Context, *agent.Env) error { panic("no oil") })
	if len(r.Exits) != 1 {
		t.Fatalf("got the exits %+v, want one", r.Exits)
	}
	if e := r.Exits[0]; !e.Panicked || e.Value != "no oil" || !strings.Contains(e.Stack, "advice_test.go") || e.Summary() != "toy-controller panicked: no oil" {
		t.Errorf("got %+v, want the panic with its value and stack", e)
	}
}
