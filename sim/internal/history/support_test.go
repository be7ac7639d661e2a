package history

import (
	"context"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kinds "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const shopCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shops.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Shop, plural: shops}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                motto: {type: string}
                image: {type: string}
                replicas: {type: integer, maximum: 9}
                nodeSelector: {type: object, additionalProperties: {type: string}}
`

const shopScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: shop}
given:
  crds: [../crds/shops.yaml]
  fakes: cluster
  objects: [{apiVersion: v1, kind: Secret, metadata: {name: token, namespace: default}, data: {token: YQ==}}]
controllers: [{name: operator, type: shops}]
timeline:
  - at: 1s
    apply: {apiVersion: example.com/v1, kind: Shop, metadata: {name: shop, namespace: default}, spec: {image: "shop:1", nodeSelector: {pool: web}}}
until: 30s
`

// shopChildren are what runShops creates, by resource.
var shopChildren = []struct {
	resource kinds.GroupVersionResource
	manifest string
}{
	{kinds.GroupVersionResource{Version: "v1", Resource: "configmaps"}, `{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}, data: {a: b}}`},
	{kinds.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop},
spec: {selector: {matchLabels: {app: shop}}, template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: shop, image: "shop:1"}]}}}}`},
}

// runShops reads the Nodes, and then keeps creating the children of the Shop default/shop while that exists.
func runShops(ctx context.Context, env *agent.Env, _ string) error {
	client := dynamic.NewForConfigOrDie(sim.RESTConfig(env))
	client.Resource(kinds.GroupVersionResource{Version: "v1", Resource: "nodes"}).List(ctx, metav1.ListOptions{})
	for pause := time.Second + 100*time.Millisecond; ; pause = min(8*pause, time.Hour) {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		shop, err := client.Resource(kinds.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "shops"}).Namespace("default").Get(ctx, "shop", metav1.GetOptions{})
		if err != nil {
			continue
		}
		for _, c := range shopChildren {
			child := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(c.manifest), &child.Object); err != nil {
				return err
			}
			child.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(shop, shop.GroupVersionKind())})
			client.Resource(c.resource).Namespace("default").Create(ctx, child, metav1.CreateOptions{})
		}
	}
}

func runIdle(ctx context.Context, _ *agent.Env, _ string) error {
	<-ctx.Done()
	return nil
}

var shopSimulator = sync.OnceValues(func() (*run.Simulator, error) {
	return sim.New(sim.Pack{Name: "shops", Controllers: []run.RunnableController{
		{Type: "shops", Variants: []string{"none"}, Run: runShops}, {Type: "idle", Variants: []string{"none"}, Run: runIdle},
	}})
})

func loadFile(t *testing.T, file string) *run.LoadedScenario {
	t.Helper()
	simulator, err := shopSimulator()
	if err != nil {
		t.Fatal(err)
	}
	all, err := simulator.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// runTwice fails the test unless both runs have the same hash, and all events happen and all checks pass.
func runTwice(t *testing.T, s *run.LoadedScenario) *run.Result {
	t.Helper()
	r := run.Confirm(sim.Run(t, s, "none", sim.Options{Seed: 1}), sim.Run(t, s, "none", sim.Options{Seed: 1}))
	if r.Status != run.Judged {
		t.Fatal(r.Status, r.Detail)
	}
	for _, c := range r.Checks {
		if !c.OK {
			t.Errorf("%s: %s", c.Name, c.Message)
		}
	}
	return r
}

// vary loads a scenario next to the CRD of Shops and further files, and returns its observed subjects.
func vary(t *testing.T, text string, files map[string]string) (*Variations, []*action.Subject) {
	t.Helper()
	dir := testfiles.New(t, map[string]string{"scenarios/shop.yaml": text, "crds/shops.yaml": shopCRD})
	for name, content := range files {
		testfiles.Write(t, filepath.Join(dir, name), content)
	}
	v := &Variations{Scenario: loadFile(t, filepath.Join(dir, "scenarios", "shop.yaml")), Text: []byte(text), Dir: t.TempDir()}
	run := sim.Run(t, v.Scenario, "none", sim.Options{Seed: 1}).Trace
	subjects := v.Subjects(run)
	for _, s := range subjects {
		s.Observe(run)
	}
	return v, subjects
}

// derive returns the scenario of a history.
func derive(t *testing.T, v *Variations, s *action.Subject, h action.History) *run.LoadedScenario {
	t.Helper()
	text, err := v.YAML("derived", h.Script(&s.Target), nil)
	if err != nil {
		t.Fatal(err)
	}
	return loadText(t, v.Dir, "derived", text)
}

func loadText(t *testing.T, dir, name string, text []byte) *run.LoadedScenario {
	t.Helper()
	if err := WriteFile(dir, name+".yaml", text); err != nil {
		t.Fatal(err)
	}
	return loadFile(t, filepath.Join(dir, name+".yaml"))
}

// lastOf returns the last state of the object with a kind and a key, or nil.
func lastOf(run *engine.Trace, kind, key string) (last map[string]any) {
	changes := slices.Clone(run.Given)
	for i := range run.Steps {
		changes = append(changes, run.Steps[i].Changes...)
	}
	for _, c := range changes {
		if c.Ref.Kind == kind && c.Ref.Key() == key {
			if last = nil; c.After != nil {
				last = c.After.Content()
			}
		}
	}
	return last
}

func setSpec(field string, value any) delta.FieldChange {
	return delta.FieldChange{Path: delta.PathOf("spec", field), Value: value}
}

func editOf(changes ...delta.FieldChange) action.Edit { return action.Edit{Changes: changes} }
