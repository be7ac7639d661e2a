package search

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// looping returns a spec beside a hot loop, which pauses in each run that allows shortcuts.
func looping(paused, unpaused func(*play)) func(*play) {
	return func(p *play) {
		if !p.plan.AllowsShortcuts {
			unpaused(p)
			return
		}
		p.earlier.Shortcuts = []wire.Shortcut{wire.PausedLoop}
		paused(p)
	}
}

func TestAFailureThatNeedsAShortcutIsNoFinding(t *testing.T) {
	for name, paused := range map[string]func(*play){"with a fault": hastySpec, "in every round": brokenSpec} {
		r := newModel(t, modelSpec{"spec", looping(paused, soundSpec)}).search(Options{Budget: ampleBudget})
		isExcused := len(r.Excused) == 1 && strings.Contains(r.Excused[0].Reason, string(wire.PausedLoop))
		if !isExcused || len(r.Races)+len(r.Broken)+len(r.Unrepeatable)+len(r.Unsettled) > 0 {
			t.Errorf("%s: want only an excuse that names the pauses, got %+v", name, r)
		}
	}
}

func TestTheReferenceRunTakesNoShortcut(t *testing.T) {
	r := newModel(t, modelSpec{"spec", looping(soundSpec, brokenSpec)}).search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "broken tests", testsOf(r.Broken), []string{"spec"})
}

func TestShortcutsChangeNoFinding(t *testing.T) {
	for name, c := range map[string]struct{ paused, unpaused func(*play) }{
		"a race of the test":                     {hastySpec, hastySpec},
		"a bug":                                  {swallowingController, swallowingController},
		"a race that needs no fault with pauses": {failingAt("expectSecret"), hastySpec},
	} {
		want := newModel(t, modelSpec{"spec", c.unpaused}).onlyRace()
		m := newModel(t, modelSpec{"spec", looping(c.paused, c.unpaused)})
		got := m.onlyRace()
		racestest.ExpectEqual(t, name+": ID and class", got.ID+string(got.Class), want.ID+string(want.Class))
		replayed, err := replay.Run(t.Context(), m.BuiltSuite, got, func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			racestest.ExpectEqual(t, name+": a replay takes shortcuts", c.Plan.AllowsShortcuts, false)
			return m.run(ctx, c)
		}, 1)
		if err != nil || replayed.Outcome != similar.Fails {
			t.Errorf("%s: want the replay to fail, got %+v and the error %v", name, replayed, err)
		}
	}
}

// failingAt returns hastySpec with a failure in every run.
func failingAt(function string) func(*play) {
	return func(p *play) {
		hastySpec(p)
		p.fail(function)
	}
}

// stuckAfterFaults returns a runner in which each run with a fault gets stuck in its last test. afterwards is called then.
func stuckAfterFaults(m *model, afterwards func()) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := m.run(ctx, c)
		if slices.ContainsFunc(r.Tests, func(test *suite.TestRun) bool { return len(test.Faults) > 0 }) {
			r.Ending = suite.Hung
			r.Detail = "a goroutine spins"
			r.Unfinished = []wire.Test{r.Tests[len(r.Tests)-1].Test}
			afterwards()
		}
		return r, err
	}
}

func TestTheFirstStuckRoundIsDescribed(t *testing.T) {
	m := newModel(t, modelSpec{"spec", soundSpec})
	r := m.search(Options{Budget: 3, Run: stuckAfterFaults(m, func() {})})
	racestest.ExpectEqual(t, "stuck rounds", r.Stuck, 3)
	racestest.ExpectEqual(t, "description", r.FirstStuck.String(),
		`schedule 1 got stuck during "spec" after a fault at controller: create Secret #1: a goroutine spins`)
}

func TestARoundThatASignalKillsIsNotStuck(t *testing.T) {
	m := newModel(t, modelSpec{"spec", soundSpec})
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	reports, err := Run(ctx, []*suite.BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Run: stuckAfterFaults(m, interrupt)})
	if r := reports[0]; err != nil || r.Stuck > 0 || r.FirstStuck != nil {
		t.Errorf("want no stuck round, got %+v and the error %v", r, err)
	}
}
