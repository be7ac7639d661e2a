package packs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// reportStatefulSet records in the trace how a typed client sees a StatefulSet in a get, a list and a watch.
func reportStatefulSet(ctx context.Context, env *agent.Env, _ string) error {
	client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
	if err != nil {
		return err
	}
	report := func(verb string, s *appsv1.StatefulSet) {
		env.Note("seen", verb, "", fmt.Sprintf("%q, %v old", s.Spec.VolumeClaimTemplates[0].Kind, time.Since(s.CreationTimestamp.Time).Round(time.Minute)))
	}
	sets := client.AppsV1().StatefulSets("default")
	one, err := sets.Get(ctx, "db", metav1.GetOptions{})
	if err != nil {
		return err
	}
	report("get", one)
	list, err := sets.List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	report("list", &list.Items[0])
	w, err := sets.Watch(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for event := range w.ResultChan() {
		if s, ok := event.Object.(*appsv1.StatefulSet); ok {
			report("watch", s)
		} else {
			env.Note("seen", "watch", "", string(apierrors.ReasonForError(apierrors.FromObject(event.Object))))
		}
	}
	<-ctx.Done()
	return nil
}

// TestProtobuf covers the parts of the engine that read or write a response: the faults "clock" and
// "break", and the trace.
func TestProtobuf(t *testing.T) {
	const scenario = `given:
  settings: {%s}
  objects:
    - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: default}, spec: {
        selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
until: 5s
expect: [{name: time-passes, never: 1 == 2}]
`
	const on, fresh, skewed, inJSON = "kube-apiserver.protobuf: true", `"", 0s old`, `"", 1m0s old`, `"PersistentVolumeClaim", 0s old`
	for _, test := range []struct {
		name, setting string
		schedule      []engine.Fault
		want          []string
	}{
		{"without the setting", "", nil, []string{inJSON, inJSON, inJSON}},
		{"with the setting", on, nil, []string{fresh, fresh, fresh}},
		{"a skewed clock", on, []engine.Fault{{Point: "kube-ovn-controller: start #1", Effect: fault.Clock(time.Minute)}}, []string{skewed, skewed, skewed}},
		{"an expired watch", on, []engine.Fault{{Point: "kube-ovn-controller: deliver StatefulSet default/db ADDED #1", Effect: fault.Gone}}, []string{fresh, fresh, "Expired"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := compileScenario(t, fmt.Sprintf(scenario, test.setting))
			o := sim.Options{Subjects: []sim.Subject{{Type: "kube-ovn", Variants: []string{"none"}, Run: reportStatefulSet}}, Schedule: test.schedule, Exchanges: true}
			r := run.Confirm(sim.Run(t, s, "none", o), sim.Run(t, s, "none", o))
			if r.Status != run.Judged || len(r.Unapplied) > 0 {
				t.Fatal(summary(r), r.Unapplied)
			}
			var got []string
			for _, n := range r.Trace.Notes {
				if n.Source == "seen" {
					got = append(got, n.Text)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("get, list and watch (-want +got):\n%s", diff)
			}
			for _, step := range r.Trace.Steps {
				if verb := step.Point.Verb; (verb == "get" || verb == "list") && !json.Valid(step.Exchange.Answer) {
					t.Errorf("%s: the trace has the response %q, want JSON", step.Point, step.Exchange.Answer)
				}
			}
		})
	}
}
