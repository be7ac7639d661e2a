package scenario_test

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// catalog returns the small catalog that these tests use.
func catalog() scenario.Catalog {
	env, err := expr.NewEnv(kinds)
	if err != nil {
		panic(err)
	}
	latency := func(value string) error {
		if _, err := time.ParseDuration(value); err != nil {
			return fmt.Errorf("expected a duration like 5ms, found %q", value)
		}
		return nil
	}
	return scenario.Catalog{
		Controllers: map[string][]string{
			"toy":   {"none", "scheduling-retry", "target-pod-retry", "both", "wake"},
			"other": {"none", "level"},
		},
		Kinds:     kinds,
		Env:       env,
		Fakes:     []string{"scheduler", "kubelet", "garbage-collector", "pod-gc"},
		Processes: map[string]string{"scheduler": "kube-scheduler"},
		Killable:  []string{"kube-scheduler", "garbage-collector", "pod-gc"},
		Settings:  map[string]func(string) error{"scheduler.latency": latency, "note": nil, scenario.FrontEnds: nil},
		With:      func([]string) (scenario.Catalog, error) { return catalog(), nil },
		Expecting: func(syntax.Later) (scenario.Catalog, error) { return catalog(), nil },
	}
}

var kinds = []scenario.Kind{
	kind("", "v1", "Node", false),
	kind("coordination.k8s.io", "v1", "Lease", true),
	kind("", "v1", "Pod", true),
	kind("toys.example", "v1", "Widget", true),
}

func kind(group, version, name string, namespaced bool) scenario.Kind {
	lower := strings.ToLower(name)
	return scenario.Kind{Name: name, Kind: name, Namespaced: namespaced, Func: lower, Names: []string{lower}, Served: []schema.GroupVersion{{Group: group, Version: version}}}
}

// fixtureFiles returns the fixtures that these tests use.
func fixtureFiles() fstest.MapFS {
	const twoNodes = `apiVersion: vmreplay/v1alpha1
kind: Fixture
objects:
- {apiVersion: v1, kind: Node, metadata: {name: node-a}}
- {apiVersion: v1, kind: Node, metadata: {name: node-b}}
`
	return files(map[string]string{"base/two-nodes.yaml": twoNodes})
}

func files(texts map[string]string) fstest.MapFS {
	all := fstest.MapFS{}
	for name, text := range texts {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return all
}

// base holds the top-level fields of a minimal scenario.
var base = []part{
	{"apiVersion", "apiVersion: vmreplay/v1alpha1\n"},
	{"kind", "kind: Scenario\n"},
	{"metadata", "metadata: {name: story}\n"},
	{"controllers", "controllers: [{name: ctl, type: toy}]\n"},
	{"until", "until: 60s\n"},
	{"expect", "expect: [{name: fine, never: 'false'}]\n"},
	{"verdicts", "verdicts: {green: [scheduling-retry, target-pod-retry, both, wake], red: {none: [fine]}}\n"},
}

// A part is one top-level field of a file, with its text.
type part struct{ field, text string }

// split splits YAML text into its top-level fields.
func split(text string) []part {
	var parts []part
	for line := range strings.Lines(text) {
		field, _, isField := strings.Cut(line, ":")
		if isField && field != "" && !strings.ContainsAny(field[:1], " -#\n") {
			parts = append(parts, part{field: field})
		}
		if len(parts) > 0 {
			parts[len(parts)-1].text += line
		}
	}
	return parts
}

// with returns a file in which some fields are replaced. The replacement comes first, so that line
// numbers in errors refer to it.
func with(fields []part, replacement string) string {
	replaced := split(replacement)
	text := replacement
	if !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	for _, p := range fields {
		if !slices.ContainsFunc(replaced, func(r part) bool { return r.field == p.field }) {
			text += p.text
		}
	}
	return text
}

// load loads text as the file scenario.yaml.
func load(t testing.TB, text string, fixtures fs.FS) (*scenario.Scenario, error) {
	t.Helper()
	return scenario.Load(files(map[string]string{"story.yaml": text}), "story.yaml", fixtures, catalog())
}
