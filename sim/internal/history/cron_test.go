package history

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A cron schedule is set to every minute, in the format that it had.
func TestSetEveryMinute(t *testing.T) {
	for schedule, want := range map[string]string{
		"0 3 * * *": "* * * * *", "*/5 0-6 1,15 JAN MON-FRI": "* * * * *", "@every 3m": "* * * * *", "@hourly": "* * * * *",
		"0 0 0 * * *": "0 * * * * *", "": "", "soon": "", "a b c d e": "", "@": "",
	} {
		for _, at := range [][]string{{"schedule"}, {"schedule", "cron"}} {
			spec := map[string]any{}
			if err := unstructured.SetNestedField(spec, schedule, at...); err != nil {
				t.Fatal(err)
			}
			is := setEveryMinute(spec)
			if got, _, _ := unstructured.NestedString(spec, at...); is != (want != "") || is && got != want {
				t.Errorf("%v %q: want %q, got %v, %q", at, schedule, want, is, got)
			}
		}
	}
}
