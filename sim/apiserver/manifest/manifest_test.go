package manifest_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/apiserver/manifest"
)

const (
	asYAML = "kind: A\ndata:\n  text: |\n    a/😀\n  list: [1, 1.5, true, null, \"no\", \"2\", {}]\n"
	asJSON = "{\n\t\"kind\": \"A\",\n\t\"data\": {\"text\": \"a\\/\\ud83d\\ude00\\n\", \"list\": [1, 1.5, true, null, \"no\", \"2\", {}]}\n}\n"
	bom    = "\ufeff"
)

func TestFileFormats(t *testing.T) {
	object := map[string]any{"kind": "A", "data": map[string]any{"text": "a/😀\n", "list": []any{int64(1), 1.5, true, nil, "no", "2", map[string]any{}}}}
	for _, c := range []struct {
		name, text string
		count      int
	}{
		{"trailing separator", asYAML + "---\n", 1},
		{"empty documents", "---\n# comment\n---\n" + asYAML + "---\n---\n" + asYAML + "--- # end", 2},
		{"only comments", "# comment\n---\n", 0},
		{"CRLF", strings.ReplaceAll(asYAML+"---\n"+asYAML+"---\n", "\n", "\r\n"), 2},
		{"BOM", bom + asYAML, 1},
		{"concatenated files with BOMs", bom + asYAML + "---\n" + bom + asYAML + bom + "---\n" + asYAML, 3},
		{"JSON", asJSON, 1},
		{"JSON with BOM and CRLF", bom + strings.ReplaceAll(asJSON, "\n", "\r\n"), 1},
		{"JSON stream", "\t" + asJSON + asJSON, 2},
		{"JSON list", `{"kind": "List", "items": [` + asJSON + "," + asJSON + "]}", 2},
		{"YAML in flow style", `{kind: A, data: {text: "a/😀\n", list: [1, 1.5, true, null, "no", "2", {}]}}` + "\n---\n", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes, err := manifest.Objects("f", []byte(c.text))
			if err != nil || len(nodes) != c.count {
				t.Fatalf("want %d objects, got %d: %v", c.count, len(nodes), err)
			}
			for _, node := range nodes {
				if got, err := manifest.Content(node); err != nil || !cmp.Equal(object, got) {
					t.Errorf("error %v, object (-want +got):\n%s", err, cmp.Diff(object, got))
				}
			}
		})
	}
}

func TestPositionsInJSON(t *testing.T) {
	nodes, err := manifest.Objects("f", []byte(bom+"{}\r\n{\"é\": 1,\r\n  \"ü\": [0, {\"b\": 2}]}"))
	if err != nil {
		t.Fatal(err)
	}
	if got := manifest.Place("f", manifest.At(nodes[1], "ü[1].b")); got != "f:3:18" {
		t.Errorf("want f:3:18, got %s", got)
	}
}

func TestSyntaxErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"kind: A\nmetadata:\n\tname: a\n", "f:3:1: " + manifest.TabMessage},
		{`{"kind": "A"`, "f: yaml: "},
		{`{"kind": "A"}]`, "f: yaml: "},
	} {
		if _, err := manifest.Objects("f", []byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: want %q, got %v", c.text, c.want, err)
		}
	}
}
