package main

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
)

func TestTrimmingKeepsFindings(t *testing.T) {
	cache := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	t.Setenv("HOME", cache)
	t.Setenv("GOCACHE", t.TempDir())
	t.Setenv("VMREPLAY_CACHE_LIMIT", "1KiB")
	expect(t, []string{"cache"}, exitOK, "  of 1.0 KiB", "go clean -cache")
	expect(t, []string{"cache", "trim"}, exitOK, " B left")

	search := strings.Fields("explore scenarios/ovn/target-pod-not-created.yaml --variant=none --budget=1 --jobs=1")
	id := lineAfter(t, expect(t, search, exitFailed), replayLabel+"vmreplay run ")
	expect(t, []string{"cache", "trim", "--to", "0"}, exitOK, ", 0 B left")
	expect(t, []string{"cache", "--format", "json"}, exitOK, "\"findings\": {\n    \"entries\": 1,")
	expect(t, []string{"run", id}, exitFailed, "1 run: 0 as expected")

	expect(t, []string{"cache", "trim", "--to", "5"}, exitBadInput, `--to: expected a size such as 500MB or 2GiB, or 0, found "5"`)
	expect(t, []string{"cache", "trim", "--to="}, exitBadInput, "--to: expected a size")
	expect(t, []string{"cache", "trin"}, exitBadInput, `did you mean "trim"`)
	t.Setenv("VMREPLAY_CACHE_LIMIT", "much")
	expect(t, search, exitBadInput, "VMREPLAY_CACHE_LIMIT: expected a size")
}

func TestBuildMeter(t *testing.T) {
	for width, want := range map[int]string{
		0:  "building: 5 of 20 packages, 30s\nmessage\nbuilding: 20 of 20 packages, 1m0s, linking\n",
		80: "\rbuilding [#####...............] 5 of 20 packages, 30s\x1b[K\r\x1b[Kmessage\n\rbuilding [####################] 20 of 20 packages, 1m0s, linking\x1b[K\r\x1b[K",
		10: "\r5 of 20 p\x1b[K\r\x1b[Kmessage\n\r20 of 20 \x1b[K\r\x1b[K",
	} {
		var out strings.Builder
		m := &terminal.BuildMeter{W: &out, Width: width}
		every, _, end := m.MeterBuild()
		m.Show(5, 20, 30*time.Second)
		m.Write([]byte("message\n"))
		m.Show(20, 20, time.Minute)
		if end(); out.String() != want || (every == terminal.BuildLineEvery) != (width == 0) {
			t.Errorf("width %d: got %q every %v, want %q", width, out.String(), every, want)
		}
	}
}
