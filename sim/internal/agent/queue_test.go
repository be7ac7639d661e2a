package agent_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
)

// client-go's queues are assignable in both directions without a conversion.
var (
	_ agent.RateLimitingQueue[int]                 = workqueue.TypedRateLimitingInterface[int](nil)
	_ workqueue.TypedRateLimitingInterface[string] = agent.RateLimitingQueue[string](nil)
)

// notes runs a program and returns its log lines and queue operations.
func notes(t *testing.T, p agent.Program) []string {
	t.Helper()
	s := &script{start: []string{"p"}, end: time.Minute, respond: ok}
	if rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": p}}); !rep.Clean() {
		t.Fatalf("run did not end cleanly: %+v", rep)
	}
	return s.log
}

func TestQueueRecordsOperations(t *testing.T) {
	got := notes(t, func(_ context.Context, env *agent.Env) error {
		q := agent.Queue(env, "q:", workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[int]()))
		q.Add(1)
		for range 2 {
			item, _ := q.Get()
			q.AddRateLimited(item)
			q.Done(item)
		}
		q.Forget(1)
		q.AddAfter(2, time.Second)
		q.ShutDown()
		q.Get()
		return nil
	})
	want := []string{
		"0s p note 0 q:add1", "0s p note 0 q:get1", "0s p note 0 q:add-rate-limited1", "0s p note 0 q:done1",
		"5ms p note 0 q:get1", "5ms p note 0 q:add-rate-limited1", "5ms p note 0 q:done1",
		"5ms p note 0 q:forget1", "5ms p note 0 q:add-after21s", "5ms p exit 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("notes differ (-want +got):\n%s", diff)
	}
}

// Adding two keys races with the worker that the first key wakes. The engine sees the same order
// whichever wins.
func TestNotesOfAKeyAreTogether(t *testing.T) {
	for _, ahead := range []bool{false, true} {
		got := notes(t, func(_ context.Context, env *agent.Env) error {
			env.Note("q:", "add", "a", "")
			if ahead {
				env.Note("q:", "get", "a", "")
			}
			env.Note("q:", "add", "b", "")
			if !ahead {
				env.Note("q:", "get", "a", "")
			}
			return nil
		})
		want := []string{"0s p note 0 q:adda", "0s p note 0 q:geta", "0s p note 0 q:addb", "0s p exit 0"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("worker ahead %v: notes differ (-want +got):\n%s", ahead, diff)
		}
	}
}

func TestLogHandler(t *testing.T) {
	got := notes(t, func(_ context.Context, env *agent.Env) error {
		log := slog.New(env.LogHandler()).With("logger", "controller", "reconcileID", "1234")
		log.Info("there is no pod", "key", "default/vm", "phase", "Scheduling")
		log.Error("cannot get it", "err", "not found", "key", "default/vm")
		log.WithGroup("pod").With("name", "x").Info("grouped")
		log.Debug("a verbose line") // the level of logr's V(4)
		return nil
	})
	want := []string{
		"0s p note 0 loginfogrouped pod.name=x", // this line has no queue key, so it sorts first
		"0s p note 0 loginfodefault/vmthere is no pod phase=Scheduling",
		"0s p note 0 logerrordefault/vmcannot get it: not found",
		"0s p exit 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("notes differ (-want +got):\n%s", diff)
	}
}
