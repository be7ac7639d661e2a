package cluster

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// workloads fakes the controllers of Deployments, StatefulSets, DaemonSets and Jobs for operators
// that only wait for their status. Each workload becomes ready some time after it is written. No
// pods are created.
type workloads struct {
	*fakekit.Fake
	latency time.Duration
}

type workloadOptions struct {
	Latency time.Duration `setting:"workloads.latency" about:"how long a Deployment, StatefulSet, DaemonSet or Job takes to become ready"`
}

var workloadsFake = fakekit.Define(fakekit.Definition{Name: "workloads", Process: "workload-controller", Stage: fakekit.ControlPlane},
	workloadOptions{Latency: latency.Workload}, newWorkloads)

// readyStatus holds, by kind, a function that returns the status of a fully ready workload.
var readyStatus = map[string]func(o *fakekit.Meta, now time.Time) map[string]any{
	"Deployment": func(o *fakekit.Meta, now time.Time) map[string]any {
		return replicas(o, now, "replicas", "updatedReplicas", "readyReplicas", "availableReplicas")
	},
	"StatefulSet": func(o *fakekit.Meta, now time.Time) map[string]any {
		status := replicas(o, now, "replicas", "updatedReplicas", "readyReplicas", "availableReplicas", "currentReplicas")
		status["currentRevision"], status["updateRevision"] = o.Ref.Name+"-1", o.Ref.Name+"-1"
		return status
	},
	"DaemonSet": func(*fakekit.Meta, time.Time) map[string]any {
		return map[string]any{"currentNumberScheduled": int64(1), "desiredNumberScheduled": int64(1), "updatedNumberScheduled": int64(1),
			"numberReady": int64(1), "numberAvailable": int64(1), "numberMisscheduled": int64(0)}
	},
	"Job": func(o *fakekit.Meta, now time.Time) map[string]any {
		completions, set := fakekit.Int(o.Content(), "spec", "completions")
		if !set {
			completions = 1
		}
		return map[string]any{"succeeded": completions, "startTime": fakekit.Timestamp(now), "completionTime": fakekit.Timestamp(now),
			"conditions": []any{fakekit.NewCondition(now, "SuccessCriteriaMet", "True", "CompletionsReached", ""), fakekit.NewCondition(now, "Complete", "True", "CompletionsReached", "")}}
	},
}

func replicas(o *fakekit.Meta, now time.Time, fields ...string) map[string]any {
	wanted, set := fakekit.Int(o.Content(), "spec", "replicas")
	if !set {
		wanted = 1
	}
	status := map[string]any{"conditions": []any{fakekit.NewCondition(now, "Available", "True", "MinimumReplicasAvailable", "")}}
	for _, field := range fields {
		status[field] = wanted
	}
	return status
}

func newWorkloads(s *fakekit.Site, o workloadOptions) (fakekit.Process, error) {
	w := &workloads{fakekit.New(s.Host, "workload-controller"), o.Latency}
	for _, kind := range []string{"DaemonSet", "Deployment", "Job", "StatefulSet"} {
		if err := w.watch(kind); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (w *workloads) watch(kind string) error {
	var view *fakekit.View[fakekit.Meta]
	queue := w.NewQueue(fakekit.QueueOptions{Kind: kind, Latency: w.latency, Workers: 10}, func(key string) fakekit.Plan {
		o := view.Get(key)
		if o == nil || isReady(o) {
			return fakekit.Plan{}
		}
		status := readyStatus[kind](o, w.Gate.Wall())
		if kind != "Job" {
			status["observedGeneration"], _ = fakekit.Int(o.Content(), "metadata", "generation")
		}
		return fakekit.Plan{Writes: []fakekit.Write{w.PatchMerge(engine.ParseKey(kind, key), map[string]any{"status": status}, fakekit.Status)}}
	})
	var err error
	view, err = fakekit.Watch(w.Fake, kind, apiserver.WatchOptions{}, readMeta, func(ev fakekit.Event[fakekit.Meta]) {
		if ev.New != nil && !isReady(ev.New) {
			queue.Add(ev.Key)
		}
	})
	if err != nil {
		return fmt.Errorf("%s: %w", kind, err)
	}
	return nil
}

// isReady reports whether the status is up to date with the workload's generation. A Job is up to
// date if it is complete or suspended.
func isReady(o *fakekit.Meta) bool {
	if o.Ref.Kind == "Job" {
		return fakekit.Condition(o.Content(), "Complete") != nil || fakekit.Bool(o.Content(), "spec", "suspend")
	}
	seen, _ := fakekit.Int(o.Content(), "status", "observedGeneration")
	generation, _ := fakekit.Int(o.Content(), "metadata", "generation")
	return seen == generation
}

func readMeta(r engine.Revision) *fakekit.Meta { m := fakekit.MetaOf(r); return &m }
