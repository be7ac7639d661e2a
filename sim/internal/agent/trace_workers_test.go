package agent_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

func TestARequestBelongsToTheWorkerThatSentIt(t *testing.T) {
	program := func(ctx context.Context, env *agent.Env) error {
		var all sync.WaitGroup
		for _, queue := range []string{"a", "b"} {
			all.Go(func() {
				env.Note(queue, protocol.QueueGet, "first", "")
				get(ctx, env, "/own/"+queue)
				all.Go(func() {
					get(ctx, env, "/child/"+queue)
					time.Sleep(2 * time.Second)
					get(ctx, env, "/orphan/"+queue)
				})
				time.Sleep(time.Second)
				env.Note(queue, protocol.QueueDone, "first", "")
				env.Note(queue, protocol.QueueGet, "second", "")
				get(ctx, env, "/next/"+queue)
			})
		}
		get(ctx, env, "/main")
		all.Wait()
		return nil
	}
	want := map[string]string{
		"/main": "", "/own/a": "a first", "/own/b": "b first", "/child/a": "a first", "/child/b": "b first",
		"/next/a": "a second", "/next/b": "b second", "/orphan/a": "", "/orphan/b": "",
	}
	for range 2 {
		got := map[string]string{}
		s := &script{start: []string{"p"}, end: time.Minute, respond: func(a protocol.Arrival) []protocol.Action {
			got[a.Path] = a.Worker
			return ok(a)
		}}
		run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": program}})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	}
}
