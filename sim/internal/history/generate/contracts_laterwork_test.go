package generate_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A field with a cron schedule gets a creation with a schedule of every minute, in a spelling that suits the field.
func TestSchedulesAreTriedEveryMinute(t *testing.T) {
	for _, test := range []struct{ name, schema, sample, want string }{
		{"in the sample", "type: string", "when: '0 3 * * *'", "* * * * *"},
		{"a default with seconds", "type: string, default: '0 0 3 * * *'", "", "0 * * * * *"},
		{"already every minute", "type: string", "when: '@every 1m'", "@every 1m"},
	} {
		t.Run(test.name, func(t *testing.T) {
			h := withSpec("when: {"+test.schema+"}", test.sample, nil).start(t)
			first := func() int {
				return slices.IndexFunc(h.runs, func(r fakeRun) bool { return r.Oracle == "later-work-follows" })
			}
			if h.until(func() bool { return first() >= 0 || h.Finished() }); first() < 0 {
				t.Fatalf("no history is judged by %s: %s", "later-work-follows", h.summary())
			}
			created := delta.Apply(h.Manifest, h.runs[first()].Initial...)
			if got := created["spec"].(spec)["when"]; got != test.want {
				t.Errorf("got the schedule %q, want %q", got, test.want)
			}
		})
	}
}
