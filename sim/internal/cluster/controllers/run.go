package controllers

import (
	"context"
	"strings"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers/apps"
	appsv1 "k8s.io/client-go/informers/apps/v1"
	"k8s.io/client-go/informers/batch"
	batchv1 "k8s.io/client-go/informers/batch/v1"
	"k8s.io/client-go/informers/core"
	corev1 "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/informers/discovery"
	discoveryv1 "k8s.io/client-go/informers/discovery/v1"
	"k8s.io/client-go/informers/policy"
	policyv1 "k8s.io/client-go/informers/policy/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// Fakes returns the definitions by which scenarios name the controllers.
func Fakes() []fakekit.Definition {
	var all []fakekit.Definition
	for _, c := range table {
		all = append(all, fakekit.Program(c.name, strings.Fields(c.kinds), c.needed, func(ctx context.Context, config *rest.Config, seed uint64) error {
			return run(ctx, config, seed, c.start)
		}))
	}
	return all
}

// A controllerContext holds what a controller is built from: its context, client and informers.
type controllerContext struct {
	context.Context
	config    *rest.Config
	client    client
	informers *informers
}

func (c *controllerContext) apps() appsv1.Interface   { return apps.New(c.informers, "", nil).V1() }
func (c *controllerContext) batch() batchv1.Interface { return batch.New(c.informers, "", nil).V1() }
func (c *controllerContext) core() corev1.Interface   { return core.New(c.informers, "", nil).V1() }
func (c *controllerContext) discovery() discoveryv1.Interface {
	return discovery.New(c.informers, "", nil).V1()
}
func (c *controllerContext) policy() policyv1.Interface { return policy.New(c.informers, "", nil).V1() }

// scales returns a client for the scale subresource of any kind.
func (c *controllerContext) scales() (scale.ScalesGetter, meta.RESTMapper, error) {
	kinds := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(c.client.Discovery()))
	scales, err := scale.NewForConfig(c.config, kinds, dynamic.LegacyAPIPathResolverFunc, scale.NewDiscoveryScaleKindResolver(c.client.Discovery()))
	return scales, kinds, err
}

// A runner is a controller of Kubernetes.
type runner interface {
	Run(ctx context.Context, workers int)
}

// loopOf takes the results of the constructor of a controller that has work queues and records
// Events. It makes both deterministic, and returns the controller's loop.
func (c *controllerContext) loopOf(controller runner, err error) (loop, error) {
	if err != nil {
		return nil, err
	}
	if err := c.informers.batch.interceptQueues(controller); err != nil {
		return nil, err
	}
	return controller.Run, combineEventsDeterministically(controller)
}

// run runs one controller process. It uses one worker, except under withParallelWorkers, because
// several workers would write to one object in a nondeterministic order.
func run(ctx context.Context, config *rest.Config, seed uint64, start func(*controllerContext) (loop, error)) error {
	ctx = klog.NewContext(ctx, logr.Discard())
	client, err := newClient(config)
	if err != nil {
		return err
	}
	c := &controllerContext{Context: ctx, config: config, client: client, informers: &informers{client: client, seed: seed}}
	loop, err := start(c)
	if err != nil {
		return err
	}
	c.informers.Start(ctx.Done())
	loop(ctx, 1)
	c.informers.running.Wait()
	return nil
}
