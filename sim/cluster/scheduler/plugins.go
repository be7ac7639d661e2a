package scheduler

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/interpodaffinity"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeaffinity"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/noderesources"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeunschedulable"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/podtopologyspread"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/volumerestrictions"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// profile is the plugins of kube-scheduler that decide where a pod may run, in the
// order and with the arguments of its default profile. Those that look at ports,
// the places of volumes and devices are left out.
var profile = []struct {
	create func(context.Context, runtime.Object, fwk.Handle, feature.Features) (fwk.Plugin, error)
	args   runtime.Object
}{
	{nodeunschedulable.New, nil},
	{tainttoleration.New, nil},
	{nodeaffinity.New, &config.NodeAffinityArgs{}},
	{noderesources.NewFit, &config.NodeResourcesFitArgs{ScoringStrategy: &config.ScoringStrategy{Type: config.LeastAllocated}}},
	{volumerestrictions.New, nil},
	{podtopologyspread.New, &config.PodTopologySpreadArgs{DefaultingType: config.ListDefaulting}},
	{interpodaffinity.New, &config.InterPodAffinityArgs{HardPodAffinityWeight: 1}},
}

// A plugin refuses nodes, and knows the events after which it may not any more.
type plugin struct {
	fwk.FilterPlugin
	events []fwk.ClusterEventWithHint
}

func newPlugins(c *pluginHandle) ([]plugin, error) {
	features := feature.Features{EnableNodeInclusionPolicyInPodTopologySpread: true, EnableMatchLabelKeysInPodTopologySpread: true}
	var all []plugin
	for _, p := range profile {
		made, err := p.create(context.Background(), p.args, c, features)
		if err != nil {
			return nil, err
		}
		events, err := made.(fwk.EnqueueExtensions).EventsToRegister(context.Background())
		if err != nil {
			return nil, err
		}
		all = append(all, plugin{made.(fwk.FilterPlugin), events})
	}
	return all, nil
}

// A cluster is what the plugins see: nodes, pods, claims and namespaces as they are to the
// present attempt. They ask for nothing else that a Handle has.
type pluginHandle struct {
	fwk.Handle
	snapshot *snapshot
	objects  factory
}

func newPluginHandle() *pluginHandle {
	known := toolscache.NewIndexer(toolscache.MetaNamespaceKeyFunc, nil)
	return &pluginHandle{snapshot: newSnapshot(), objects: factory{namespaces: namespaces{known: known}, claims: &claimCache{}}}
}

func (c *pluginHandle) SnapshotSharedLister() fwk.SharedLister                 { return c.snapshot }
func (c *pluginHandle) SharedInformerFactory() informers.SharedInformerFactory { return c.objects }
func (c *pluginHandle) Parallelizer() fwk.Parallelizer                         { return sequential{} }

// inTurn does one piece after the other: a stand-in starts no goroutine.
type sequential struct{}

func (sequential) Until(_ context.Context, pieces int, do workqueue.DoWorkPieceFunc, _ string) {
	for i := range pieces {
		do(i)
	}
}

// meet makes the plugins know the namespaces.
func (c *pluginHandle) setNamespaces(namespaces []*apiserver.Object) error {
	known := make([]any, len(namespaces))
	for i, n := range namespaces {
		known[i] = apiserver.As[corev1.Namespace](n)
	}
	return c.objects.namespaces.known.Replace(known, "")
}

// unlimited is what a node has of what its status leaves open: a fixture that states
// only some of its capacity limits nothing else. An extended resource that is not
// there is not there.
var unlimited = corev1.ResourceList{
	corev1.ResourceCPU: *resource.NewQuantity(1<<40, resource.DecimalSI), corev1.ResourceMemory: *resource.NewQuantity(1<<60, resource.BinarySI),
	corev1.ResourceEphemeralStorage: *resource.NewQuantity(1<<60, resource.BinarySI), corev1.ResourcePods: *resource.NewQuantity(1<<30, resource.DecimalSI),
}

func readNode(r engine.Revision) *corev1.Node {
	return withDefaultCapacity(apiserver.As[corev1.Node](r))
}

func withDefaultCapacity(node *corev1.Node) *corev1.Node {
	own := *node
	own.Status.Allocatable = maps.Clone(unlimited)
	maps.Copy(own.Status.Allocatable, node.Status.Allocatable)
	return &own
}
