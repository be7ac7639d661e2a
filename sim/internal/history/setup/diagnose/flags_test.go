package diagnose

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

func TestUnknownFlag(t *testing.T) {
	for line, want := range map[string]string{
		"unknown flag: --brake":                       "brake",
		"flag provided but not defined: -brake":       "brake",
		"error: unknown long flag '--log.level'":      "log.level",
		"the brake is on: see https://gears.example/": "",
	} {
		run := &engine.Trace{Notes: []engine.Note{{Process: discover.ProgramName, Text: line}, {Process: "other", Text: "unknown flag: --other"}}}
		if got := UnknownFlag(run); got != want {
			t.Errorf("%s: want %q, got %q", line, want, got)
		}
	}
	if got := UnknownFlag(nil); got != "" {
		t.Errorf("want no flag without a trace, got %q", got)
	}
}
