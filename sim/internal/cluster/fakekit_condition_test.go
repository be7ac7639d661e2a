package cluster_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

func TestFakeUpdateCondition(t *testing.T) {
	at := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	one := fakekit.NewCondition(at, "A", "True", "R", "m")
	for _, c := range []struct {
		name    string
		with    map[string]any
		changed bool
		want    string // expected lastTransitionTime of condition A afterwards
		count   int
	}{
		{"the same, later: kept", fakekit.NewCondition(at.Add(time.Hour), "A", "True", "R", "m"), false, "2030-01-01T00:00:00Z", 1},
		{"another message: replaced as it is", fakekit.NewCondition(at.Add(time.Hour), "A", "True", "R", "n"), true, "2030-01-01T01:00:00Z", 1},
		{"another status", fakekit.NewCondition(at.Add(time.Hour), "A", "False", "R", "m"), true, "2030-01-01T01:00:00Z", 1},
		{"another type", fakekit.NewCondition(at, "B", "True", "", ""), true, "2030-01-01T00:00:00Z", 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			content := map[string]any{}
			fakekit.UpdateCondition(content, one)
			if got := fakekit.UpdateCondition(content, c.with); got != c.changed {
				t.Errorf("want changed=%v, found %v", c.changed, got)
			}
			found := []any{fakekit.String(fakekit.Condition(content, "A"), "lastTransitionTime"), len(fakekit.Items(content, "status", "conditions"))}
			if diff := cmp.Diff([]any{c.want, c.count}, found); diff != "" {
				t.Errorf("time and number of conditions (-want +found):\n%s", diff)
			}
		})
	}
}

func TestFakeRemoveCondition(t *testing.T) {
	content := map[string]any{}
	for _, kind := range []string{"A", "B"} {
		fakekit.SetCondition(content, time.Time{}, kind, "True", "", "")
	}
	if fakekit.RemoveCondition(content, "C") || !fakekit.RemoveCondition(content, "A") {
		t.Error("want RemoveCondition to report true for A and false for C")
	}
	if fakekit.Condition(content, "A") != nil || fakekit.Condition(content, "B") == nil {
		t.Errorf("want B left alone, found %v", content)
	}
	fakekit.RemoveCondition(content, "B")
	if fakekit.Field(content, "status", "conditions") != nil {
		t.Errorf("want no empty list, found %v", content)
	}
}
