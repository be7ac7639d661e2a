package memo

import "testing"

func TestForgetsWhatIsNotUsed(t *testing.T) {
	var m Map[int, string]
	const last = 10 * size
	for i := range last {
		if v, ok := m.Get(-1); i > 0 && (!ok || v != "used") {
			t.Fatalf("after %d entries, found %q, %v for a key that is in constant use", i, v, ok)
		}
		m.Put(-1, "used")
		m.Put(i, "new")
		if m.Len() > 2*size {
			t.Fatalf("%d entries are kept, want at most %d", m.Len(), 2*size)
		}
	}
	if _, ok := m.Get(last / 2); ok {
		t.Error("an old entry was not evicted")
	}
	if _, ok := m.Get(last - 5); !ok {
		t.Error("a recent entry was evicted")
	}
}
