// Package lockstep connects a controller to vmreplay's simulated cluster. A binding, the test file that vmreplay bind
// writes, calls Serve with a Program for each controller:
//
//	func TestVMReplay(t *testing.T) {
//		lockstep.Serve(t, map[string]lockstep.Program{"widgets": func(ctx context.Context, env *lockstep.Env) error {
//			return widgets.Start(ctx, &rest.Config{Transport: env.Transport()})
//		}})
//	}
//
// The programs run in virtual time, and each API request, watch event and call to an external system waits until the
// simulation grants it. The package needs only the standard library of Go 1.25, and vmreplay compiles it into the
// binding's module, so no go.mod has to require it.
package lockstep

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/pod"
)

// A Program is one process under test: a func(ctx context.Context, env *Env) error. It builds a controller from env and
// runs it until ctx is done. It must not leak goroutines.
type Program = agent.Program

// Env is a process's connection to the simulation. Put its Transport into the controller's rest.Config, and its Systems
// into the HTTP clients of external systems. Its LogHandler shows the controller's log in the timeline.
type Env = agent.Env

// A Pod describes the container in which Main runs a controller: its Command, Args, Env, Namespace, ServiceAccount, Files,
// Image, WorkingDir, Certificates, CertificateFiles, Secrets and Services.
type Pod = agent.Pod

// A RateLimitingQueue has the methods of client-go's workqueue.TypedRateLimitingInterface[T], so each is assignable to the other.
type RateLimitingQueue[T comparable] = agent.RateLimitingQueue[T]

// Serve runs the programs for the vmreplay command that has started this test binary. It is the body of the only test in a
// binding. Under a plain go test, it skips the test.
func Serve(t *testing.T, programs map[string]Program) {
	t.Helper()
	bubble.Serve(t, programs)
}

// Main returns a Program that runs a command's own main function as in a pod, with its flags, leader election and servers.
// Requests to the cluster's API server go to the simulated one. HTTP requests to other hosts get the scenario's answers, and
// anything that the scenario does not define is unreachable. What the program prints becomes its log.
func Main(main func(), p Pod) Program { return pod.Main(main, p) }

// GivenPod returns the pod that vmreplay has derived from the operator's installation and from vmreplay.yaml.
func GivenPod() Pod { return agent.GivenPod() }

// Queue wraps q so that its operations appear in the trace. Backoff checks and the explanation of a dropped key read those
// entries. Otherwise the result behaves like q.
func Queue[T comparable](env *Env, name string, q RateLimitingQueue[T]) RateLimitingQueue[T] {
	return agent.Queue(env, name, q)
}
