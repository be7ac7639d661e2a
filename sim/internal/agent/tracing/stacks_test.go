package tracing

import (
	"slices"
	"testing"
)

func TestStackCacheReturnsCopies(t *testing.T) {
	cache := stackCache{sorted: []cachedStack{{[]uintptr{1, 2}, []string{"main.go:7 main"}}}}
	cache.frames([]uintptr{1, 2})[0] = "changed"
	for _, other := range [][]uintptr{{1}, {1, 2, 3}, {1, 1}} {
		if got := cache.frames(other); got != nil {
			t.Errorf("stack %v: expected no frames, found %q", other, got)
		}
	}
	if got := cache.frames([]uintptr{1, 2}); !slices.Equal(got, []string{"main.go:7 main"}) {
		t.Errorf("expected the cached frame, found %q", got)
	}
}

func TestStackCacheIsBounded(t *testing.T) {
	var cache stackCache
	for pc := range uintptr(maxCachedStacks + 10) {
		cache.frames([]uintptr{pc})
	}
	if len(cache.sorted) > maxCachedStacks {
		t.Errorf("expected at most %d stacks, found %d", maxCachedStacks, len(cache.sorted))
	}
}
