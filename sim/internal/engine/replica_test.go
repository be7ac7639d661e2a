package engine

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestStaleReplicaLists(t *testing.T) {
	type list struct {
		at, want time.Duration
	}
	tests := []struct {
		name  string
		verb  string
		lists []list
	}{
		{"behind until it has caught up, counted from the first list", "list", []list{{70, 30}, {71, 30}, {99, 30}, {100, 0}, {500, 0}}},
		{"only lists are stale", "watch", []list{{70, 0}, {71, 0}}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			f := staleReplicas{behind: map[string]replica{}}
			f.restart("a", 30)
			for _, l := range test.lists {
				r, other := &Request{Process: "a"}, &Request{Process: "b"}
				f.markStale(r, RequestInfo{Verb: test.verb}, l.at)
				f.markStale(other, RequestInfo{Verb: test.verb}, l.at)
				if diff := cmp.Diff([]time.Duration{l.want, 0}, []time.Duration{r.Stale, other.Stale}); diff != "" {
					t.Errorf("at %d, staleness for this process and for another (-want +got):\n%s", l.at, diff)
				}
			}
			f.restart("a", 0)
			r := &Request{Process: "a"}
			f.markStale(r, RequestInfo{Verb: "list"}, 70)
			if r.Stale != 0 {
				t.Error("a process that restarted without lag still lists from a stale replica")
			}
		})
	}
}

// A stale API server replica catches up after one lag period, however often the process lists.
// Otherwise the fault would never end.
func TestReplicasHeal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ago := time.Duration(rapid.IntRange(1, 100).Draw(t, "ago"))
		steps := rapid.SliceOf(rapid.IntRange(0, 50)).Draw(t, "steps")
		f := staleReplicas{behind: map[string]replica{}}
		f.restart("a", ago)
		now, first := time.Duration(0), time.Duration(-1)
		for _, step := range steps {
			now += time.Duration(step)
			if first < 0 {
				first = now
			}
			r := &Request{Process: "a"}
			f.markStale(r, RequestInfo{Verb: "list"}, now)
			if behind := r.Stale > 0; behind != (now < first+ago) {
				t.Fatalf("at %d, first asked at %d: behind by %d", now, first, r.Stale)
			}
		}
	})
}
