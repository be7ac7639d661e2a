package oracle

import (
	"testing"
)

func TestReferencesAreBounded(t *testing.T) {
	c, runs := NewReferences(), 0
	get := func(n int) {
		CachedReference(c, n, func() (*int, bool) { runs++; return &n, true })
	}
	for n := range maxReferences + 1 {
		get(0)
		get(n)
	}
	if get(1); runs != maxReferences+2 || len(c.recent) != maxReferences {
		t.Errorf("got %d runs and %d entries, want only the least recently used entry to be dropped", runs, len(c.recent))
	}
}
