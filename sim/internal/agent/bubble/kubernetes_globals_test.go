package bubble

import "testing"

// resetKubernetesGlobals sets both channels to nil, so that waiting on them lets virtual time
// advance, and keeps only the error handler that logs.
func TestResetKubernetesGlobals(t *testing.T) {
	neverExitWatch, neverStop = make(chan struct{}), make(chan struct{})
	for range 2 {
		resetKubernetesGlobals()
		if neverExitWatch != nil || neverStop != nil {
			t.Error("a channel from outside the bubble is still set")
		}
	}
	errorHandlers = []func(){func() {}, func() {}}
	resetKubernetesGlobals()
	if len(errorHandlers) != 1 {
		t.Errorf("%d handlers are left, want 1", len(errorHandlers))
	}
}
