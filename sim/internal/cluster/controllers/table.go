package controllers

import (
	"context"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/controller/cronjob"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/endpoint"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/replication"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"k8s.io/kubernetes/pkg/controller/ttlafterfinished"
	"k8s.io/kubernetes/pkg/controller/volume/ephemeral"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// table lists each controller with the kinds that start it and its constructor, which uses the
// defaults of kube-controller-manager.
var table = []struct {
	name, kinds string
	needed      fakekit.Need
	start       func(*controllerContext) (loop, error)
}{
	{"deployment-controller", "Deployment", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(deployment.NewDeploymentController(c, c.apps().Deployments(), c.apps().ReplicaSets(), c.core().Pods(), c.client))
	}},
	{"replicaset-controller", "ReplicaSet", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(replicaset.NewReplicaSetController(c, c.apps().ReplicaSets(), c.core().Pods(), c.client, replicaset.BurstReplicas), nil)
	}},
	{"statefulset-controller", "StatefulSet", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(statefulset.NewStatefulSetController(c, c.core().Pods(), c.apps().StatefulSets(), c.core().PersistentVolumeClaims(),
			c.apps().ControllerRevisions(), setClient{c.client, &sync.Map{}}), nil)
	}},
	{"daemonset-controller", "DaemonSet", anyObject, daemonSets},
	{"job-controller", "Job", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(job.NewController(c, c.client, c.core().Pods(), c.batch().Jobs(), nil, nil))
	}},
	{"cronjob-controller", "CronJob", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(cronjob.NewControllerV2(c, c.batch().Jobs(), c.batch().CronJobs(), c.client))
	}},
	{"ttl-after-finished-controller", "Job", objectWhere(hasTTL), func(c *controllerContext) (loop, error) {
		return ttlafterfinished.New(c, c.batch().Jobs(), c.client).Run, nil
	}},
	{"replicationcontroller-controller", "ReplicationController", anyObject, func(c *controllerContext) (loop, error) {
		return c.loopOf(replication.NewReplicationManager(c, c.core().Pods(), c.core().ReplicationControllers(), c.client, replication.BurstReplicas), nil)
	}},
	{"disruption-controller", "PodDisruptionBudget", anyObject, func(c *controllerContext) (loop, error) {
		scales, kinds, err := c.scales()
		return c.loopOf(disruption.NewDisruptionController(c, c.core().Pods(), c.policy().PodDisruptionBudgets(), c.core().ReplicationControllers(),
			c.apps().ReplicaSets(), c.apps().Deployments(), c.apps().StatefulSets(), c.client, kinds, scales, c.client.Discovery()), err)
	}},
	{"endpoints-controller", "Service", objectWhere(hasSelector), func(c *controllerContext) (loop, error) {
		c.informers.holdUntilWorkersRun(&v1.Pod{})
		e := endpoint.NewEndpointController(c, c.core().Pods(), c.core().Services(), c.core().Endpoints(), c.client, 0)
		return withParallelWorkers(e.Run), combineEventsDeterministically(e)
	}},
	{"endpointslice-controller", "Service", objectWhere(hasSelector), func(c *controllerContext) (loop, error) {
		c.informers.holdUntilWorkersRun(&v1.Pod{})
		e := endpointslice.NewController(c, c.core().Pods(), c.core().Services(), c.core().Nodes(), c.discovery().EndpointSlices(),
			100, sliceClient{c.client}, 0)
		return withParallelWorkers(e.Run), combineEventsDeterministically(e)
	}},
	{"persistentvolume-binder-controller", "PersistentVolumeClaim PersistentVolume", anyObject, binder},
	{"ephemeral-volume-controller", "Pod", objectWhere(hasEphemeralVolume), func(c *controllerContext) (loop, error) {
		e, err := ephemeral.NewController(c, c.client, c.core().Pods(), c.core().PersistentVolumeClaims())
		if err != nil {
			return nil, err
		}
		return e.Run, nil
	}},
	{"serviceaccount-controller", "Namespace ServiceAccount", lacksAccount, accounts},
	{"root-ca-certificate-publisher-controller", "Namespace ConfigMap", lacksRootCA, publisher},
	{"serviceaccount-token-controller", "Secret", objectWhere(holdsToken), tokens},
}

// anyObject is the start condition of a controller that starts as soon as any object of its kinds
// exists.
func anyObject(_ fakekit.API, c engine.Change) bool { return c.After != nil }

// objectWhere returns a start condition for a controller, which is true for the objects that match
// a predicate.
func objectWhere(that func(object map[string]any) bool) fakekit.Need {
	return func(_ fakekit.API, c engine.Change) bool { return c.After != nil && that(c.After.Content()) }
}

// A loop is a controller's Run method.
type loop func(ctx context.Context, workers int)

// withParallelWorkers reconciles the Services of a pod concurrently, as kube-controller-manager
// does. Their keys are queued in map order, so a single worker would be nondeterministic, whereas
// the engine sorts requests that arrive at the same instant.
func withParallelWorkers(run loop) loop {
	return func(ctx context.Context, _ int) { run(ctx, 5) }
}

// hasTTL reports whether a Job is deleted some time after it finishes.
func hasTTL(job map[string]any) bool {
	return fakekit.Field(job, "spec", "ttlSecondsAfterFinished") != nil
}

// hasSelector reports whether a Service's endpoints are managed by the controllers.
func hasSelector(service map[string]any) bool {
	return fakekit.Field(service, "spec", "selector") != nil
}

// hasEphemeralVolume reports whether a pod needs claims that are created and deleted with it.
func hasEphemeralVolume(pod map[string]any) bool {
	return slices.ContainsFunc(fakekit.Items(pod, "spec", "volumes"), func(v map[string]any) bool { return v["ephemeral"] != nil })
}
