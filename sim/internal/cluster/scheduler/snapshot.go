package scheduler

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// snapshot holds the nodes and their pods as plugins see them. It is updated incrementally, because
// rebuilding it for each new pod would take quadratic time.
type snapshot struct {
	fwk.SharedLister // nil: plugins use only the node and storage listers
	byName           map[string]*framework.NodeInfo
	placed           map[string]*corev1.Pod // the pods as they were added to their nodes, by key
	inOrder          []fwk.NodeInfo         // the existing nodes, for the current attempt
}

func newSnapshot() *snapshot {
	return &snapshot{byName: map[string]*framework.NodeInfo{}, placed: map[string]*corev1.Pod{}}
}

// nodeInfo returns the entry of a node and creates it if needed, since a node's pods can be seen
// before the node.
func (r *snapshot) nodeInfo(node string) *framework.NodeInfo {
	if r.byName[node] == nil {
		r.byName[node] = framework.NewNodeInfo()
	}
	return r.byName[node]
}

// place replaces the pod with this key. pod is nil if it uses no node's resources.
func (r *snapshot) place(key string, pod *corev1.Pod) error {
	if old := r.placed[key]; old != nil {
		if err := r.nodeInfo(old.Spec.NodeName).RemovePod(klog.Logger{}, old); err != nil {
			return err
		}
		delete(r.placed, key)
	}
	if pod != nil {
		r.nodeInfo(pod.Spec.NodeName).AddPod(pod)
		r.placed[key] = pod
	}
	return nil
}

// updateSnapshot applies the pod changes that the scheduler has observed or assumed since the last
// attempt.
func (s *Scheduler) updateSnapshot() error {
	for _, key := range slices.Sorted(maps.Keys(s.changed)) {
		if err := s.handle.snapshot.place(key, s.placedPod(key)); err != nil {
			return err
		}
	}
	clear(s.changed)
	s.handle.snapshot.inOrder = s.handle.snapshot.inOrder[:0]
	for _, node := range s.nodes.List() {
		s.handle.snapshot.inOrder = append(s.handle.snapshot.inOrder, s.handle.snapshot.nodeInfo(node.Name))
	}
	return nil
}

// placedPod returns a pod with the node whose resources it uses, which may be an assumed node. It
// returns nil if there is none.
func (s *Scheduler) placedPod(key string) *corev1.Pod {
	p := s.pods.Get(key)
	if p == nil || p.Final() {
		return nil
	}
	pod := *typed(p)
	pod.Spec.NodeName = cmp.Or(s.assumed[key], p.NodeName)
	if pod.Spec.NodeName == "" {
		return nil
	}
	return &pod
}

func (r *snapshot) NodeInfos() fwk.NodeInfoLister { return r }
func (r *snapshot) List() ([]fwk.NodeInfo, error) { return r.inOrder, nil }

func (r *snapshot) StorageInfos() fwk.StorageInfoLister { return r }

func (r *snapshot) IsPVCUsedByPods(key string) bool {
	return slices.ContainsFunc(r.inOrder, func(info fwk.NodeInfo) bool { return info.GetPVCRefCounts()[key] > 0 })
}

func (r *snapshot) Get(node string) (fwk.NodeInfo, error) {
	if info := r.byName[node]; info != nil && info.Node() != nil {
		return info, nil
	}
	return nil, fmt.Errorf("there is no node %s", node)
}

func (r *snapshot) HavePodsWithAffinityList() ([]fwk.NodeInfo, error) {
	return r.with(fwk.NodeInfo.GetPodsWithAffinity), nil
}

func (r *snapshot) HavePodsWithRequiredAntiAffinityList() ([]fwk.NodeInfo, error) {
	return r.with(fwk.NodeInfo.GetPodsWithRequiredAntiAffinity), nil
}

func (r *snapshot) HavePodsWithRequiredNonHostScopedAntiAffinityList() ([]fwk.NodeInfo, error) {
	return r.with(fwk.NodeInfo.GetPodsWithRequiredNonHostScopedAntiAffinity), nil
}

// with returns the nodes for which the given accessor returns any pods.
func (r *snapshot) with(sort func(fwk.NodeInfo) []fwk.PodInfo) (all []fwk.NodeInfo) {
	for _, info := range r.inOrder {
		if len(sort(info)) > 0 {
			all = append(all, info)
		}
	}
	return all
}

func (s *Scheduler) nodeChanged(ev fakekit.Event[corev1.Node]) {
	if ev.New != nil {
		s.handle.snapshot.nodeInfo(ev.Key).SetNode(ev.New)
	} else {
		s.handle.snapshot.nodeInfo(ev.Key).RemoveNode()
	}
	s.hintAll(nodeChange(ev))
	if ev.New != nil && (ev.Old == nil || !maps.Equal(ev.Old.Labels, ev.New.Labels)) {
		s.retryForVolumes()
	}
}
