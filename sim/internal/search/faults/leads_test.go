package faults

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// rollback creates a Secret and then a ConfigMap. If the second create fails, it deletes the Secret
// and ignores any error that the API server returns.
var rollback = run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "all"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	secrets, maps := client.CoreV1().Secrets("default"), client.CoreV1().ConfigMaps("default")
	for i := range 10 { // unrelated requests, as in any real controller
		_, _ = maps.Get(ctx, fmt.Sprint("other-", i), metav1.GetOptions{})
	}
	name := metav1.ObjectMeta{Name: "a"}
	for ctx.Err() == nil {
		if _, err := secrets.Create(ctx, &corev1.Secret{ObjectMeta: name}, metav1.CreateOptions{}); err == nil || apierrors.IsAlreadyExists(err) {
			break
		}
		time.Sleep(time.Second)
	}
	if _, err := maps.Create(ctx, &corev1.ConfigMap{ObjectMeta: name}, metav1.CreateOptions{}); err != nil {
		for utilnet.IsConnectionRefused(secrets.Delete(ctx, "a", metav1.DeleteOptions{})) {
			time.Sleep(time.Second)
		}
	}
	<-ctx.Done()
	return nil
}}

const rollbackScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: story}
controllers: [{name: maker, type: tree}]
until: 20s
expect: [{name: nothing-half-made, eventually: 'secret("default/a") == null || configmap("default/a") != null', lasting: true, within: 5s, of: 10s}]
`

// A bug in error handling needs a second fault, at a request that the run without faults never
// sends. The search finds it right after the single faults, deterministically.
func TestLeads(t *testing.T) {
	path := scenarioFile(t, rollbackScenario)
	var loaded [2]string
	for i := range loaded {
		p := playerFor(t, path, "none", rollback)
		r, err := NewSearch(p, p.Runner(), Options{Budget: 200, First: true}).Do(t.Context())
		if err != nil || len(r.Findings) != 1 {
			t.Fatalf("want one finding, got %+v: %v", r, err)
		}
		f := r.Findings[0]
		loaded[i] = fmt.Sprint(f.First, f.Narrative)
		if c := r.Schedules; c.Pairs == 0 || c.Pairs > 10 || c.PCT+c.Random > 0 || len(f.Schedule) != 2 || !strings.Contains(loaded[i], "delete Secret") {
			t.Errorf("want the failed deletion among the first pairs, got %s after %+v", loaded[i], c)
		}
	}
	t.Log(loaded[0])
	if diff := cmp.Diff(loaded[0], loaded[1]); diff != "" {
		t.Error(diff)
	}
}

// A branch that runs only once per process does not count as new coverage, because which run takes
// it depends on the worker. Detecting that costs a second run, except for branches that are known
// to recur.
func TestOneTimeBranchesAreNotLeads(t *testing.T) {
	const always, once = 7, 8
	p := playerFor(t, scenarioFile(t, rollbackScenario), "none", rollback)
	runs := 0
	p.runner = func(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
		r := bubble.Run(newEngine, o)
		r.Shared, r.Branches = true, []protocol.Branch{{Number: always}}
		if runs++; runs == 1 {
			r.Branches = append(r.Branches, protocol.Branch{Number: once})
		}
		return r
	}
	for _, want := range []int{2, 3} {
		leads := p.PlayOne(nil).Leads
		if len(leads) != 1 || !slices.Equal(leads[0].Reached, []Ground{{Branch: always}}) || runs != want {
			t.Errorf("want one lead, by the branch %d, after %d runs, got %+v after %d", always, want, leads, runs)
		}
	}
}
