package scheduler

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
)

// ProcessName is the scheduler's process name in traces and fault schedules.
const ProcessName = "kube-scheduler"

// Options configure the scheduler.
type Options struct {
	Latency time.Duration `setting:"scheduler.latency" pace:"true" about:"how long kube-scheduler takes for one scheduling attempt"`
}

// Fake defines the fake scheduler for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{Name: "scheduler", Process: ProcessName, Stage: fakekit.ControlPlane},
	Options{Latency: latency.Scheduling},
	func(s *fakekit.Site, o Options) (fakekit.Process, error) { return New(s.Host, o) },
)

// A Scheduler is one running kube-scheduler.
type Scheduler struct {
	*fakekit.Fake
	nodes *fakekit.View[corev1.Node]
	pods  *fakekit.View[fakekit.Pod]
	// storage caches PVCs, volumes and storage classes. It is nil until a pod has claims.
	storage *storageState
	// active is the queue of pods to schedule.
	active *fakekit.Queue
	// assumed maps a pod to its chosen node until the binding shows up in the cache.
	assumed map[string]string
	// changed holds the pods whose placement may have changed since the last attempt.
	changed map[string]bool
	handle  *pluginHandle
	plugins []plugin
	parking
}

// New starts a scheduler.
func New(h fakekit.Host, o Options) (*Scheduler, error) {
	s := &Scheduler{
		Fake:    fakekit.New(h, ProcessName),
		assumed: map[string]string{},
		changed: map[string]bool{},
		handle:  newPluginHandle(),
		parking: parking{parked: map[string]*parked{}},
	}
	var err error
	if s.plugins, err = newPlugins(s.handle); err != nil {
		return nil, err
	}
	s.active = s.NewQueue(fakekit.QueueOptions{Kind: fakekit.KindPod, Latency: o.Latency, Backoff: podBackoff}, s.attempt)
	s.nodes, err = fakekit.Watch(s.Fake, fakekit.KindNode, apiserver.WatchOptions{}, readNode, s.nodeChanged)
	if err != nil {
		return nil, err
	}
	s.pods, err = fakekit.Watch(s.Fake, fakekit.KindPod, apiserver.WatchOptions{}, fakekit.ReadPod, s.podChanged)
	return s, err
}

// typed decodes a pod. Only attempts and queueing hints need the typed form.
func typed(p *fakekit.Pod) *corev1.Pod { return apiserver.As[corev1.Pod](p.Revision) }

// pending reports whether this scheduler should schedule the pod. It skips terminating pods.
func pending(p *fakekit.Pod) bool {
	if p == nil || p.NodeName != "" || p.Final() || p.Deleting {
		return false
	}
	name := fakekit.String(p.Content(), "spec", "schedulerName")
	return (name == "" || name == corev1.DefaultSchedulerName) &&
		len(fakekit.Items(p.Content(), "spec", "schedulingGates")) == 0
}

// attempt tries to schedule one pod.
func (s *Scheduler) attempt(key string) fakekit.Plan {
	p := s.pods.Get(key)
	if !pending(p) || s.assumed[key] != "" {
		return fakekit.Plan{}
	}
	if s.storage == nil && len(fakekit.ClaimsOf(p.Revision)) > 0 {
		s.active.Add(key)
		return fakekit.Plan{Err: s.watchStorage()}
	}
	filter, reason := s.storage.filterFor(p)
	if reason != "" {
		return s.waitForClaims(p, reason)
	}
	if err := cmp.Or(s.updateSnapshot(), s.handle.setNamespaces(s.API.List("Namespace", ""))); err != nil {
		return fakekit.Plan{Err: err}
	}
	node, refusal := evaluate(append(slices.Clip(s.plugins), plugin{FilterPlugin: filter}), typed(p), s.handle.snapshot.inOrder)
	if node == "" {
		s.park(p, refusal.Diagnosis.UnschedulablePlugins)
		return s.report(p, message(refusal))
	}
	s.unpark(key)
	if len(filter.unbound) == 0 {
		return s.assume(key, node, fakekit.Plan{Writes: []fakekit.Write{s.Bind(p.Ref, node)}})
	}
	s.storage.preparing[key] = true
	return s.assume(key, node, s.reserveVolumes(filter, node))
}

// assume counts a pod against a node's resources, and undoes that if the writes in plan fail.
func (s *Scheduler) assume(key, node string, plan fakekit.Plan) fakekit.Plan {
	s.assumed[key], s.changed[key] = node, true
	return fakekit.Plan{Writes: plan.Writes, Next: func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed = cmp.Or(failed, plan.Err); failed != nil {
			s.forget(key)
		}
		return fakekit.Plan{Err: failed}
	}}
}

// forget stops counting an assumed pod against its node's resources.
func (s *Scheduler) forget(key string) {
	delete(s.assumed, key)
	s.changed[key] = true
	if s.storage != nil {
		delete(s.storage.preparing, key)
	}
}

// report writes why a pod is unschedulable, unless its status already says so.
func (s *Scheduler) report(p *fakekit.Pod, message string) fakekit.Plan {
	unschedulable := func(content map[string]any) bool {
		return fakekit.SetCondition(content, s.Gate.Wall(), string(corev1.PodScheduled), "False", corev1.PodReasonUnschedulable, message)
	}
	if !unschedulable(fakekit.Edit(p.Content())) {
		return fakekit.Plan{}
	}
	w := s.PatchLive(p.Ref, p.UID, fakekit.Status, unschedulable)
	return fakekit.Plan{Writes: []fakekit.Write{w}}
}

func (s *Scheduler) podChanged(ev fakekit.Event[fakekit.Pod]) {
	s.changed[ev.Key] = true
	if ev.New == nil || ev.New.NodeName != "" {
		s.forget(ev.Key)
	}
	switch {
	case pending(ev.New) && !pending(ev.Old):
		s.active.Add(ev.Key)
	case len(s.parked) == 0: // there is no unschedulable pod that the event could requeue
	case pending(ev.New):
		s.hint(ev.Key, ownChange(ev.Old, ev.New))
	default:
		s.unpark(ev.Key)
		s.hintAll(boundChange(ev))
	}
}
