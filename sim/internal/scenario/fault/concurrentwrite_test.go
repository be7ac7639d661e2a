package fault

import "testing"

func TestConcurrentWrite(t *testing.T) {
	check(t, want{
		entry: "concurrentWrite: true", effect: ConcurrentWrite(true),
		text:  "comes just after another client wrote the same object, and conflicts if it names a resourceVersion",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms user: touch Pod a #1: ok", reference[4]),
		tried: []string{"ctl: update Pod a #1"},
	})
}
