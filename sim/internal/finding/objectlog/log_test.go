package objectlog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

// logOf returns a run in which step N makes the Nth change after N seconds, at line N.
func logOf(given []engine.Change, changes ...engine.Change) *ObjectLog {
	trace := &engine.Trace{Given: given, End: time.Minute}
	for i, c := range changes {
		trace.Steps = append(trace.Steps, engine.Step{
			Point: engine.Point{Process: "operator", Verb: "update", N: i + 1}, At: time.Duration(i+1) * time.Second,
			Changes: []engine.Change{c}, Exchange: &engine.Exchange{Callers: []string{fmt.Sprint("main.go:", i+1)}},
		})
	}
	return OfTrace(trace)
}

func printed(l *ObjectLog, selector, at string) string {
	var b strings.Builder
	if err := l.Print(&b, ObjectQuery{Selectors: []string{selector}, At: at}, nil); err != nil {
		return "error: " + err.Error()
	}
	return b.String()
}

func TestPrintAtAnInstant(t *testing.T) {
	var s statetest.ObjectStore
	s.Write(t, "Namespace", "builtin", "") // no trace has this write
	l := logOf([]engine.Change{s.Write(t, "Node", "a", "")},
		s.Write(t, "Pod", "web", "size: 1"), s.Write(t, "Pod", "web", "size: 2"), s.Delete("Pod", "web"), s.Write(t, "Namespace", "builtin", "size: 3"))
	l.Events = []LoggedEvent{{"grown", 2}, {"missed", 0}}
	for _, c := range []struct{ selector, at, want string }{
		{"Pod", "1", `\A# Pod default/web at 1s, last written at 1s by operator\n.*size: 1\n# Revisions:\n#   1s, step 1: created by operator at main.go:1\n\z`},
		{"Pod", "2.5s", `size: 2\n.*#   2s, step 2: changed by operator at main.go:2\n#     size: 1 -> 2\n\z`},
		{"Pod", "grown", `size: 2`},
		{"Pod", "operator: update #1", `size: 1\n#`},
		{"Node", "0", `\A# Node default/a at 0s, unchanged since the start\n[^#]*\z`},
		{"Namespace", "1", `unchanged since the start`},
		{"Namespace", "", `exists at the start\n.*size: none -> 3`},
		{"Pod", "", `error: .*no such object at 1m0s: Pod default/web is created at 1s, deleted at 3s`},
		{"Pod", "5", `error: --at: expected a step from 1 to 4`},
		{"Pod", "-1s", `error: --at: expected a time from 0s`},
		{"Pod", "missed", `error: --at: the event "missed" never happened`},
		{"Pod", "soon", `error: --at: expected a time .*\(grown, missed\), found "soon"`},
	} {
		if got := printed(l, c.selector, c.at); !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
			t.Errorf("%s at %q: want %s, got\n%s", c.selector, c.at, c.want, got)
		}
	}
}

func TestPrintCountsTheRevisionsThatItLeavesOut(t *testing.T) {
	var s statetest.ObjectStore
	var changes []engine.Change
	for i := range maxRevisions + 3 {
		changes = append(changes, s.Write(t, "Pod", "web", fmt.Sprint("size: ", i)))
	}
	got := printed(logOf(nil, changes...), "Pod", "")
	if !strings.Contains(got, "3 more before these") || strings.Count(got, "changed by") != maxRevisions {
		t.Errorf("want the last %d revisions, got\n%s", maxRevisions, got)
	}
}

func TestTextStaysTextAndSecretsStayHidden(t *testing.T) {
	const hostile = "<img src=x>\n---\nkind: Forged\x1b[2J\x7f\u0085"
	var s statetest.ObjectStore
	created := s.Write(t, "Secret", "login", "data: {password: hunter2}")
	changed := s.Write(t, "Secret", "login", "data: {password: hunter3}, direction: \"\u202e\"")
	changed.After.Content()["note"] = hostile
	got := printed(logOf(nil, created, changed), "Secret", "")
	if strings.Contains(got, "hunter") || strings.ContainsAny(got, "\x1b\x7f\u0085\u202e") || !strings.Contains(got, "data.password: (hidden) -> (hidden, value 2)") {
		t.Errorf("want a hidden change and no control character, got %q", got)
	}
	var parsed map[string]any
	if err := yaml.UnmarshalStrict([]byte(got), &parsed); err != nil || jsonobj.String(parsed, "note") != hostile {
		t.Errorf("want YAML with the same text, got %v and\n%s", err, got)
	}
}

func describe(objects *overview.PageObjects) (all []string) {
	for _, w := range objects.Unlisted {
		all = append(all, fmt.Sprintf("%d %s %s %s", w.Position, w.Type, w.Object.Name, w.At))
	}
	return all
}

func TestAPageGetsTheLastWriteOfEachGap(t *testing.T) {
	var s statetest.ObjectStore
	l := logOf([]engine.Change{s.Write(t, "Secret", "login", "data: {password: hunter2}")},
		s.Write(t, "Pod", "a", "size: 1"), s.Write(t, "Pod", "a", "size: 2"), s.Write(t, "Pod", "a", "size: 3"), s.Delete("Secret", "login"), s.Write(t, "Pod", "a", "size: 4"))
	objects := l.AddPartTo(nil, []int{0, 4}, 0).Objects()
	if want := []string{"0 ADDED login 0s", "1 MODIFIED a 3s", "1 DELETED login 4s"}; !slices.Equal(describe(objects), want) || objects.LeftOutSteps != 3 {
		t.Errorf("got %q without %d steps, want %q without 3", describe(objects), objects.LeftOutSteps, want)
	}
	for _, w := range objects.Unlisted {
		if text := string(w.Before) + string(w.After); strings.Contains(text, "hunter2") {
			t.Errorf("the page gets a password: %s", text)
		}
	}
}

func TestAPageLeavesOutLargeObjectsThatNoStepWrites(t *testing.T) {
	var s statetest.ObjectStore
	large := "text: " + strings.Repeat("x", 1000)
	given := []engine.Change{s.Write(t, "CRD", "unused", large), s.Write(t, "Pod", "used", large+"x"), s.Write(t, "Pod", "small", "")}
	objects := pageObjects(logOf(given, s.Write(t, "Pod", "used", "size: 1")).Writes, 1500)
	if want := []string{"0 ADDED used 0s", "0 ADDED small 0s"}; !slices.Equal(describe(objects), want) || objects.LeftOutObjects != 1 {
		t.Errorf("got %q without %d objects, want %q without 1", describe(objects), objects.LeftOutObjects, want)
	}
}
