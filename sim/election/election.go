// Package election runs a program under client-go's leader election. The built-in controller models
// use it. A binding, the test file that starts a user's controller, may use it too. The package is
// then compiled against the client-go of that source tree.
package election

import (
	"context"
	"errors"
	"runtime/debug"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// These are the defaults of client-go's leader election and of controller-runtime, which few
// operators change.
const (
	leaseDuration = 15 * time.Second
	renewDeadline = 10 * time.Second
	retryPeriod   = 2 * time.Second
)

// ErrDeposed is the error with which a process exits after losing its leadership. Real controllers
// exit immediately in that case, and the kubelet restarts them.
var ErrDeposed = errors.New("leader election lost")

// Of wraps a program in leader election if the scenario assigns a Lease to its process.
func Of(program lockstep.Program) lockstep.Program {
	return func(ctx context.Context, env *lockstep.Env) error {
		if namespace, name := env.Lease(); name != "" {
			return By(namespace, name, program)(ctx, env)
		}
		return program(ctx, env)
	}
}

// By wraps a program so that it runs only in the replica that holds the named Lease.
func By(namespace, lease string, program lockstep.Program) lockstep.Program {
	return func(ctx context.Context, env *lockstep.Env) error {
		client, err := coordinationv1.NewForConfig(&rest.Config{Host: "http://election.invalid", Transport: env.Transport(), QPS: -1})
		if err != nil {
			return err
		}
		ended := make(chan error, 1)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		lead := func(leading context.Context) {
			defer func() {
				if v := recover(); v != nil {
					bubble.Panicked(v, debug.Stack())
				}
			}()
			err := program(leading, env)
			byItself := leading.Err() == nil
			ended <- err
			if byItself {
				cancel()
			}
		}
		elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta: metav1.ObjectMeta{Namespace: namespace, Name: lease}, Client: client,
				LockConfig: resourcelock.ResourceLockConfig{Identity: env.Process()},
			},
			LeaseDuration: leaseDuration, RenewDeadline: renewDeadline, RetryPeriod: retryPeriod,
			Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: lead, OnStoppedLeading: func() {}},
		})
		if err != nil {
			return err
		}
		return run(ctx, elector, ended)
	}
}

// run takes part in the election until the process is killed, the program returns, or the
// leadership is lost. In the first two cases ctx is done. In the last, the program is cancelled
// too, but whether it has returned yet is a race, so run ignores its result.
func run(ctx context.Context, elector *leaderelection.LeaderElector, ended <-chan error) error {
	elector.Run(ctx)
	if ctx.Err() == nil {
		return ErrDeposed
	}
	select {
	case err := <-ended:
		return err
	default:
	}
	if elector.IsLeader() {
		return <-ended
	}
	return nil
}
