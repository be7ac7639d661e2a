// Package statetest writes runs down as text, so that tests of comparisons need no simulation.
package statetest

import (
	"strings"
	"testing"

	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Decode returns the object that has the given fields, which are in YAML's flow style.
func Decode(t *testing.T, fields string) (content map[string]any) {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte("{" + fields + "}"))
	if err == nil {
		err = utiljson.Unmarshal(data, &content)
	}
	if err != nil {
		t.Fatal(fields, err)
	}
	return content
}

// Revision returns a revision that has only content.
func Revision(content map[string]any) engine.Revision { return contentOnly{content: content} }

type contentOnly struct {
	engine.Revision
	content map[string]any
}

func (r contentOnly) Content() map[string]any { return r.content }

// Trace returns a run that consists of some writes, which are separated by "|". Each is "PROCESS KIND NAME FIELDS",
// and merges the fields into the object. The kind Site is a custom one.
func Trace(t *testing.T, writes string) *engine.Trace {
	t.Helper()
	trace := &engine.Trace{}
	objects := map[engine.Ref]map[string]any{}
	for write := range strings.SplitSeq(writes, "|") {
		words := append(strings.SplitN(strings.TrimSpace(write), " ", 4), "")
		if len(words) < 4 {
			continue
		}
		ref := engine.Ref{Kind: words[1], Name: words[2]}
		objects[ref] = jsonobj.MergePatch(objects[ref], Decode(t, words[3]))
		objects[ref]["kind"] = ref.Kind
		if ref.Kind == "Site" {
			objects[ref]["apiVersion"] = "example.com/v1"
		}
		change := engine.Change{Ref: ref, After: Revision(objects[ref])}
		trace.Steps = append(trace.Steps, engine.Step{Point: engine.Point{Process: words[0]}, Changes: []engine.Change{change}})
	}
	return trace
}
