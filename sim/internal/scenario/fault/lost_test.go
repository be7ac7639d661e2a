package fault

import "testing"

func TestLost(t *testing.T) {
	check(t, want{
		entry: "lost: true", effect: Lost(true),
		text:  "is executed, but its reply is lost",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: connection reset"),
		tried: []string{"ctl: update Pod a #1", "ctl: update Lease a #1", "ctl: call dns #1"},
	})
}
