package fault

import "testing"

func TestSteal(t *testing.T) {
	check(t, want{
		entry: "steal: true", effect: Steal(true),
		text:  "happens just after another replica took over the lease",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms user: steal Lease of ctl #1: ok", reference[4]),
		tried: []string{"ctl: update Pod a #1"},
	})
}
