package simulator

import (
	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Logger returns a logger that records the process's log lines in the trace.
func Logger(env *lockstep.Env) logr.Logger { return logr.FromSlogHandler(env.LogHandler()) }

// Queue returns a client-go rate-limiting work queue with the default rate limiter, and records its
// operations in the trace. The name is not passed to client-go, because a named queue updates its metrics
// twice a second.
func Queue(env *lockstep.Env, name string) workqueue.TypedRateLimitingInterface[string] {
	return lockstep.Queue(env, name, workqueue.NewTypedRateLimitingQueueWithConfig(
		workqueue.DefaultTypedControllerRateLimiter[string](),
		workqueue.TypedRateLimitingQueueConfig[string]{},
	))
}
