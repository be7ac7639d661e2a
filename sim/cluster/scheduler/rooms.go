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

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// rooms are the nodes as the plugins see them: with what runs there. They follow what
// changes, for to count all pods anew for each that comes makes a thousand a million.
type snapshot struct {
	fwk.SharedLister // nobody asks for anything but nodes and claims
	byName           map[string]*framework.NodeInfo
	placed           map[string]*corev1.Pod // as their nodes know them, by key
	inOrder          []fwk.NodeInfo         // those that there are, for the present attempt
}

func newSnapshot() *snapshot {
	return &snapshot{byName: map[string]*framework.NodeInfo{}, placed: map[string]*corev1.Pod{}}
}

// of is the room of a node, which may be unknown so far: its pods can be seen earlier.
func (r *snapshot) nodeInfo(node string) *framework.NodeInfo {
	if r.byName[node] == nil {
		r.byName[node] = framework.NewNodeInfo()
	}
	return r.byName[node]
}

// place notes what a pod has become; nil for one that takes no room, or none any more.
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

// catchUp brings the rooms to what the scheduler has seen by now, and has decided itself.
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

// taking is a pod with the node on which it takes room, which may be one that it is not seen
// to be bound to yet.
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
	return slices.ContainsFunc(r.inOrder, func(room fwk.NodeInfo) bool { return room.GetPVCRefCounts()[key] > 0 })
}

func (r *snapshot) Get(node string) (fwk.NodeInfo, error) {
	if room := r.byName[node]; room != nil && room.Node() != nil {
		return room, nil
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

// with are the nodes that have some pods of a sort.
func (r *snapshot) with(sort func(fwk.NodeInfo) []fwk.PodInfo) (all []fwk.NodeInfo) {
	for _, room := range r.inOrder {
		if len(sort(room)) > 0 {
			all = append(all, room)
		}
	}
	return all
}

func (s *Scheduler) nodeChanged(ev standin.Event[corev1.Node]) {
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
