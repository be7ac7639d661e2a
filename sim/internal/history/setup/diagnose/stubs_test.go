package diagnose

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// ExtendStubs answers further requests to a host that has a stub, and leaves other hosts unanswered.
func TestStubs(t *testing.T) {
	request := func(host, path string) run.Advice {
		return run.Advice{Kind: run.UnansweredHost, Subject: host, Routes: []run.Route{{Keyword: "get", Target: path}}}
	}
	mail, webhooks := request("mail", "/"), run.Advice{Kind: run.SkippedWebhooks}
	o := &discover.Operator{}
	if ExtendStubs(o, []run.Advice{request("bank", "/a"), mail, webhooks}) || len(o.Stubs) != 0 {
		t.Errorf("want no stub before AddStubs, got %v", o.Stubs)
	}
	if followed := AddStubs(o, []run.Advice{request("bank", "/a"), webhooks}); len(followed) != 1 {
		t.Errorf("want only the advice about the bank, got %v", followed)
	}
	before := o.Stubs
	if !ExtendStubs(o, []run.Advice{request("bank", "/b"), mail}) || len(before["systems"]) != 1 {
		t.Errorf("want another stub for the bank, in a new map; the old map is %v", before)
	}
	stub := func(path string) any {
		return map[string]any{"host": "bank", "routes": []any{map[string]any{"get": path, "answer": map[string]any{}}}}
	}
	if diff := cmp.Diff(discover.StubEntries{"systems": {stub("/a"), stub("/b")}}, o.Stubs); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
