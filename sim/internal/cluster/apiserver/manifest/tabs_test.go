package manifest_test

import (
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
)

func TestTabIndent(t *testing.T) {
	for text, want := range map[string][2]int{
		"\ta: 1\n":                  {1, 1},
		"a:\n\tb: 1\n":              {2, 1},
		"a:\n  \tb: 1\n":            {2, 3},
		"a:\n  b: 1\n\tc: 1\n":      {3, 1},
		"x: 1\na: |\n  b\n\tc\n":    {4, 1},
		"x: 1\na: @b\nc:\n\td: 1\n": {0, 0}, // the error is about the "@"
		"a: [\n":                    {0, 0},
	} {
		err := yaml.Unmarshal([]byte(text), &yaml.Node{})
		if err == nil {
			t.Fatalf("%q: want a syntax error", text)
		}
		if line, column := manifest.TabIndent([]byte(text), err); [2]int{line, column} != want {
			t.Errorf("%q (%v): got %d:%d, want %v", text, err, line, column, want)
		}
	}
}
