package lockstep_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestARequestBelongsToTheWorkerThatSentIt(t *testing.T) {
	program := func(ctx context.Context, env *lockstep.Env) error {
		var all sync.WaitGroup
		for _, queue := range []string{"a", "b"} {
			all.Go(func() {
				env.Note(queue, lockstep.QueueGet, "first", "")
				get(ctx, env, "/own/"+queue)
				all.Go(func() {
					get(ctx, env, "/child/"+queue)
					time.Sleep(2 * time.Second)
					get(ctx, env, "/orphan/"+queue)
				})
				time.Sleep(time.Second)
				env.Note(queue, lockstep.QueueDone, "first", "")
				env.Note(queue, lockstep.QueueGet, "second", "")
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
		s := &script{start: []string{"p"}, end: time.Minute, respond: func(a lockstep.Arrival) []lockstep.Action {
			got[a.Path] = a.Worker
			return ok(a)
		}}
		run(t, s, lockstep.Options{Programs: map[string]lockstep.Program{"p": program}})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	}
}
