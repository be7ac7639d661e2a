package memo

import (
	"errors"
	"io"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
)

func TestMemo(t *testing.T) {
	var m Memo[int, int]
	computed := 0
	for _, key := range []int{1, 2, 1, 2} {
		got, err := m.Get(key, func() (int, error) { computed++; return -key, io.EOF })
		if got != -key || !errors.Is(err, io.EOF) || computed > 2 {
			t.Errorf("want %d and the error, computed once per key: got %d and %v after %d times", -key, got, err, computed)
		}
	}
}

func TestAgeEvictsWhatIsNotUsed(t *testing.T) {
	var m Memo[string, int]
	computed := 0
	get := func(key string) int {
		value, _ := m.Get(key, func() (int, error) { computed++; return computed, nil })
		return value
	}
	for range 2 { // the second time, the memo has been empty
		used, unused := get("used"), get("unused")
		for range 3 {
			if Age(); get("used") != used {
				t.Fatal("an entry in constant use was evicted")
			}
		}
		if get("unused") == unused {
			t.Error("an unused entry was kept")
		}
		Age()
		if Age(); m.known.Len() != 0 {
			t.Errorf("%d entries are left, want none", m.known.Len())
		}
	}
}

func TestMemoStaysSmallInASingleRun(t *testing.T) {
	defer singlerun.Begin()()
	var m Memo[int, int]
	for i := range size {
		compute := func() (int, error) { return i, nil }
		m.Get(i, compute)
		if first, _ := m.Get(0, compute); first != 0 {
			t.Fatalf("an entry in use was evicted after %d others", i)
		}
	}
	if got := m.known.Len(); got > 2*singleRunSize {
		t.Errorf("%d entries are kept, want at most %d", got, 2*singleRunSize)
	}
}
