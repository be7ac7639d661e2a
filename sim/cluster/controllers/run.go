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

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// StandIns are the controllers, for stories.
func StandIns() []standin.Definition {
	var all []standin.Definition
	for _, c := range table {
		all = append(all, standin.Program(c.name, strings.Fields(c.kinds), c.needed, func(ctx context.Context, config *rest.Config, seed uint64) error {
			return run(ctx, config, seed, c.start)
		}))
	}
	return all
}

// A cluster is what a controller is made of: its context, its client and its informers.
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

// scales is the client for how many pods something has, whatever its kind is.
func (c *controllerContext) scales() (scale.ScalesGetter, meta.RESTMapper, error) {
	kinds := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(c.client.Discovery()))
	scales, err := scale.NewForConfig(c.config, kinds, dynamic.LegacyAPIPathResolverFunc, scale.NewDiscoveryScaleKindResolver(c.client.Discovery()))
	return scales, kinds, err
}

// run is one process of a controller. It has one worker, but for abreast: what several do to one object has no
// order that repeats.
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
