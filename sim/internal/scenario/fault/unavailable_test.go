package fault

import "testing"

func TestUnavailable(t *testing.T) {
	check(t, want{
		entry: "unavailable: true", effect: Unavailable(true),
		text:  "is refused with 503 Service Unavailable, which client-go does not retry",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: 503 ServiceUnavailable"),
		tried: []string{"ctl: get /apis #1", "ctl: list Pod #1", "ctl: watch Pod #1", "ctl: update Pod a #1", "ctl: update Lease a #1"},
	})
}
