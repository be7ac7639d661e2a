package main

// These tests hold the built-in controllers against the oracles. They are not among the tests of the packs, which an edit
// to an oracle would then repeat, and this test binary links both already.

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
)

// withOracles returns a built-in scenario with the five oracles in place of its checks.
func withOracles(t *testing.T, path string, until time.Duration) *run.LoadedScenario {
	t.Helper()
	all, err := packs.Simulator().Load("../../../scenarios/" + path + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	s := *all[0].Scenario
	s.Expect, s.Until = nil, until
	for _, name := range []string{oracle.CleansUp, oracle.Recovers, oracle.Repairs, oracle.PathIndependent, oracle.RestartChangesNothing} {
		s.Expect = append(s.Expect, check.Check{Name: name, Demand: &check.Oracle{Name: name}})
	}
	compiled, err := packs.Simulator().Compile(&s)
	if err != nil {
		t.Fatal(err)
	}
	return compiled
}

func TestOraclesFindTheProductsBugs(t *testing.T) {
	missed := []string{"LogicalSwitchPort vm.default gets options: before none", "set-migrate-options, at "}
	for _, test := range []struct {
		path         string
		until        time.Duration
		fails, fixed string
		lines        []string
	}{
		{"deckhouse/node-selector-edited-after", 3 * time.Minute, oracle.Recovers, "placement", []string{"stays Pending and unschedulable"}},
		{"ovn/dead-lock-until-the-time-out", 1000 * time.Second, oracle.RestartChangesNothing, "wake", missed}, // ends after the timeout
	} {
		s := withOracles(t, test.path, test.until)
		r := sim.Judge(t, s, "none", sim.Options{Exchanges: true})
		if r.Status != run.Judged || !slices.Equal(r.Failed(), []string{test.fails}) {
			t.Fatalf("want only %s to fail, found %s %s %+v", test.fails, r.Status, r.Detail, r.Checks)
		}
		wantLines(t, r.Checks[slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == test.fails })].Message, test.lines...)
		if r := sim.Run(t, s, test.fixed, sim.Options{}); r.Red() || len(r.NotCompared) > 0 {
			t.Errorf("want every oracle to apply and hold, found %s %s %+v", r.Status, r.Detail, r.Checks)
		}
	}
}

func TestSearchWithOnlyOracles(t *testing.T) {
	s := withOracles(t, "ovn/live-migration", 2*time.Minute)
	find := func(variant string) *finding.Report {
		player, err := faults.Open(nil, faults.Setting{Scenario: s, Variant: variant, Seed: 1}, simulate.Programs(t))
		if err != nil {
			t.Fatal(err)
		}
		report, err := faults.NewSearch(player, player.Runner(), faults.Options{Budget: 40, First: true}).Do(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return report
	}
	if report := find("none"); len(report.Findings) != 1 {
		t.Errorf("got %d findings, want 1", len(report.Findings))
	} else {
		wantLines(t, finding.Summarize([]*finding.Report{report}).RenderAll(render.Layout{Verbose: true}), "1. Only a restart of", oracle.RestartChangesNothing, "recovers only when the operator restarts")
	}
	if report := find("wake"); len(report.Findings) > 0 {
		t.Errorf("got a finding for the fixed controller:\n%s", report.View(&report.Findings[0]).Text())
	}
}

func wantLines(t *testing.T, text string, lines ...string) {
	t.Helper()
	for _, l := range lines {
		if !strings.Contains(text, l) {
			t.Errorf("%q is not in\n%s", l, text)
		}
	}
}
