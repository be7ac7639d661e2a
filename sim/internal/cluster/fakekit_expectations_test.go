package cluster_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// TestFakeExpectations checks that expectations time out after 5 minutes, and that a newer one replaces
// an older one.
func TestFakeExpectations(t *testing.T) {
	const key, pod = "default/vm", "default/pod"
	for _, c := range []struct {
		name                          string
		do                            func(e fakekit.Expectations)
		now                           time.Duration
		satisfied, creating, deleting bool
	}{
		{"nothing", func(fakekit.Expectations) {}, 0, true, false, false},
		{"a creation", func(e fakekit.Expectations) { e.ExpectCreations(key, 1, 0) }, 0, false, true, false},
		{"seen", func(e fakekit.Expectations) { e.ExpectCreations(key, 1, 0); e.CreationObserved(key) }, 0, true, false, false},
		{"one of two seen", func(e fakekit.Expectations) { e.ExpectCreations(key, 2, 0); e.CreationObserved(key) }, 0, false, true, false},
		{"just in time", func(e fakekit.Expectations) { e.ExpectCreations(key, 1, 0) }, 5 * time.Minute, false, true, false},
		{"expired, and still shown as expected", func(e fakekit.Expectations) { e.ExpectCreations(key, 1, 0) }, 5*time.Minute + 1, true, true, false},
		{"a deletion", func(e fakekit.Expectations) { e.ExpectDeletion(key, pod, 0) }, 0, false, false, true},
		{"seen deleted", func(e fakekit.Expectations) { e.ExpectDeletion(key, pod, 0); e.DeletionObserved(key, pod) }, 0, true, false, false},
		{"another seen deleted", func(e fakekit.Expectations) { e.ExpectDeletion(key, pod, 0); e.DeletionObserved(key, "default/other") }, 0, false, false, true},
		{"a deletion overwrites a creation", func(e fakekit.Expectations) { e.ExpectCreations(key, 1, 0); e.ExpectDeletion(key, pod, 0) }, 0, false, false, true},
		{"another deletion overwrites the first", func(e fakekit.Expectations) {
			e.ExpectDeletion(key, "default/other", 0)
			e.ExpectDeletion(key, pod, 0)
			e.DeletionObserved(key, pod)
		}, 0, true, false, false},
		{"observed without being expected", func(e fakekit.Expectations) { e.CreationObserved(key); e.DeletionObserved(key, pod) }, 0, true, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := fakekit.Expectations{}
			c.do(e)
			found := []bool{e.Satisfied(key, c.now), !e.AnyOpen(c.now), e.Creating(key), e.Deleting(key)}
			for i, want := range []bool{c.satisfied, c.satisfied, c.creating, c.deleting} {
				if found[i] != want {
					t.Errorf("satisfied, none open, creating, deleting: want number %d to be %v, found %v", i+1, want, found)
				}
			}
		})
	}
}
