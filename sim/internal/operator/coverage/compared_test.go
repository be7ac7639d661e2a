package coverage

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// usesOf returns the uses of a program whose reconciler has the given statements.
func usesOf(statements string) FieldUses {
	p, _ := load(map[string]string{"ctl/ctl.go": `package ctl

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/cluster-api/util/conditions"
)

type Phase string

const (
	TaskDone Phase = "Done"
	stalled        = "Stalled"
)

type Task struct {
	Mode, Other, Hidden string
	Phase               Phase
	Size                int
}

type A struct{}

func (A) Reconcile(context.Context, ctrl.Request) (ctrl.Result, error) { inspect(nil, nil) }

func unreachable(t *Task) bool { return t.Hidden == "never" }

func inspect(t *Task, job *batchv1.Job) {
` + statements + "\n}"})
	return UsesIn(p)
}

func TestUsesFindsTheConstantsOfEachField(t *testing.T) {
	done, stalled, failed := Constant{"TaskDone", "Done"}, Constant{"stalled", "Stalled"}, Constant{Name: "JobFailed"}
	for name, c := range map[string]struct {
		code string
		want map[string][]Constant
	}{
		"both sides, and each constant once": {
			`_ = t.Mode == "fast" || "slow" != t.Mode || t.Mode != "fast"`, map[string][]Constant{"mode": {{Value: "fast"}, {Value: "slow"}}},
		},
		"conversions": {`_ = string(t.Phase) == string(TaskDone)`, map[string][]Constant{"phase": {done}}},
		"no text, no equality and no constant": {
			`_ = t.Size == 3 || t.Mode < "z" || t.Mode == t.Other || t.Mode == job.Name`, map[string][]Constant{},
		},
		"a switch": {
			"switch t.Phase {\ncase TaskDone, stalled:\ncase \"Lost\":\ndefault:\n}", map[string][]Constant{"phase": {done, stalled, {Value: "Lost"}}},
		},
		"a switch without a tag": {"switch {\ncase t.Mode == \"fast\":\n}", map[string][]Constant{"mode": {{Value: "fast"}}}},
		"a dependency's constant": {
			"for _, c := range job.Status.Conditions {\n_ = c.Type == batchv1.JobFailed\n}", map[string][]Constant{"type": {failed}},
		},
		"a closure around a helper for conditions": {
			"has := func(name string) bool { return meta.IsStatusConditionTrue(job.Status.Conditions, name) }\n_ = has(stalled) || has(string(batchv1.JobFailed))",
			map[string][]Constant{ConditionTypes: {stalled, failed}},
		},
		"a package for conditions": {`conditions.IsTrue(job, stalled); println(job, TaskDone)`, map[string][]Constant{ConditionTypes: {stalled}}},
	} {
		if diff := cmp.Diff(c.want, usesOf(c.code).Compared); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestUsesSelectsTheFieldsOfReachableCode(t *testing.T) {
	want := map[string]bool{"size": true, "spec": true, "backofflimit": true}
	if diff := cmp.Diff(want, usesOf("println(t.Size, job.Spec.BackoffLimit)").Selected); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
