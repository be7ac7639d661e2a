package check

import (
	"testing"
	"time"
)

func TestNotAtEnd(t *testing.T) {
	pending := expression(`pod("d/p").status.phase == "Pending"`)
	for name, test := range map[string]struct {
		phases []string
		want   verdict
	}{
		"true for a while":        {[]string{"Pending", "Running"}, verdict{true, 9 * s, "not true at the end"}},
		"there is no such object": {nil, verdict{true, 9 * s, `pod("d/p") does not exist`}},
		"true again":              {[]string{"Pending", "Running", "Pending"}, verdict{false, 9 * s, "still true at the end of the run\n  pod(\"d/p\").status.phase = \"Pending\""}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, Check{Name: "c", Demand: &NotAtEnd{pending}}).start()
			for i, phase := range test.phases {
				r.pod(s*time.Duration(1+i), phase)
			}
			wantVerdict(t, r.finish(9*s), test.want)
		})
	}
}
