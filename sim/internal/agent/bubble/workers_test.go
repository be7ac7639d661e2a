package bubble

import (
	"context"
	"runtime/pprof"
	"testing"
)

func TestWorkersKeepOneCopyOfTheLabelsForEachKey(t *testing.T) {
	pprof.Do(t.Context(), pprof.Labels("process", "p"), func(ctx context.Context) {
		w := workers{labelled: ctx}
		for _, key := range []string{"b", "a", "b", "a"} {
			w.begin("q", key)
			during := w.current()
			w.end("q", key)
			if during != "q "+key || w.current() != "" || !w.includesCaller() || len(w.known) > 2 {
				t.Errorf("%s: got %q, then %q, with %d copies", key, during, w.current(), len(w.known))
			}
		}
	})
}
