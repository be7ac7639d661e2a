package action

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func manifestOf(kind, name string) map[string]any {
	return map[string]any{"apiVersion": "example.com/v1", "kind": kind, "metadata": map[string]any{"name": name, "namespace": "default"}, "spec": map[string]any{}}
}

func shopTarget() *Target {
	return &Target{Manifest: manifestOf("Shop", "shop"), Resource: "shops.example.com", Created: 30 * time.Second, CreatedBy: "created", Settled: 2 * time.Minute}
}

func namesOf(manifests []map[string]any) (all []string) {
	for _, manifest := range manifests {
		all = append(all, nameOf(manifest))
	}
	return all
}

func TestActionsOnInputsAreDescribed(t *testing.T) {
	const name = "Task default/build"
	task := manifestOf("Task", "build")
	in, paused := Input{Manifest: task}, []delta.FieldChange{setSpec("paused", true)}
	for _, c := range []struct {
		history   History
		sentences []string
		varied    []Variation
	}{
		{
			History{}.With(SuppliedObject{Manifest: task, Changes: paused, Note: "with labels that match tier=batch"}),
			[]string{"the Task default/build exists, with labels that match tier=batch, with spec.paused: true", "the user creates the Shop"},
			[]Variation{{name, Supplied}},
		},
		{
			History{}.With(Occupy(task)).From(paused...),
			[]string{"the Task default/build exists, under another owner", "the user creates the Shop with spec.paused: true"},
			[]Variation{{name, Occupied}},
		},
		{
			Sequence(Arrive{SuppliedObject{Manifest: task}}),
			[]string{"the user creates the Task default/build, which has been missing until then"},
			[]Variation{{name, Late}},
		},
		{
			Sequence(HoldInput{in}),
			[]string{"another client deletes the Task default/build", "a finalizer of another controller keeps the Task for a minute"},
			[]Variation{{name, Deleted}, {name, Terminating}},
		},
		{
			Sequence(DeleteInput{Input: in}).From(setSpec("task", "build")),
			[]string{`the user creates the Shop with spec.task: "build"`, "the user deletes the Task default/build, which the Shop refers to"},
			[]Variation{{name, Deleted}},
		},
		{
			Sequence(ChangeInput{in, paused}),
			[]string{"another client sets spec.paused to true in the Task default/build"},
			[]Variation{{name, Changed}},
		},
		{
			Sequence(SetStatus{in, InputStatus{Name: "Failed"}}),
			[]string{"the controller of the Task default/build reports it as Failed"},
			[]Variation{{name, "status: Failed"}},
		},
		{
			Sequence(DeleteHeld{}),
			[]string{"the user deletes the Shop, which has the finalizer of another controller", "that controller removes its finalizer last"},
			[]Variation{{"Shop default/shop", Terminating}},
		},
	} {
		script := c.history.Script(shopTarget())
		if diff := cmp.Diff(c.sentences, script.Sentences) + cmp.Diff(c.varied, script.Varied); diff != "" || script.Unusable {
			t.Errorf("%s, unusable: %v (-want +got):\n%s", script.Name, script.Unusable, diff)
		}
	}
}

func TestUnusableActionsOnInputs(t *testing.T) {
	task := manifestOf("Task", "build")
	for name, h := range map[string]History{
		"a held deletion after the deletion": Sequence(Delete{}, DeleteHeld{}),
		"an edit after a held deletion":      Sequence(DeleteHeld{Forever: true}, editOf(setSpec("motto", "new"))),
		"a held child after the deletion":    Sequence(Delete{}, HoldInput{Input{Manifest: task, IsChild: true}}),
		"a change of no field":               Sequence(ChangeInput{Input: Input{Manifest: task}}),
	} {
		if script := h.Script(shopTarget()); !script.Unusable {
			t.Errorf("%s: got the usable script %q", name, script.Sentences)
		}
	}
	early, h := shopTarget(), History{}.With(SuppliedObject{Manifest: task})
	early.Created = supplyLead - time.Second
	if !h.Script(early).Unusable {
		t.Error("got a usable script for a supply that would be created before the run begins")
	}
}

func TestASupplyReplacesAnObjectOfTheSameName(t *testing.T) {
	target, task, secret := shopTarget(), manifestOf("Task", "build"), manifestOf("Secret", "login")
	secret["apiVersion"], target.Dependencies = "v1", []Dependency{{Manifest: task}, {Manifest: manifestOf("Queue", "build")}}
	first := History{}.With(SuppliedObject{Manifest: task, Note: "first"})
	second := SuppliedObject{Manifest: task, Note: "second", Changes: []delta.FieldChange{setSpec("paused", true)}, Objects: []map[string]any{secret}}
	h := first.With(second).With(second.Second())
	all := h.Script(target).Accompanying()
	want := []string{"Task default/build", "Task default/build-2", "Secret default/login", "Queue default/build"}
	if diff := cmp.Diff(want, namesOf(all)); diff != "" || !jsonobj.Bool(all[0], "spec", "paused") {
		t.Errorf("got the first object %v, want the paused Task (-want +got):\n%s", all[0], diff)
	}
	if first.Supplies[0].Note != "first" || !cmp.Equal(task, manifestOf("Task", "build")) {
		t.Errorf("the earlier history has changed to %+v", first)
	}
}

// A webhook must get to see every custom object.
func TestACustomObjectThatASupplyRefersToIsSuppliedFirst(t *testing.T) {
	h := History{}.With(SuppliedObject{Manifest: manifestOf("Task", "build"), Objects: []map[string]any{manifestOf("Queue", "builds")}})
	script := h.Script(shopTarget())
	var created []map[string]any
	for _, e := range script.Events {
		created = append(created, jsonobj.Map(e, "apply"))
	}
	if diff := cmp.Diff([]string{"Queue default/builds", "Task default/build"}, namesOf(created)); diff != "" || len(script.Objects) > 0 {
		t.Errorf("got the initial objects %v, want none; the created objects (-want +got):\n%s", script.Objects, diff)
	}
}

// The value of a field brings along the object that it names, which must not exist before its arrival.
func TestAnArrivingObjectIsAbsentAtFirst(t *testing.T) {
	task, reference := manifestOf("Task", "build"), setSpec("task", "build")
	reference.Objects = []map[string]any{task}
	h := Sequence(Arrive{SuppliedObject{Manifest: task, Objects: []map[string]any{manifestOf("Secret", "login")}}}).From(reference)
	if diff := cmp.Diff([]string{"Secret default/login"}, namesOf(h.Script(shopTarget()).Accompanying())); diff != "" {
		t.Errorf("the objects at the start (-want +got):\n%s", diff)
	}
}

func TestOccupyKeepsOnlyTheNameAndTheContent(t *testing.T) {
	child := delta.Apply(manifestOf("Task", "build"), setSpec("image", "task:1"),
		delta.FieldChange{Path: delta.PathOf("status", "phase"), Value: "Ready"},
		delta.FieldChange{Path: delta.PathOf("metadata", "labels", "app"), Value: "shop"},
		delta.FieldChange{Path: delta.PathOf("metadata", "resourceVersion"), Value: "7"},
		delta.FieldChange{Path: delta.PathOf("metadata", "ownerReferences"), Value: []any{map[string]any{"kind": "Shop", "name": "shop", "controller": true}}},
	)
	before := delta.Apply(child)
	owner := map[string]any{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "name": OtherOwner, "uid": OtherOwner, "controller": true}
	want := delta.Apply(manifestOf("Task", "build"), setSpec("image", "task:1"), delta.FieldChange{Path: delta.PathOf("metadata", "ownerReferences"), Value: []any{owner}})
	if diff := cmp.Diff(want, Occupy(child).Manifest); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(before, child); diff != "" {
		t.Errorf("Occupy has changed the child:\n%s", diff)
	}
}
