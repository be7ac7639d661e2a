package simulator_test

import (
	"context"
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A crash fault restarts the process after a second. A restart of the timeline within that second must not
// lead to two copies of it.
func TestRestartOvertakesThatOfACrash(t *testing.T) {
	starts := 0
	operate := func(ctx context.Context, env *agent.Env, _ string) error {
		starts++
		_, _ = kubernetes.NewForConfigOrDie(sim.RESTConfig(env)).CoreV1().ConfigMaps("default").Get(ctx, "a", metav1.GetOptions{})
		<-ctx.Done()
		return nil
	}
	simulator, err := sim.New(sim.Pack{Name: "reader", Controllers: []run.RunnableController{{Type: "reader", Variants: []string{"none"}, Run: operate}}})
	if err != nil {
		t.Fatal(err)
	}
	dir := testfiles.New(t, map[string]string{"twice.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: twice}
controllers: [{name: reader, type: reader}]
timeline: [{at: 500ms, restart: reader}]
schedule: [{point: "reader: get ConfigMap default/a #1", crash: before, restart: 1s}]
until: 5s
expect: [{name: empty, never: 'configmap("default/a") != null'}]
`})
	scenarios, err := simulator.Load(filepath.Join(dir, "twice.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	first, second := sim.Run(t, scenarios[0], "none", sim.Options{}), sim.Run(t, scenarios[0], "none", sim.Options{})
	if first.Status != run.Judged || first.Red() || len(first.Unapplied) > 0 || first.Trace.Hash != second.Trace.Hash || starts != 4 {
		t.Errorf("want the same green run twice with two starts each, found %d starts, %q, %+v, and the unapplied faults %q", starts, first.Detail, first.Checks, first.Unapplied)
	}
}
