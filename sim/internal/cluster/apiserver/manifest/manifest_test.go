package manifest_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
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
		{"JSON in UTF-16", inUTF16(bom + asJSON), 1},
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

// inUTF16 encodes a text as the redirections of Windows PowerShell do.
func inUTF16(text string) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = binary.LittleEndian.AppendUint16(encoded, unit)
	}
	return string(encoded)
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

func TestContentIsThatOfKubectl(t *testing.T) {
	for text, want := range map[string]map[string]any{
		"a: 2024-01-15\nb: 2024-01-15 10:00:00": {"a": "2024-01-15", "b": "2024-01-15 10:00:00"},
		"a: {9000: tcp, 1.5: b, true: c}":       {"a": map[string]any{"9000": "tcp", "1.5": "b", "true": "c"}},
		"a: yes\nb: 'yes'\nc: !!str 1\nd:":      {"a": true, "b": "yes", "c": "1", "d": nil},
		"a: >\n  b\n\n    c\n  d\ne: f\n\n  g":  {"a": "b\n\n  c\nd\n", "e": "f\ng"},
		"a: 9007199254740993":                   {"a": int64(9007199254740993)},
		"kind: List\nitems:\n- &x {a: 1, b: 1}\n- {<<: *x, b: 2, c: *x}": {
			"a": int64(1), "b": int64(2), "c": map[string]any{"a": int64(1), "b": int64(1)},
		},
	} {
		nodes, err := manifest.Objects("f", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		got, err := manifest.Content(nodes[len(nodes)-1])
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%q: error %v, object (-want +got):\n%s", text, err, diff)
		}
	}
}

func TestContentRejectsBadObjects(t *testing.T) {
	for text, want := range map[string]string{
		"# comment\n\na: 1\na: 2": `line 4: mapping key "a" already defined at line 3`,
		"a: &x [*x]":              "contains itself",
	} {
		nodes, err := manifest.Objects("f", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := manifest.Content(nodes[0]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", text, want, err)
		}
	}
}
