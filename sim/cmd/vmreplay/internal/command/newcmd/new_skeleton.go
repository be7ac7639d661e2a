package newcmd

import (
	"bytes"
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

//go:embed new_skeleton.yaml
var scenarioTemplate string

// ScenarioSkeleton returns a valid scenario for a type of controller, which may be empty, with comments on
// what else it can contain.
func ScenarioSkeleton(name, controller, process string, variants []string) ([]byte, error) {
	t, err := template.New("skeleton").Parse(scenarioTemplate)
	if err != nil {
		return nil, err
	}
	s := contentFor(controller)
	var b bytes.Buffer
	err = t.Execute(&b, map[string]any{
		"Name": yamlScalar(name), "Type": controller, "Process": yamlScalar(cmp.Or(process, s.Process)), "Variants": strings.Join(variants, ", "),
		"Fixtures": strings.Join(s.Fixtures, ", "), "Event": strings.ReplaceAll(s.Event, "\n", "\n    "), "Seen": yamlScalar(s.Seen),
		"Events": syntax.Either(event.Words.Names()), "Checks": syntax.Either(check.Words.Names()),
	})
	return b.Bytes(), err
}

// yamlScalar encodes text as a YAML string, quoted if it would otherwise be a number or a boolean.
func yamlScalar(text string) string {
	b, err := yaml.Marshal(text)
	if err != nil {
		panic(err) // every string can be encoded
	}
	return strings.TrimSpace(string(b))
}

// contentFor returns the example that a controller's pack provides, or one that creates a Pod.
func contentFor(controller string) run.Skeleton {
	for _, s := range packs.Simulator().Subjects() {
		if s.Type == controller && s.Skeleton != nil {
			return *s.Skeleton
		}
	}
	return run.Skeleton{Process: "controller", Seen: `pod("default/web").status.phase == "Running"`, Event: `apply:
  apiVersion: v1
  kind: Pod
  metadata: {namespace: default, name: web}
  spec: {containers: [{name: web, image: web}]}`}
}

// BindingStyles returns the styles that BindingSkeleton accepts.
func BindingStyles() []string {
	return slices.Concat(checkout.Styles(), slices.Sorted(maps.Keys(packBindings())))
}

// BindingSkeleton returns a binding of the given style for a source tree.
func BindingSkeleton(source checkout.Tree, style string) ([]byte, error) {
	if text, ok := packBindings()[style]; ok {
		return checkout.Fit(source, text)
	}
	return checkout.Bind(source, style, agent.Pod{})
}

// packBindings returns the complete bindings that packs provide, by style.
func packBindings() map[string]string {
	all := map[string]string{}
	for _, p := range packs.All() {
		maps.Copy(all, p.Bindings)
	}
	return all
}
