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
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeports"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/noderesources"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeunschedulable"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/podtopologyspread"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/volumerestrictions"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// profile lists kube-scheduler's filter plugins, with the order and arguments of its default
// profile. The plugins for volume placement and devices are omitted.
var profile = []struct {
	create func(context.Context, runtime.Object, fwk.Handle, feature.Features) (fwk.Plugin, error)
	args   runtime.Object
}{
	{nodeunschedulable.New, nil},
	{tainttoleration.New, nil},
	{nodeaffinity.New, &config.NodeAffinityArgs{}},
	{nodeports.New, nil},
	{noderesources.NewFit, &config.NodeResourcesFitArgs{ScoringStrategy: &config.ScoringStrategy{Type: config.LeastAllocated}}},
	{volumerestrictions.New, nil},
	{podtopologyspread.New, &config.PodTopologySpreadArgs{DefaultingType: config.ListDefaulting}},
	{interpodaffinity.New, &config.InterPodAffinityArgs{HardPodAffinityWeight: 1}},
}

// A plugin is a filter plugin together with the events that may change its result.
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

// A pluginHandle gives plugins the nodes, pods, claims and namespaces for the current attempt. They
// use no other part of fwk.Handle.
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

// sequential is a Parallelizer without concurrency, because fakes start no goroutines.
type sequential struct{}

func (sequential) Until(_ context.Context, pieces int, do workqueue.DoWorkPieceFunc, _ string) {
	for i := range pieces {
		do(i)
	}
}

// setNamespaces replaces the namespaces that plugins see.
func (c *pluginHandle) setNamespaces(namespaces []*apiserver.Object) error {
	known := make([]any, len(namespaces))
	for i, n := range namespaces {
		known[i] = apiserver.As[corev1.Namespace](n)
	}
	return c.objects.namespaces.known.Replace(known, "")
}

// unlimited is the capacity of each standard resource that a node's status omits, so a fixture
// limits only the resources that it lists. An omitted extended resource is unavailable.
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
