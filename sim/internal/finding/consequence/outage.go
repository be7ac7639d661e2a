package consequence

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// isOutage reports whether a difference means that data is lost, that a workload has no ready pod, or that a Service
// no longer leads to its pods.
func (f *failure) isOutage(d oracle.Difference) bool {
	o, ready := f.end.Objects[d.Object], f.readyPods()
	serves := state.WorkloadKinds[d.Object.Kind] != nil && d.Object.Kind != "Job"
	switch label, isLabel := strings.CutPrefix(d.Field, "metadata.labels."); {
	case o == nil:
		return serves && len(ready) == 0 || f.isLoss(d, ready)
	case o.Terminating():
		return false
	case serves && d.Field == "spec.replicas":
		return fmt.Sprint(d.Found) == "0"
	case serves && (d.Change == oracle.Stuck || state.IsStatus(d.Field)):
		workload := f.workloadOf(o)
		return !state.IsFinished(o) && !slices.ContainsFunc(ready, func(pod *state.Object) bool { return f.workloadOf(pod) == workload })
	case d.Object.Kind == "Service" && strings.HasPrefix(d.Field, "spec.selector"):
		return len(ready) > 0 && !leadsTo(o, ready)
	case d.Object.Kind == jsonobj.KindPod && isLabel:
		expected := map[string]any{}
		maps.Copy(expected, labelsOf(o))
		expected[label] = d.Expected
		return slices.ContainsFunc(f.end.Sorted(), func(s *state.Object) bool { return selects(s, o, expected) && !leadsTo(s, ready) })
	}
	return false
}

// isLoss reports whether a missing object existed earlier, and held data, ran pods or led to pods.
func (f *failure) isLoss(d oracle.Difference, ready []*state.Object) bool {
	return slices.ContainsFunc(f.ledger.Objects, func(lost *state.Object) bool {
		return lost.Ref == d.Object && (state.IsKept(lost.Ref.Kind) || state.IsWorkload(lost) && lost.Ref.Kind != "Job" || leadsTo(lost, ready))
	})
}

// readyPods returns the running pods that are ready at the end of the run, without those that the scenario supplies.
func (f *failure) readyPods() []*state.Object {
	return slices.DeleteFunc(f.end.Sorted(), func(o *state.Object) bool {
		return o.Ref.Kind != jsonobj.KindPod || o.Creator() == state.ByUser || o.Terminating() || state.IsFinished(o) || !state.WorkloadKinds[jsonobj.KindPod](o.Content())
	})
}

// workloadOf returns the object whose pods can stand in for each other, such as the Deployment of a pod.
func (f *failure) workloadOf(o *state.Object) *state.Object {
	for _, kind := range []string{jsonobj.KindPod, "ReplicaSet"} {
		if owner := f.ownerOf(o); o.Ref.Kind == kind && owner != nil {
			o = owner
		}
	}
	return o
}

// leadsTo reports whether an object is a Service that selects one of the pods.
func leadsTo(service *state.Object, pods []*state.Object) bool {
	return slices.ContainsFunc(pods, func(pod *state.Object) bool { return selects(service, pod, labelsOf(pod)) })
}

// selects reports whether an object is a Service that would select a pod if the pod had the given labels.
func selects(service, pod *state.Object, labels map[string]any) bool {
	if service.Ref.Kind != "Service" || service.Ref.Namespace != pod.Ref.Namespace {
		return false
	}
	selector := jsonobj.Map(service.Content(), "spec", "selector")
	for key, value := range selector {
		if labels[key] != value {
			return false
		}
	}
	return len(selector) > 0
}

func labelsOf(o *state.Object) map[string]any { return jsonobj.Map(o.Content(), "metadata", "labels") }
