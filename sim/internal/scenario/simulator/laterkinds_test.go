package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const definedLater = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: later}
given:
  laterKinds: [{apiVersion: toys.example/v1, kind: Gadget}]
timeline:
  - at: 2s
    apply:
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: gadgeten.toys.example}
      spec:
        group: toys.example
        names: {plural: gadgeten, kind: Gadget}
        scope: Namespaced
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer, default: 3}, color: {type: string}}}}}]
  - {at: 3s, apply: {apiVersion: toys.example/v1, kind: Gadget, metadata: {name: g, namespace: default}}}
  - {at: 3500ms, patch: {kind: Gadget, name: default/g, merge: {color: red}}}
until: 20s
expect:
  - {name: painted, eventually: 'gadgets().exists(g, g.size == 3 && has(g.color))', within: 15s}
`

const paints = `apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: paints}
spec:
  resourceRef: {apiGroup: toys.example/v1, kind: Gadget}
  selector: {matchExpressions: [{key: .color, operator: DoesNotExist}]}
  next: {patches: [{template: "color: blue"}]}
`

func loadLater(t *testing.T, edits ...string) ([]*run.LoadedScenario, error) {
	t.Helper()
	dir := testfiles.New(t, map[string]string{"later.yaml": strings.NewReplacer(edits...).Replace(definedLater), "gadgets.yml": gadgets, "stage.yaml": paints})
	return toySimulator(t).Load(filepath.Join(dir, "later.yaml"))
}

// A kind whose CRD is created during the run is served from then on, with that CRD's schema.
func TestKindThatComesLater(t *testing.T) {
	scenarios, err := loadLater(t)
	if err != nil {
		t.Fatal(err)
	}
	play := func(o sim.Options) *run.Result {
		return run.Confirm(sim.Run(t, scenarios[0], "none", o), sim.Run(t, scenarios[0], "none", o))
	}
	if r := play(sim.Options{}); r.Status != run.Judged || r.Red() {
		t.Errorf("want a green run, got %s %+v", r.Status, r.Checks)
	}
	late := []engine.Fault{{Point: "user: apply CustomResourceDefinition gadgeten.toys.example #1", Delay: 2 * time.Second}}
	if text := messageOf(play(sim.Options{Schedule: late}), check.TimelineHappens); !strings.Contains(text, "nobody has defined the kind Gadget yet") {
		t.Errorf("before its definition: want the object refused, got %q", text)
	}
	if r := play(sim.Options{Schedule: late, Bound: time.Minute}); r.Status != run.Judged || r.Red() {
		t.Errorf("in a search: want the user to try again, and to patch after that, got %s %+v", r.Status, r.Checks)
	}
}

// A kind that the scenario declares as created during the run is not served at the start, even if
// given.crds defines it.
func TestLaterKindOverridesCRDFile(t *testing.T) {
	scenarios, err := loadLater(t, "given:", "given:\n  crds: [gadgets.yml]", "at: 2s", "at: 9s", "gadgeten", "gadgets")
	if err != nil {
		t.Fatal(err)
	}
	if text := messageOf(sim.Run(t, scenarios[0], "none", sim.Options{}), check.TimelineHappens); !strings.Contains(text, "nobody has defined the kind Gadget yet") {
		t.Errorf("want the object refused, got %q", text)
	}
}

// A KWOK Stage for a kind whose CRD is created during the run starts working once the kind is
// served.
func TestStageOfALaterKind(t *testing.T) {
	scenarios, err := loadLater(t, "given:", "given:\n  stages: [stage.yaml]", "merge: {color: red}", "merge: {size: 3}")
	if err != nil {
		t.Fatal(err)
	}
	if r := sim.Run(t, scenarios[0], "none", sim.Options{}); r.Red() {
		t.Errorf("want the stage to paint it, got %+v", r.Checks)
	}
}

// If a CRD that the scenario expects during the run is never created, the run fails, because checks
// on that kind would pass vacuously.
func TestLaterKindThatNeverComes(t *testing.T) {
	scenarios, err := loadLater(t, "kind: Gadget}]", "kind: Gadget}, {apiVersion: toys.example/v1, kind: Mouse, plural: mice}]", "expect:", "expect:\n  - {name: none, always: 'objects(\"mice.toys.example\").size() == 0'}")
	if err != nil {
		t.Fatal(err)
	}
	if text := messageOf(sim.Run(t, scenarios[0], "none", sim.Options{}), check.TimelineHappens); !strings.Contains(text, "no CRD for the kind Mouse of toys.example") {
		t.Errorf("want the missing CRD reported, got %q", text)
	}
}

func TestLaterKindsInvalid(t *testing.T) {
	const named = "{apiVersion: toys.example/v1, kind: Gadget}]"
	for want, edit := range map[string][]string{
		`later.yaml:5:16: laterKinds: expected the apiVersion of a custom kind, such as shop.example/v1, found "v1"`: {named, "{apiVersion: v1, kind: Gadget}]"},
		`expected the name of a kind, such as WebShop, found "a b"`:                                                  {named, "{apiVersion: toys.example/v1, kind: a b}]"},
		"found Gadget again":                   {named, "{apiVersion: toys.example/v1, kind: Gadget}, {apiVersion: toys.example/v2, kind: Gadget}]"},
		"found Ingress, which the cluster":     {named, "{apiVersion: networking.k8s.io/v1, kind: Ingress}]"},
		"list the kind under given.laterKinds": {"  laterKinds: [" + named, "  fakes: []", "kind: Gadget, meta", "kind: Thingamajig, meta"},
		`later.yaml:6:13: the API server refuses this object: kind "Gadget" is not served: nobody has defined it yet`: {named, named + "\n  objects: [{apiVersion: toys.example/v1, kind: Gadget, metadata: {name: g, namespace: default}}]"},
	} {
		if _, err := loadLater(t, edit...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}
