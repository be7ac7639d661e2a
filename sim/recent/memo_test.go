package recent

import (
	"errors"
	"io"
	"testing"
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
