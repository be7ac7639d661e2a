package action

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Subject is a Target together with what was observed in a run that only creates the target, such as its
// children and pods. These observations decide which actions apply.
type Subject struct {
	Target
	// Fields are the fields that the user can change, and Skipped those for which there are no values.
	Fields  []delta.FieldChanges
	Skipped []delta.SkippedField
	// Movable reports that a scenario can put the object into another namespace.
	Movable bool

	// Children are objects that the operator created, in the order of their creation.
	Children []map[string]any
	// Pods has one pod of each workload.
	Pods []Pod
	// Running stands for all pods that run at the end, with one entry for those that have the same Selector.
	Running []Pod
	Nodes   []string
	// ReadsNodes reports that the operator requests Nodes.
	ReadsNodes bool
	// Work holds times after the creation at which the operator is still working on the object.
	Work []time.Duration
	// IdleStepsPerHour is the operator's activity after convergence.
	IdleStepsPerHour int
	// Polls reports that the operator keeps making requests after convergence, which change nothing.
	Polls bool
}

// A Pod stands for the pods of one workload.
type Pod struct {
	// Key names the pod. If its name is generated, Selector matches it instead.
	Key, Selector string
	Node          string
	// Started is when its containers started, and Finished reports that they also ended.
	Started  time.Duration
	Finished bool
	// Direct reports that the operator created the pod itself.
	Direct bool
}

// choice returns the value by which an event chooses the pod.
func (p Pod) choice() any {
	if p.Selector != "" {
		return map[string]any{"selector": p.Selector}
	}
	return p.Key
}

// describe names the pod in a sentence. A pod that is chosen by its labels has no fixed name, so describe
// then uses the words in some.
func (p Pod) describe(some string) string {
	if p.Selector != "" {
		return some + " with the labels " + p.Selector
	}
	return "the pod " + p.Key
}

// These constants limit how many children of one kind, and how many workloads, get histories.
const (
	maxChildrenPerKind = 3
	maxWorkloads       = 3
)

// protectedKinds are the kinds that are not deleted by accident, or that cannot go while they are in use.
var protectedKinds = []string{"Namespace", "CustomResourceDefinition", "PersistentVolume", "PersistentVolumeClaim", "ControllerRevision", "Pod", "Job"}

// volatileLabels differ between the pods or revisions of one workload.
var volatileLabels = []string{"-hash", "uid", "-index", "pod-name"}

// Observe fills in what a run that only creates the object shows.
func (s *Subject) Observe(run *engine.Trace) {
	last := map[engine.Ref]map[string]any{}
	creator := map[engine.Ref]string{}
	started := map[engine.Ref]time.Duration{}
	var created []engine.Ref
	var writes []time.Duration
	observeIdle(s, run)
	for _, c := range run.Given {
		if c.Ref.Kind == "Node" && !slices.Contains(s.Nodes, c.Ref.Name) {
			s.Nodes = append(s.Nodes, c.Ref.Name)
		}
	}
	for i := range run.Steps {
		step := &run.Steps[i]
		ours := slices.Contains(s.Processes, step.Point.Process)
		s.ReadsNodes = s.ReadsNodes || ours && step.Point.Kind == "Node"
		for _, c := range step.Changes {
			if delete(last, c.Ref); c.After == nil || step.At < s.Created || check.Heartbeat(c.Ref, c.After.Content()) {
				continue
			}
			last[c.Ref] = c.After.Content()
			if c.Before == nil && creator[c.Ref] == "" {
				creator[c.Ref], created = step.Point.Process, append(created, c.Ref)
			}
			if ours && step.At < s.Settled {
				writes = append(writes, step.At-s.Created)
			}
			if c.Ref.Kind == "Pod" && phaseOf(last[c.Ref]) == "Running" {
				started[c.Ref] = cmp.Or(started[c.Ref], step.At)
			}
		}
	}
	s.Work = midWork(writes)
	kinds, owners := map[string]int{}, map[string]bool{}
	for _, ref := range created {
		object, ours := unstructured.Unstructured{Object: last[ref]}, slices.Contains(s.Processes, creator[ref])
		switch {
		case last[ref] == nil || object.GetDeletionTimestamp() != nil:
		case ref.Kind == "Pod" && started[ref] != 0 && creator[ref] != engine.User:
			addPod(s, podOf(&object, started[ref], ours), !owners[ownerOf(&object)])
			owners[ownerOf(&object)] = true

		case ours && IsRestorable(object.Object) && kinds[ref.Kind] < maxChildrenPerKind:
			kinds[ref.Kind]++
			s.Children = append(s.Children, last[ref])
		}
	}
}

// IsRestorable reports whether an operator is expected to create a child again after someone has deleted it. A child with a
// finalizer is protected, so its deletion rightly waits.
func IsRestorable(child map[string]any) bool {
	object := unstructured.Unstructured{Object: child}
	return len(object.GetFinalizers()) == 0 && object.GetGenerateName() == "" && !slices.Contains(protectedKinds, object.GetKind())
}

// addPod records a pod that has started. isFirst reports that no other pod of its workload is recorded.
func addPod(s *Subject, pod Pod, isFirst bool) {
	if isFirst && len(s.Pods) < maxWorkloads {
		s.Pods = append(s.Pods, pod)
	}
	if !pod.Finished && !slices.ContainsFunc(s.Running, func(other Pod) bool { return pod.Selector != "" && other.Selector == pod.Selector }) {
		s.Running = append(s.Running, pod)
	}
}

// midWork chooses times at which the operator is in the middle of its work: after its first write, and in
// the longest pause between writes, when the operator waits for something.
func midWork(writes []time.Duration) (all []time.Duration) {
	if len(writes) == 0 {
		return nil
	}
	var longest, middle time.Duration
	for i := 1; i < len(writes); i++ {
		if pause := writes[i] - writes[i-1]; pause > longest {
			longest, middle = pause, writes[i-1]+pause/2
		}
	}
	all = []time.Duration{writes[0], max(middle, writes[0])}
	for i := range all {
		all[i] = all[i].Truncate(time.Millisecond) + time.Millisecond
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func phaseOf(object map[string]any) string {
	phase, _, _ := unstructured.NestedString(object, "status", "phase")
	return phase
}

func ownerOf(pod *unstructured.Unstructured) string {
	if owner := metav1.GetControllerOf(pod); owner != nil {
		return owner.Kind + " " + owner.Name
	}
	return ""
}

func podOf(object *unstructured.Unstructured, started time.Duration, direct bool) Pod {
	pod := Pod{Key: jsonobj.KeyOf(object.Object), Started: started, Finished: phaseOf(object.Object) != "Running", Direct: direct}
	pod.Node, _, _ = unstructured.NestedString(object.Object, "spec", "nodeName")
	stable := object.GetLabels()
	if object.GetGenerateName() == "" || stable[appsv1.StatefulSetPodNameLabel] != "" {
		return pod
	}
	maps.DeleteFunc(stable, func(key, _ string) bool {
		return slices.ContainsFunc(volatileLabels, func(suffix string) bool { return strings.HasSuffix(strings.ToLower(key), suffix) })
	})
	pod.Selector = labels.Set(stable).String()
	return pod
}
