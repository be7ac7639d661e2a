package fault

import "testing"

func TestReset(t *testing.T) {
	check(t, want{
		entry: "reset: true", effect: Reset(true),
		text:  "fails with a connection reset before it is executed",
		at:    "ctl: list Pod #1",
		steps: but(0, "1ms ctl: list Pod #1: connection reset"),
		tried: []string{"ctl: get /apis #1", "ctl: list Pod #1", "ctl: watch Pod #1", "ctl: update Pod a #1", "ctl: update Lease a #1", "ctl: call dns #1"},
	})
}
