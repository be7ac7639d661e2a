package faults

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// mourner caches Secrets, and logs each deleted ConfigMap. Variant "none" takes a tombstone for the object.
var mourner = run.RunnableController{Type: run.TypeTree, Variants: []string{"none", "all"}, Run: func(ctx context.Context, env *agent.Env, variant string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	factory, deleted := informers.NewSharedInformerFactory(client, 0), make(chan any, 8)
	defer factory.Shutdown()
	factory.Core().V1().Secrets().Informer()
	handler := cache.ResourceEventHandlerFuncs{DeleteFunc: func(o any) { deleted <- o }}
	if _, err := factory.Core().V1().ConfigMaps().Informer().AddEventHandler(handler); err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	factory.Start(running.Done())
	for {
		select {
		case <-ctx.Done():
			return nil
		case o := <-deleted:
			if tombstone, is := o.(cache.DeletedFinalStateUnknown); is && variant == "all" {
				o = tombstone.Obj
			}
			sim.Logger(env).Info("deleted", "name", o.(*corev1.ConfigMap).Name)
		}
	}
}}

const twoDeletions = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: story}
given:
  objects:
    - {apiVersion: v1, kind: Secret, metadata: {name: key, namespace: default}}
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: page, namespace: default}}
controllers: [{name: mourner, type: tree}]
timeline:
  - {at: 5s, delete: {kind: Secret, name: default/key}}
  - {at: 10s, delete: {kind: ConfigMap, name: default/page}}
until: 20s
`

// The first schedule of a search makes every deletion a tombstone, and shrinking keeps the one that matters.
func TestFirstScheduleRelistsAtEachDeletion(t *testing.T) {
	search := func(variant string) *finding.Report {
		p := playerFor(t, scenarioFile(t, twoDeletions), variant, mourner)
		r, err := NewSearch(p, p.Runner(), Options{Budget: 4}).Do(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	want := fault.Schedule{{Point: "mourner: deliver ConfigMap default/page DELETED #1", Effect: fault.Gone}}
	for range 2 {
		found := search("none").Findings
		if len(found) != 1 || found[0].Cause.Check != check.NoPanic || found[0].First != 1 {
			t.Fatalf("want a panic in schedule 1, got %+v", found)
		}
		if diff := cmp.Diff(want, found[0].Schedule); diff != "" {
			t.Errorf("the shrunk schedule (-want +got):\n%s", diff)
		}
	}
	if r := search("all"); len(r.Findings) > 0 || r.Unapplied > 0 {
		t.Errorf("want a handler of tombstones to pass with all faults applied, got %+v", r)
	}
}

// A panic in one handler must not hide the others, so each watch also relists alone.
func TestEachWatchRelistsAlone(t *testing.T) {
	together, apart := playerFor(t, scenarioFile(t, twoDeletions), "all", mourner).generator().relists(nil)
	if len(together) != 1 || len(together[0]) != 2 || len(apart) != 2 || len(apart[0]) != 1 || len(apart[1]) != 1 {
		t.Errorf("want one schedule for both watches and one for each, got %v and %v", together, apart)
	}
}
