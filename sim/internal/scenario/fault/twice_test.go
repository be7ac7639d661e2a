package fault

import "testing"

func TestTwice(t *testing.T) {
	check(t, want{
		entry: "twice: true", effect: Twice(true),
		text:  "is executed twice",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: 200"),
	})
}
