package kubelet

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// ownConditions are the pod conditions that the kubelet maintains.
var ownConditions = []string{"PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"}

// generation returns the generation of the pod revision that the worker last processed.
func (w *worker) generation() int64 {
	n, _ := fakekit.Int(w.pod.Content(), "metadata", "generation")
	return n
}

// syncGeneration reports a change of the spec that caused no other status write, such as a new
// toleration.
func (w *worker) syncGeneration() {
	if w.reported != 0 && w.reported < w.generation() {
		w.write(func(map[string]any, time.Time) bool { return true }, nil)
	}
}

// setObservedGeneration sets observedGeneration in the status and in the kubelet's conditions. A
// delayed write never lowers it.
func setObservedGeneration(content map[string]any, generation int64) {
	written, _ := fakekit.Int(content, "status", "observedGeneration")
	generation = max(generation, written)
	var conditions []any
	for _, c := range fakekit.Items(content, "status", "conditions") {
		if slices.Contains(ownConditions, fakekit.String(c, "type")) {
			c = maps.Clone(c)
			c["observedGeneration"] = generation
		}
		conditions = append(conditions, c)
	}
	fakekit.Set(content, conditions, "status", "conditions")
	fakekit.Set(content, generation, "status", "observedGeneration")
}
