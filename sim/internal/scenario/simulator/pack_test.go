package simulator_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func toyKind(kind string) apiserver.Resource {
	name := strings.ToLower(kind)
	return apiserver.Resource{Group: "example.com", Version: "v1", Plural: name + "s", Singular: name, Kind: kind, Namespaced: true,
		New: func() runtime.Object { return new(unstructured.Unstructured) }}
}

func readMeta(r engine.Revision) *fakekit.Meta {
	m := fakekit.MetaOf(r)
	return &m
}

type painterOptions struct {
	Latency time.Duration `setting:"painter.latency" about:"how long paint takes to dry"`
}

// painter is a fake cluster component that sets the colour of each new widget.
var painter = fakekit.Define(fakekit.Definition{Name: "painter", Process: "painter", Stage: fakekit.ControlPlane},
	painterOptions{Latency: time.Second},
	func(site *fakekit.Site, o painterOptions) (fakekit.Process, error) {
		s := fakekit.New(site.Host, "painter")
		_, err := fakekit.Watch(s, "Widget", apiserver.WatchOptions{}, readMeta, func(ev fakekit.Event[fakekit.Meta]) {
			if ev.Old == nil {
				s.Timer(ev.New.Ref, "paint", o.Latency, func() {
					s.Run([]fakekit.Write{s.PatchMerge(ev.New.Ref, map[string]any{"colour": "red"}, "")}, nil)
				})
			}
		})
		return s, err
	},
)

// toy returns a pack with two kinds and a controller that creates one widget, which painter then
// paints.
func toy() sim.Pack {
	return sim.Pack{
		Name:  "toy",
		Kinds: []apiserver.Resource{toyKind("Widget"), toyKind("Box")},
		Fakes: []fakekit.Definition{painter},
		Controllers: []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
			client, err := dynamic.NewForConfig(sim.RESTConfig(env))
			if err != nil {
				return err
			}
			widget := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": map[string]any{"name": "w"}}}
			widgets := client.Resource(schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "widgets"})
			if _, err := widgets.Namespace("default").Create(ctx, widget, metav1.CreateOptions{}); err != nil {
				return err
			}
			<-ctx.Done()
			return nil
		}}},
	}
}

const toyScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: painted, control: true}
controllers:
  - {name: toy-controller, type: toy}
given:
  fakes: [painter]
  settings: {painter.latency: 3s}
expect:
  - name: red
    eventually: widget("default/w").colour == "red"
    within: 4s
verdicts:
  green: [none]
until: 10s
`

// A scenario can use the kind, fake and setting that a single Pack value defines.
func TestToyPack(t *testing.T) {
	simulator, err := sim.New(toy())
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "painted.yaml")
	if err := os.WriteFile(file, []byte(toyScenario), 0o600); err != nil {
		t.Fatal(err)
	}
	scenarios, err := simulator.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	r := sim.Judge(t, scenarios[0], "none", sim.Options{Seed: 1})
	if r.Surprise() != "" || len(r.Checks) != 1 || r.Checks[0].At < 3*time.Second {
		t.Errorf("want the widget red after 3s, found %q and %+v", r.Surprise(), r.Checks)
	}
}

// The error for a name conflict names both packs and what they both define.
func TestBadPacks(t *testing.T) {
	kind := sim.Pack{Name: "other", Kinds: []apiserver.Resource{toyKind("Box")}}
	bare := sim.Pack{Name: "bare", Kinds: []apiserver.Resource{{Group: "example.com", Version: "v1", Kind: "Bag"}}}
	for _, c := range []struct {
		name  string
		packs []sim.Pack
		want  string
	}{
		{"a pack twice", []sim.Pack{toy(), toy()}, "the packs toy and toy both define the name toy"},
		{"one kind", []sim.Pack{toy(), kind}, "the packs toy and other both define the kind Box"},
		{"a fake of the cluster", []sim.Pack{{Name: "other", Fakes: []fakekit.Definition{{Name: "kubelet"}}}}, "the packs kubernetes and other both define the fake kubelet"},
		{"no schema", []sim.Pack{bare}, "the kind Bag of the pack bare has neither a schema nor a Go type"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, err := sim.New(c.packs...); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("want %q, found %v", c.want, err)
			}
		})
	}
}
