package packs_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// TestGuideExamplesLoad loads every YAML example in the scenario guide. The first is a complete
// scenario; each later one is a part of it, a fixture, or another complete scenario.
func TestGuideExamplesLoad(t *testing.T) {
	examples := yamlBlocks(t, "../../../docs/guides/scenarios.md")
	if len(examples) < 5 {
		t.Fatalf("found %d examples: they have moved", len(examples))
	}
	for i, example := range examples {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			whole := fields(t, examples[0])
			if fields(t, example)["kind"] == "Scenario" {
				whole = map[string]any{"metadata": fields(t, example)["metadata"]}
			}
			name := whole["metadata"].(map[string]any)["name"].(string)
			pack := builtInFixtures(t)
			if fields(t, example)["kind"] == "Fixture" {
				pack["example.yaml"] = &fstest.MapFile{Data: []byte(example)}
				whole["given"] = map[string]any{"fixtures": []string{"example"}}
			} else {
				maps.Copy(whole, fields(t, example))
			}
			text, err := yaml.Marshal(whole)
			if err != nil {
				t.Fatal(err)
			}
			files := fstest.MapFS{name + ".yaml": {Data: text}}
			if _, err := scenario.Load(files, name+".yaml", pack, packs.Simulator().Catalog()); err != nil {
				t.Errorf("%v\n--- of\n%s", err, text)
			}
		})
	}
}

func fields(t *testing.T, text string) map[string]any {
	t.Helper()
	var m map[string]any
	if err := yaml.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// builtInFixtures returns a copy of the fixtures that the guide may name.
func builtInFixtures(t *testing.T) fstest.MapFS {
	t.Helper()
	names, err := fs.Glob(fixtures.FS, "ovn/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	all := fstest.MapFS{}
	for _, name := range names {
		text, err := fs.ReadFile(fixtures.FS, name)
		if err != nil {
			t.Fatal(err)
		}
		all[name] = &fstest.MapFile{Data: text}
	}
	return all
}

// yamlBlocks returns the fenced YAML blocks of a Markdown file.
func yamlBlocks(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var blocks []string
	for i, section := range strings.Split(string(text), "\n```") {
		if body, ok := strings.CutPrefix(section, "yaml\n"); ok && i%2 == 1 {
			blocks = append(blocks, body+"\n")
		}
	}
	return blocks
}
