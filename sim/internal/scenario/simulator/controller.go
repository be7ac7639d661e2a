package simulator

import (
	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// Logger returns a logger that records the process's log lines in the trace.
func Logger(env *agent.Env) logr.Logger { return logr.FromSlogHandler(env.LogHandler()) }

// Queue returns a client-go rate-limiting work queue with the default rate limiter, and records its
// operations in the trace. The name is not passed to client-go, because a named queue updates its metrics
// twice a second.
func Queue(env *agent.Env, name string) workqueue.TypedRateLimitingInterface[string] {
	return agent.Queue(env, name, workqueue.NewTypedRateLimitingQueueWithConfig(
		workqueue.DefaultTypedControllerRateLimiter[string](),
		workqueue.TypedRateLimitingQueueConfig[string]{},
	))
}
