package history

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	events "github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Variations derives scenarios from one that a user wrote.
type Variations struct {
	Scenario *run.LoadedScenario
	// Text is the content of the scenario's file, and Dir the folder for the derived files.
	Text []byte
	Dir  string
}

// garbageCollector is the fake without which no deletion reaches the children.
const garbageCollector = "garbage-collector"

// Probed returns the scenario as it is written, and with the restart probe.
func (v *Variations) Probed() ([]byte, error) {
	doc, err := v.standalone(nil)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(v.Scenario.Expect, func(c check.Check) bool { return c.Name == oracle.RestartChangesNothing }) {
		yamledit.Append(doc.Root, "expect", []any{oracle.Entry(oracle.RestartChangesNothing)}, "verdicts")
	}
	return doc.Bytes()
}

// YAML returns the scenario with the actions of a script after its own timeline. Its checks, faults and
// verdicts describe the original history, so expect replaces them.
func (v *Variations) YAML(name string, script *action.Script, expect []map[string]any) ([]byte, error) {
	doc, err := v.standalone(script)
	if err != nil {
		return nil, err
	}
	root := doc.Root
	for _, section := range []string{"schedule", "informerDelays", "verdicts", "grace", "expect"} {
		yamledit.Delete(root, section)
	}
	yamledit.Set(root, "metadata", map[string]any{"name": name}, "")
	yamledit.Set(root, "description", strings.Join(append([]string{"As in " + v.Scenario.Metadata.Name}, script.Sentences...), "; then ")+".", "given")
	if fakes := v.Scenario.Given.Fakes; !slices.Contains(fakes, garbageCollector) {
		yamledit.Set(yamledit.Field(root, "given"), "fakes", append(slices.Clone(fakes), garbageCollector), "")
	}
	for i, e := range v.Scenario.Timeline {
		if apply, ok := e.Do.(*events.Apply); ok && jsonobj.SameObject(apply.Object.Content, script.Initial) {
			yamledit.Set(yamledit.Field(root, "timeline").Content[i], "apply", script.Initial, "")
			break
		}
	}
	yamledit.Append(root, "timeline", script.Events, "until")
	yamledit.Set(root, "until", syntax.ShortDuration(script.Until), "")
	yamledit.Append(root, "expect", expect, "")
	return doc.Bytes()
}

// standalone returns the scenario in a form that can be saved in Dir: the objects of its fixtures are
// inlined, and its paths are relative to Dir. script may be nil.
func (v *Variations) standalone(script *action.Script) (*yamledit.Document, error) {
	doc, err := yamledit.Parse(v.Text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", v.Scenario.Pos.File, err)
	}
	yamledit.Expand(doc.Root)
	if yamledit.Field(doc.Root, "given") == nil {
		yamledit.Set(doc.Root, "given", map[string]any{}, "controllers")
	}
	given := yamledit.Field(doc.Root, "given")
	var objects []map[string]any
	for _, o := range v.Scenario.Given.Objects {
		objects = append(objects, o.Content)
		if script != nil && jsonobj.SameObject(o.Content, script.Initial) {
			objects[len(objects)-1] = script.Initial
		}
	}
	if script != nil {
		objects = append(objects, script.Objects...)
	}
	yamledit.Delete(given, "fixtures")
	yamledit.Delete(given, "objects")
	yamledit.Append(given, "objects", objects, "")
	v.setPaths(given, "crds", v.Scenario.Simulator().NamedCRDs())
	v.setPaths(given, "stages", syntax.Texts(v.Scenario.Given.Stages))
	if rbac := yamledit.Field(given, "rbac"); yamledit.Field(rbac, "manifests") != nil {
		v.setPaths(rbac, "manifests", syntax.Texts(v.Scenario.Given.RBAC.Manifests))
	}
	return doc, nil
}

// setPaths replaces a list of files, if the scenario has one, by their paths from Dir.
func (v *Variations) setPaths(section *yaml.Node, field string, files []string) {
	if yamledit.Field(section, field) == nil {
		return
	}
	var paths []string
	for _, file := range files {
		paths = append(paths, run.SeenFrom(v.Dir, file))
	}
	yamledit.Set(section, field, paths, "")
}
