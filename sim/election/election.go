// Package election has the replicas of a program elect a leader, by client-go's own code. Models
// use it, and so may a binding, which then has it compiled with the client-go of its tree.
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

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// The durations that client-go's leader election and controller-runtime have by
// default, as nearly everybody uses them.
const (
	leaseDuration = 15 * time.Second
	renewDeadline = 10 * time.Second
	retryPeriod   = 2 * time.Second
)

// ErrDeposed is with what a process ends that was the leader and is no more.
// Programs do so at once, whatever they are at; kubelet starts them again.
var ErrDeposed = errors.New("leader election lost")

// Of is a binding's program that elects a leader where the scenario says so.
func Of(program lockstep.Program) lockstep.Program {
	return func(ctx context.Context, env *lockstep.Env) error {
		if namespace, name := env.Lease(); name != "" {
			return By(namespace, name, program)(ctx, env)
		}
		return program(ctx, env)
	}
}

// By is a program of which only the replica works that holds a Lease.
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
					lockstep.Panicked(v, debug.Stack())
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

// run takes part in the election until the process is killed, the program ends by
// itself, or it is deposed. In the first two cases ctx is done. In the last one the
// program is told to end, too; whether it has done so by now is left to luck, and
// must not count.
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
