package cluster

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// workloads fakes the controllers of Deployments, StatefulSets, DaemonSets and Jobs for operators
// that only wait for their status. Each workload becomes ready some time after it is written. No
// pods are created.
type workloads struct {
	*standin.StandIn
	latency time.Duration
}

type workloadOptions struct {
	Latency time.Duration `setting:"workloads.latency" about:"how long a Deployment, StatefulSet, DaemonSet or Job takes to become ready"`
}

var workloadsStandIn = standin.Define(standin.Definition{Name: "workloads", Process: "workload-controller", Stage: standin.ControlPlane},
	workloadOptions{Latency: latency.Workload}, newWorkloads)

// readyStatus holds, by kind, a function that returns the status of a fully ready workload.
var readyStatus = map[string]func(o *standin.Meta, now time.Time) map[string]any{
	"Deployment": func(o *standin.Meta, now time.Time) map[string]any {
		return replicas(o, now, "replicas", "updatedReplicas", "readyReplicas", "availableReplicas")
	},
	"StatefulSet": func(o *standin.Meta, now time.Time) map[string]any {
		status := replicas(o, now, "replicas", "updatedReplicas", "readyReplicas", "availableReplicas", "currentReplicas")
		status["currentRevision"], status["updateRevision"] = o.Ref.Name+"-1", o.Ref.Name+"-1"
		return status
	},
	"DaemonSet": func(*standin.Meta, time.Time) map[string]any {
		return map[string]any{"currentNumberScheduled": int64(1), "desiredNumberScheduled": int64(1), "updatedNumberScheduled": int64(1),
			"numberReady": int64(1), "numberAvailable": int64(1), "numberMisscheduled": int64(0)}
	},
	"Job": func(o *standin.Meta, now time.Time) map[string]any {
		completions, set := standin.Int(o.Content(), "spec", "completions")
		if !set {
			completions = 1
		}
		return map[string]any{"succeeded": completions, "startTime": standin.Timestamp(now), "completionTime": standin.Timestamp(now),
			"conditions": []any{standin.NewCondition(now, "SuccessCriteriaMet", "True", "CompletionsReached", ""), standin.NewCondition(now, "Complete", "True", "CompletionsReached", "")}}
	},
}

func replicas(o *standin.Meta, now time.Time, fields ...string) map[string]any {
	wanted, set := standin.Int(o.Content(), "spec", "replicas")
	if !set {
		wanted = 1
	}
	status := map[string]any{"conditions": []any{standin.NewCondition(now, "Available", "True", "MinimumReplicasAvailable", "")}}
	for _, field := range fields {
		status[field] = wanted
	}
	return status
}

func newWorkloads(s *standin.Site, o workloadOptions) (standin.Process, error) {
	w := &workloads{standin.New(s.Host, "workload-controller"), o.Latency}
	for _, kind := range []string{"DaemonSet", "Deployment", "Job", "StatefulSet"} {
		if err := w.watch(kind); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (w *workloads) watch(kind string) error {
	var view *standin.View[standin.Meta]
	queue := w.NewQueue(standin.QueueOptions{Kind: kind, Latency: w.latency, Workers: 10}, func(key string) standin.Plan {
		o := view.Get(key)
		if o == nil || isReady(o) {
			return standin.Plan{}
		}
		status := readyStatus[kind](o, w.Gate.Wall())
		if kind != "Job" {
			status["observedGeneration"], _ = standin.Int(o.Content(), "metadata", "generation")
		}
		return standin.Plan{Writes: []standin.Write{w.PatchMerge(engine.ParseKey(kind, key), map[string]any{"status": status}, standin.Status)}}
	})
	var err error
	view, err = standin.Watch(w.StandIn, kind, apiserver.WatchOptions{}, readMeta, func(ev standin.Event[standin.Meta]) {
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
func isReady(o *standin.Meta) bool {
	if o.Ref.Kind == "Job" {
		return standin.Condition(o.Content(), "Complete") != nil || standin.Bool(o.Content(), "spec", "suspend")
	}
	seen, _ := standin.Int(o.Content(), "status", "observedGeneration")
	generation, _ := standin.Int(o.Content(), "metadata", "generation")
	return seen == generation
}

func readMeta(r engine.Revision) *standin.Meta { m := standin.MetaOf(r); return &m }
