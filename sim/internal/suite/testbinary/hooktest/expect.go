package hooktest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// ExpectEqual fails the test unless got equals want.
func ExpectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// TimeOf returns how long a function takes.
func TimeOf(f func()) time.Duration {
	began := time.Now()
	f()
	return time.Since(began)
}
