package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const taskCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tasks.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Task, plural: tasks}
  versions: [{name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`

// shopWithTasks returns a Shop in a cluster that serves Tasks. The user creates the Shop at 6s, which leaves time for
// supplies. The operator creates the children at 9.9s, and the first action happens at 30s.
func shopWithTasks(t *testing.T) (*Variations, *action.Subject) {
	t.Helper()
	text := strings.NewReplacer("at: 1s", "at: 6s", "shops.yaml", "shops.yaml, ../crds/tasks.yaml").Replace(shopScenario)
	v, subjects := vary(t, text, map[string]string{"crds/tasks.yaml": taskCRD})
	return v, subjects[0]
}

// stagesOf describes the life of an object: when its phase, its owner or its progress towards deletion changes.
func stagesOf(run *engine.Trace, kind, key string) (all []string) {
	last := ""
	for i := range run.Steps {
		for _, c := range run.Steps[i].Changes {
			if c.Ref.Kind != kind || c.Ref.Key() != key {
				continue
			}
			if stage := stageOf(c.After); stage != last {
				last, all = stage, append(all, fmt.Sprint(run.Steps[i].At.Truncate(time.Second), " ", stage))
			}
		}
	}
	return all
}

func stageOf(r engine.Revision) string {
	if r == nil {
		return "gone"
	}
	switch content := r.Content(); {
	case jsonobj.Field(content, "metadata", "deletionTimestamp") != nil:
		return fmt.Sprint("held by ", jsonobj.Field(content, "metadata", "finalizers"))
	case jsonobj.OwnerOf(content).Name != "":
		return "owned by " + jsonobj.OwnerOf(content).Name
	case jsonobj.String(content, "status", "phase") != "":
		return jsonobj.String(content, "status", "phase")
	}
	return "exists"
}

func TestActionsOnInputsHappen(t *testing.T) {
	const held = "held by [" + action.ForeignFinalizer + "]"
	v, s := shopWithTasks(t)
	task := statetest.Decode(t, "apiVersion: example.com/v1, kind: Task, metadata: {name: build, namespace: default}, spec: {}")
	supply := action.SuppliedObject{Manifest: task, Changes: []delta.FieldChange{setSpec("paused", true)}}
	given, in := action.History{}.With(supply), action.Input{Manifest: task}
	ready := supply
	ready.Manifest = jsonobj.WithKey(task, "status", map[string]any{"phase": "Ready"})
	failed := action.InputStatus{Name: "Failed", Fields: map[string]any{"phase": "Failed"}}
	configMap, deployment := s.Children[0], s.Children[1]
	for _, c := range []struct {
		history   action.History
		kind, key string
		want      []string
	}{
		{action.Sequence(action.Arrive{Supply: supply}), "Task", "default/build", []string{"30s exists"}},
		// No client can create an object together with its status.
		{given.With(ready.Second()), "Task", "default/build-2", []string{"1s exists", "1s Ready"}},
		{action.Sequence(action.Arrive{Supply: ready}), "Task", "default/build", []string{"30s exists", "30s Ready"}},
		{given.Then(action.SetStatus{Input: in, Status: failed}), "Task", "default/build", []string{"1s exists", "30s Failed"}},
		{given.Then(action.HoldInput{Input: in}), "Task", "default/build", []string{"1s exists", "30s " + held, "1m30s gone"}},
		{
			action.Sequence(action.HoldInput{Input: action.Input{Manifest: configMap, IsChild: true}}),
			"ConfigMap", "default/shop", []string{"9s owned by shop", "30s " + held, "1m30s gone"},
		},
		{action.Sequence(action.DeleteHeld{}), "Shop", "default/shop", []string{"6s exists", "30s " + held, "1m30s gone"}},
		{action.Sequence(action.DeleteHeld{Forever: true}), "Shop", "default/shop", []string{"6s exists", "30s " + held}},
		// The garbage collector would delete the Deployment if its owner did not exist.
		{action.History{}.With(action.Occupy(deployment)), "Deployment", "default/shop", []string{"1s owned by " + action.OtherOwner}},
	} {
		t.Run(c.history.Script(&s.Target).Name, func(t *testing.T) {
			run := runTwice(t, derive(t, v, s, c.history)).Trace
			if diff := cmp.Diff(c.want, stagesOf(run, c.kind, c.key)); diff != "" {
				t.Errorf("the %s %s (-want +got):\n%s", c.kind, c.key, diff)
			}
			if last := lastOf(run, "Task", c.key); last != nil && !jsonobj.Bool(last, "spec", "paused") {
				t.Errorf("got the Task %v, want it with the changes of its supply", last)
			}
		})
	}
}

// The patch that removes the foreign finalizer replaces the whole list, so it would hide a deletion that hangs.
func TestDeleteHeldRemovesNoOtherFinalizer(t *testing.T) {
	v, s := shopWithTasks(t)
	own := delta.FieldChange{Path: delta.PathOf("metadata", "finalizers"), Value: []any{"example.com/shop"}}
	scenario := derive(t, v, s, action.Sequence(action.DeleteHeld{}).From(own))
	r := run.Confirm(sim.Run(t, scenario, "none", sim.Options{Seed: 1}), sim.Run(t, scenario, "none", sim.Options{Seed: 1}))
	want := []string{"6s exists", "30s held by [example.com/shop " + action.ForeignFinalizer + "]"}
	if got := stagesOf(r.Trace, "Shop", "default/shop"); r.Status != run.Judged || !slices.Equal(got, want) {
		t.Errorf("got %q in a run with the status %v, want %q", got, r.Status, want)
	}
}

func TestASupplyIsCreatedInsteadOfARelatedObject(t *testing.T) {
	secret := statetest.Decode(t, "apiVersion: v1, kind: Secret, metadata: {name: named, namespace: default}, data: {token: YQ==}")
	sc := dependentWidget(t).With(action.History{}.With(action.SuppliedObject{Manifest: secret}))
	var got []map[string]any
	for _, e := range sc.timeline(sc.Script()) {
		if o := jsonobj.Map(e, "apply"); jsonobj.SameObject(o, secret) {
			got = append(got, o)
		}
	}
	if diff := cmp.Diff([]map[string]any{secret}, got); diff != "" {
		t.Errorf("the creations of the Secret (-want +got):\n%s", diff)
	}
}
