package racefile

import (
	"reflect"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// sampleProbe returns the finding of a probe, and the content of its file.
func sampleProbe(t *testing.T) (*races.Race, string) {
	s, race := sample(t, "rings")
	race.Schedule.Probe = &wire.PlannedProbe{Action: wire.ProbeDelete, After: "test: create Till #1", IsPaced: true, Target: wire.ProbeTarget{Kind: "Secret", Number: 2}}
	race.Verdict = races.ProbeVerdict{Kind: "Secret", Rule: probes.UnwatchedChild, Title: "a deleted Secret does not come back", Fix: `add a watch to "till"`}
	return race, Of(s, race).Text()
}

func TestAProbeSurvivesItsFile(t *testing.T) {
	race, content := sampleProbe(t)
	write(t, "copy.yaml", content)
	if f := find(t, "copy.yaml"); !reflect.DeepEqual(&f.Race, race) || f.Text() != content {
		t.Errorf("read %+v from\n%s", f, content)
	}
}

func TestAProbeThatWouldTestNothingIsRefused(t *testing.T) {
	_, content := sampleProbe(t)
	section := content[strings.Index(content, "\nprobe:"):strings.Index(content, "\nobserved:")]
	for _, c := range []struct{ old, edited, want string }{
		{section, "", `expected the section "probe"`},
		{"  rule: unwatched child\n", "", `expected a "rule"`},
		{"rule: unwatched child", "rule: slow", "stuck deletion"},
		{"  kind: Secret\n", "", `expected the "kind" of the object to delete`},
		{"action: delete", "action: survey", "recreate"},
		{"action: delete", "action: enqueue", `expected no "kind"`},
		{"number: 2", "number: -1", "number"},
	} {
		write(t, "copy.yaml", strings.Replace(content, c.old, c.edited, 1))
		if _, err := Find("copy.yaml"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q as %q: want an error with %q, got %v", c.old, c.edited, c.want, err)
		}
	}
}
