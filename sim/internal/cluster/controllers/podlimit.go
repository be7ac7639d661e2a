package controllers

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// MaxPods is how many pods a run may have or ask for at once. More would exceed the engine's limit of steps, but only after
// minutes of real time.
const MaxPods = 10_000

// podMakers holds the controller of each kind whose spec has a number of pods. A DaemonSet has at most one for each node.
var podMakers = map[string]string{
	"Deployment":            "deployment-controller",
	"Job":                   "job-controller",
	"ReplicaSet":            "replicaset-controller",
	"ReplicationController": "replicationcontroller-controller",
	"StatefulSet":           "statefulset-controller",
}

// A PodLimit notices the write with which a run asks for more than MaxPods.
type PodLimit struct {
	activeFakes []string
	wanted      map[engine.Ref]int64
	total       int64
	excess      string
}

// NewPodLimit returns the limit for a run with some fakes. A workload whose controller is not among them gets no pods, and
// so may have any size.
func NewPodLimit(activeFakes []string) *PodLimit {
	return &PodLimit{activeFakes: activeFakes, wanted: map[engine.Ref]int64{}}
}

// Observe takes note of the changes that a writer has made.
func (l *PodLimit) Observe(writer string, changes []engine.Change) {
	for _, c := range changes {
		hasPods := c.Ref.Kind == "Pod" || podMakers[c.Ref.Kind] != ""
		if !hasPods || l.excess != "" {
			continue
		}
		l.total -= l.wanted[c.Ref]
		delete(l.wanted, c.Ref)
		if c.After == nil || c.Type == engine.Deleted {
			continue
		}
		pods := l.podsOf(c.Ref.Kind, c.After.Content())
		l.wanted[c.Ref] = pods
		l.total += pods
		if l.total > MaxPods {
			l.excess = fmt.Sprintf("refused: expected a run with at most %d pods, found that it asks for %d: %s has set %s to %d; "+
				"ask for fewer, or use the fake workloads, which makes no pods", MaxPods, l.total, writer, c.Ref, pods)
		}
	}
}

// Excess describes the first write that has exceeded the limit, or returns "".
func (l *PodLimit) Excess() string { return l.excess }

// podsOf returns how many pods an object stands for. One that a workload controls counts only as part of that workload.
func (l *PodLimit) podsOf(kind string, object map[string]any) int64 {
	owner := jsonobj.OwnerOf(object).Kind
	isCountedByOwner := owner == "Deployment" && kind == "ReplicaSet"
	if kind == "Pod" {
		isCountedByOwner = podMakers[owner] != ""
	}
	switch {
	case isCountedByOwner:
		return 0
	case kind == "Pod":
		return 1
	case !slices.Contains(l.activeFakes, podMakers[kind]):
		return 0
	case kind == "Job":
		return parallelPods(object)
	}
	replicas, _ := fakekit.Int(object, "spec", "replicas")
	return replicas
}

// parallelPods returns how many pods of a Job run at once.
func parallelPods(job map[string]any) int64 {
	hasEnded := fakekit.Condition(job, "Complete") != nil || fakekit.Condition(job, "Failed") != nil
	if hasEnded || fakekit.Bool(job, "spec", "suspend") {
		return 0
	}
	pods, _ := fakekit.Int(job, "spec", "parallelism")
	if completions, isSet := fakekit.Int(job, "spec", "completions"); isSet {
		return min(pods, completions)
	}
	return pods
}
