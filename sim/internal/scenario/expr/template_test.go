package expr_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

func TestExpand(t *testing.T) {
	variables := map[string]any{"state": map[string]any{"n": int64(2), "m": map[string]any{"d": 1, "b": 2, "a": 3, "c": 4}}, "args": []any{"x"}}
	for _, c := range []struct{ template, want any }{
		{"${state.n + 1}", int64(3)},
		{"n=${state.n}, ${args[0]}!", "n=2, x!"},
		{"$${state.n} $5", "${state.n} $5"},
		{`${{"a}": [null, true]}}`, map[string]any{"a}": []any{nil, true}}},
		{"${state.m.map(key, key)}", []any{"a", "b", "c", "d"}},
		{map[string]any{"${args[0]}": []any{"${duration('90s')}", 1.5}}, map[string]any{"x": []any{"90s", 1.5}}},
	} {
		got, err := expr.Expand(c.template, variables)
		if diff := cmp.Diff(c.want, got); err != nil || diff != "" {
			t.Errorf("%v: %v (-want +got):\n%s", c.template, err, diff)
		}
	}
}

func TestCheckTemplate(t *testing.T) {
	for template, want := range map[string]string{"a ${state.n": "expected a } that closes", "${stat.n}": "undeclared reference to 'stat'", "${}": "expected a CEL expression"} {
		if err := expr.CheckTemplate([]any{template}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, found %v", template, want, err)
		}
	}
}
