package sim

import (
	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// RESTConfig returns the config from which a simulated process builds its clients. The first call also
// replaces client-go's global logger and error handlers, which would break determinism.
func RESTConfig(env *lockstep.Env) *rest.Config { return simulator.RESTConfig(env) }

// Logger returns a logger that records the process's log lines in the trace.
func Logger(env *lockstep.Env) logr.Logger { return simulator.Logger(env) }

// Queue returns a client-go work queue with the default rate limiter, which records its operations in the trace.
func Queue(env *lockstep.Env, name string) workqueue.TypedRateLimitingInterface[string] {
	return simulator.Queue(env, name)
}

// PriorityQueue returns a controller-runtime priority queue that records its operations in the trace.
func PriorityQueue(env *lockstep.Env, name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) priorityqueue.PriorityQueue[reconcile.Request] {
	return simulator.PriorityQueue(env, name, limiter)
}
