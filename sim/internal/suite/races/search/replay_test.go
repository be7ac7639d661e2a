package search

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// sleepingSpec is hastySpec after a fix that only makes the race rarer.
func sleepingSpec(p *play) {
	write, _ := p.ensure("Secret", p.order())
	p.End += modelInterval
	p.expect(write, 0)
}

func TestReplayAfterAnEdit(t *testing.T) {
	patches := func(p *play) {
		write, _ := p.request(wire.ActorController, "patch", "Secret", "createSecret", p.order())
		p.expect(write, 0)
	}
	sleepsLong := func(p *play) {
		write, _ := p.ensure("Secret", p.order())
		p.End += 600 * time.Millisecond
		p.expect(write, 0)
	}
	retriesOnce := func(p *play) {
		write, reply := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
		if len(write.Changes) == 0 {
			write, _ = p.request(wire.ActorController, "create", "Service", "tryService", reply)
		}
		p.expect(write, 5*time.Second)
	}
	for name, c := range map[string]struct {
		before, after func(*play)
		want          similar.ReplayStatus
		unapplied     int
	}{
		"the same race":                    {hastySpec, hastySpec, similar.Fails, 0},
		"the same bug":                     {swallowingController, swallowingController, similar.Fails, 0},
		"a fixed race":                     {hastySpec, soundSpec, similar.Passes, 0},
		"a fixed bug":                      {swallowingController, awaits("Service", 5*time.Second), similar.Passes, 0},
		"a fixed bug and a count of calls": {swallowingController, countingSpec, similar.Passes, 0},
		"a longer sleep":                   {hastySpec, sleepingSpec, similar.FailsNearby, 0},
		"a sleep beyond the usual delay":   {hastySpec, sleepsLong, similar.FailsNearby, 0},
		"a single retry":                   {swallowingController, retriesOnce, similar.FailsNearby, 0},
		"another verb":                     {hastySpec, patches, similar.FailsNearby, 1},
		"another kind":                     {hastySpec, awaits("Service", 5*time.Second), similar.Passes, 1},
		"the same race with another kind":  {hastySpec, awaits("Service", 0), similar.FailsNearby, 1},
		"a broken spec":                    {hastySpec, brokenSpec, similar.FailsAnyway, 0},
		"a skipped spec":                   {hastySpec, func(p *play) { p.State = wire.Skipped }, similar.Absent, 0},
	} {
		t.Run(name, func(t *testing.T) {
			saved := newModel(t, modelSpec{"spec", c.before}).onlyRace()
			m := newModel(t, modelSpec{"new", brokenSpec}, modelSpec{"spec", c.after}).withLinesOnTop("// A comment.")
			r, err := replay.Run(t.Context(), m.BuiltSuite, saved, m.run, 2)
			if err != nil {
				t.Fatal(err)
			}
			racestest.ExpectEqual(t, "outcome", r.Outcome, c.want)
			racestest.ExpectEqual(t, "faults that no longer apply", len(r.Unapplied), c.unapplied)
			racestest.ExpectEqual(t, "has a failure", r.Failure != nil, c.want != similar.Passes && c.want != similar.Absent)
		})
	}
}

func TestAReplayThatDoesNotReachItsTest(t *testing.T) {
	m := newModel(t, modelSpec{"spec", hastySpec})
	saved := m.onlyRace()
	for name, c := range map[string]struct {
		result suite.SuiteResult
		want   similar.ReplayStatus
	}{
		"the spec is gone":      {suite.SuiteResult{}, similar.Absent},
		"the set-up fails":      {suite.SuiteResult{ExitCode: 1}, similar.Inconclusive},
		"its predecessor fails": {suite.SuiteResult{Tests: []*suite.TestRun{{Failure: &wire.FailedAssertion{}}, {Test: saved.Test, State: wire.Skipped}}}, similar.Inconclusive},
		"the run is stuck":      {suite.SuiteResult{Ending: suite.Hung}, similar.Inconclusive},
	} {
		if r, err := replay.Run(t.Context(), m.BuiltSuite, saved, ends(c.result), 1); err != nil || r.Outcome != c.want {
			t.Errorf("%s: got the outcome %v and the error %v, want %v", name, r.Outcome, err, c.want)
		}
	}
}

func TestAnInterruptedReplayDoesNotPass(t *testing.T) {
	saved := newModel(t, modelSpec{"spec", hastySpec}).onlyRace()
	m := newModel(t, modelSpec{"spec", sleepingSpec})
	for runs := range 12 {
		ctx, run := m.interrupted(runs)
		if r, _ := replay.Run(ctx, m.BuiltSuite, saved, run, 1); r.Outcome != similar.Inconclusive && r.Outcome != similar.FailsNearby {
			t.Errorf("after %d runs: %+v", runs, r)
		}
	}
}
