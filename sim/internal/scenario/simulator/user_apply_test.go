package simulator_test

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const appliedAgain = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: again}
given:
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default, labels: {mine: x}, finalizers: [a.example/user]}}
controllers: [{name: toy-controller, type: toy}]
timeline:
  - {at: 2s, %s}
  - {at: 3s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default%s}, data: {size: "2"}}}
expect: [{name: ends, notAtEnd: '!(%s)'}]
until: 10s
`

func TestApplyKeepsWhatOthersHaveAdded(t *testing.T) {
	controller := func(ctx context.Context, env *agent.Env, _ string) error {
		time.Sleep(time.Second)
		const patch = `{"metadata": {"labels": {"theirs": "x"}, "finalizers": ["a.example/user", "a.example/operator"]}}`
		maps := dynamic.NewForConfigOrDie(sim.RESTConfig(env)).Resource(schema.GroupVersionResource{Version: "v1", Resource: "configmaps"})
		_, err := maps.Namespace("default").Patch(ctx, "a", types.MergePatchType, []byte(patch), metav1.PatchOptions{})
		<-ctx.Done()
		return err
	}
	const (
		deletion = "delete: {kind: ConfigMap, name: default/a}"
		kept     = `configmaps().exists(c, c.metadata.finalizers == ["a.example/operator"] && c.metadata.labels == {"theirs": "x"} && c.data.size == "2")`
	)
	for name, parts := range map[string][]any{
		"after a patch":       {"patch: {kind: ConfigMap, name: default/a, merge: {metadata: {labels: {more: x}}}}", "", kept},
		"after an apply":      {"apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default, labels: {more: x}}}", "", kept},
		"while it terminates": {deletion, "", kept},
		"the last finalizer":  {deletion, ", finalizers: []", `configmap("default/a") == null`},
	} {
		scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"again.yaml": fmt.Sprintf(appliedAgain, parts...)}), "again.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		o := sim.Options{Seed: 1, Subjects: []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: controller}}}
		if r := run.Confirm(sim.Run(t, scenarios[0], "none", o), sim.Run(t, scenarios[0], "none", o)); r.Surprise() != "" {
			t.Errorf("%s: %s: %+v", name, r.Surprise(), r.Checks)
		}
	}
}
