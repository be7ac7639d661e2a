package check

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func TestEnds(t *testing.T) {
	pod := func(name string, status map[string]any) syntax.Object {
		return syntax.Object{Kind: "Pod", Content: map[string]any{"metadata": map[string]any{"namespace": "d", "name": name}, "status": status}}
	}
	condition := func(name, status string) any { return map[string]any{"type": name, "status": status} }
	tests := []struct {
		name string
		want syntax.Object
		ends verdict
	}{
		{"like this", pod("p", map[string]any{"phase": "Running"}), verdict{true, s, "1 objects match"}},
		{"otherwise", pod("p", map[string]any{"phase": "Failed"}), verdict{false, s, "Pod d/p.status.phase: expected Failed, found Running"}},
		{"a list", pod("p", map[string]any{"ips": []any{"a"}}), verdict{false, s, "Pod d/p.status.ips: expected [a], found nothing"}},
		{"conditions", pod("p", map[string]any{"conditions": []any{condition("Failed", "False"), condition("Ready", "True")}}), verdict{false, s, "Pod d/p.status.conditions.Ready: expected map[status:True type:Ready], found none"}},
		{"gone", pod("other", nil), verdict{false, s, "Pod d/other does not exist"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRun(t, Check{Name: "c", Demand: &Ends{Objects: []syntax.Object{tt.want}}})
			r.start().pod(20*ms, "Running")
			wantVerdict(t, r.finish(s), tt.ends)
		})
	}
}

// TestEndsOfNumbers checks that int64 and float64 values compare equal.
func TestEndsOfNumbers(t *testing.T) {
	if lines := fieldDiffs("port", int64(2), float64(2)); lines != nil {
		t.Errorf("want 2 to equal 2, got %v", lines)
	}
	if lines := fieldDiffs("port", int64(2), float64(3)); len(lines) != 1 {
		t.Errorf("want 2 to differ from 3, got %v", lines)
	}
}

// TestEndsOfNames checks that list items are matched by name, unless two have the same name.
func TestEndsOfNames(t *testing.T) {
	item := func(name string, value any) any { return map[string]any{"name": name, "value": value} }
	want := []any{item("a", "1"), item("b", "2")}
	for _, c := range []struct {
		found []any
		lacks int
	}{
		{[]any{item("b", "2"), item("a", "1")}, 0},
		{[]any{item("b", "1"), item("a", "1")}, 1},
		{[]any{item("b", "2"), item("c", "1")}, 4}, // compared by position
		{[]any{item("a", "1"), item("a", "1")}, 2},
		{[]any{"b", "a"}, 4},
	} {
		if lines := fieldDiffs("env", want, c.found); len(lines) != c.lacks {
			t.Errorf("%v: want %d differences, got %v", c.found, c.lacks, lines)
		}
	}
	if lines := fieldDiffs("env", []any{item("a", "1"), item("a", "2")}, []any{item("a", "2"), item("a", "1")}); len(lines) != 2 {
		t.Errorf("want the order of equal names to count, got %v", lines)
	}
}

func TestAMismatchOfLongValuesShowsThePartThatDiffers(t *testing.T) {
	type m = map[string]any
	long := strings.Repeat("x", 900)
	d := Mismatch{
		Object: engine.Ref{Kind: "Pod", Name: "p"}, Field: "env",
		Expected: []any{m{"value": long}, m{"name": "gone"}, m{"name": "file", "value": long + "\nport=1"}},
		Found:    []any{m{"value": long, "ignored": true}, m{"name": "file", "value": long + "\nport=2"}},
	}
	want := []string{
		"Pod p.env: expected a list of 3, found one of 2",
		`Pod p.env[1]: expected {"name":"gone"}, found nothing`,
		`Pod p.env[2].value, line 2: expected "port=1", found "port=2"`,
	}
	if diff := cmp.Diff(want, d.lines()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
