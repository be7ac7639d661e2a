package operator

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

func find(t *testing.T) *Operator {
	t.Helper()
	o, err := Find("../../../fixtures/examples/operator", Choice{})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// A generated scenario reflects later changes to its own fields, its sample and its operator.
func TestChangesReachTheStories(t *testing.T) {
	o := find(t)
	stories := o.Stories()
	created, restarted := stories[0], stories[2]
	if !created.Plain() || restarted.Like != created || restarted.Sample != &o.Samples[0] {
		t.Fatalf("want a plain story and one like it, for the first sample, got %+v and %+v", created, restarted)
	}
	run := &engine.Trace{Steps: []engine.Step{{Point: engine.Point{Process: ProgramName, Verb: "watch", Kind: "Widget", Object: "widgets"}}}}
	if moved, secret := o.Supply(created, run), o.Supply(created, run); len(moved) != 1 || len(secret) != 1 || len(o.Samples[0].With) != 1 {
		t.Errorf("want the sample to move and then to get its Secret, got %q and %q", moved, secret)
	}
	o.Beside = []Process{{Name: "hooks"}, {Name: "gone"}}
	if !o.Leave("gone") || !restarted.Spare([]string{"loops-end"}) {
		t.Error("want a process and a check to be left out")
	}
	restarted.Ends = []map[string]any{{"kind": "Widget"}}
	restarted.Bind([]check.Bound{{Count: 1, Kind: "Pod"}}, nil, nil)
	text, err := restarted.YAML()
	if err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]bool{
		"namespace: widgets\n    spec": true, "kind: Secret": true, "tree: hooks": true, "same-end": true, NoMore: true, "tree: gone": false, "loops-end": false,
	} {
		if strings.Contains(string(text), part) != want {
			t.Errorf("want %q in the story: %v, got\n%s", part, want, text)
		}
	}
}

// Answer and AnswerOn understand the remarks of a run.
func TestAnswer(t *testing.T) {
	remark := func(host, path string) string {
		return sim.Advice{Kind: sim.UnansweredHost, Subject: host, Routes: []sim.Route{{Keyword: "get", Target: path}}}.String()
	}
	o := &Operator{}
	if o.AnswerOn([]string{remark("bank", "/a")}) || len(o.Answer([]string{remark("bank", "/a"), "other"})) != 1 || !o.AnswerOn([]string{remark("bank", "/b"), remark("mail", "/")}) {
		t.Error("want AnswerOn to add a stub only after Answer")
	}
	stub := func(path string) any {
		return map[string]any{"host": "bank", "routes": []any{map[string]any{"get": path, "answer": map[string]any{}}}}
	}
	if diff := cmp.Diff(Answers{"systems": {stub("/a"), stub("/b")}}, o.Answers); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
