package search

import (
	"context"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// about returns a spec whose objects have another name.
func about(name string, body func(*play)) func(*play) {
	return func(p *play) {
		body(p)
		for _, o := range p.Operations {
			o.Object.Name = name
		}
	}
}

func (m *model) replay(saved *races.Race, run suite.CaseRunner) replay.Replayed {
	m.t.Helper()
	r, err := replay.Run(m.t.Context(), m.BuiltSuite, saved, run, 1)
	if err != nil {
		m.t.Fatal(err)
	}
	return r
}

func TestASavedRaceFollowsItsSpec(t *testing.T) {
	neighbour := modelSpec{"a till opens", about("door", soundSpec)}
	saved := newModel(t, modelSpec{"a till rings", hastySpec}, neighbour).onlyRace()
	withoutDigests := *saved
	withoutDigests.OtherSpecs = ""
	for name, c := range map[string]struct {
		specs             []modelSpec
		want, wantWithout similar.ReplayStatus
	}{
		"renamed":                       {[]modelSpec{neighbour, {"chimes", hastySpec}}, similar.Fails, similar.Fails},
		"renamed and fixed":             {[]modelSpec{neighbour, {"chimes", soundSpec}}, similar.Passes, similar.Passes},
		"renamed with a false fix":      {[]modelSpec{neighbour, {"chimes", sleepingSpec}}, similar.FailsNearby, similar.FailsNearby},
		"renamed with its objects":      {[]modelSpec{neighbour, {"chimes", about("bell", hastySpec)}}, similar.Fails, similar.Absent},
		"only its objects are renamed":  {[]modelSpec{neighbour, {"a till rings", about("bell", hastySpec)}}, similar.Fails, similar.Fails},
		"the container is renamed":      {[]modelSpec{{"a desk opens", neighbour.body}, {"a desk rings", hastySpec}}, similar.Fails, similar.Fails},
		"deleted":                       {[]modelSpec{neighbour}, similar.Absent, similar.Absent},
		"deleted beside a twin":         {[]modelSpec{{neighbour.name, soundSpec}}, similar.Absent, similar.Passes},
		"replaced by an unrelated spec": {[]modelSpec{neighbour, {"a till counts", countingSpec}}, similar.Absent, similar.Absent},
		"two equal successors":          {[]modelSpec{{"chimes", soundSpec}, {"tolls", soundSpec}}, similar.Absent, similar.Absent},
	} {
		m := newModel(t, c.specs...)
		racestest.ExpectEqual(t, name, m.replay(saved, m.run).Outcome, c.want)
		racestest.ExpectEqual(t, name+", without digests", m.replay(&withoutDigests, m.run).Outcome, c.wantWithout)
	}
}

func TestASavedRaceNeedsItsEarlierSpec(t *testing.T) {
	saved := newModel(t, modelSpec{"a till rings", failsAfter("a till opens")}, modelSpec{"a till opens", soundSpec}).onlyRace()
	m := newModel(t, modelSpec{"a till rings", failsAfter("a till unlocks")}, modelSpec{"a till unlocks", soundSpec})
	racestest.ExpectEqual(t, "renamed", m.replay(saved, m.run).Outcome, similar.Fails)
	m = newModel(t, modelSpec{"a till rings", failsAfter("a till opens")})
	racestest.ExpectEqual(t, "deleted", m.replay(saved, m.run).Missing, replay.MissingTest{Name: "a till opens", Reason: replay.Gone})
}

func TestAReplayInABinaryThatReportsNoSpecs(t *testing.T) {
	m := newModel(t, modelSpec{"spec", hastySpec})
	run := ends(suite.SuiteResult{Tests: []*suite.TestRun{{Test: wire.Test{Kind: wire.GoTest, Name: "TestAll"}, State: wire.Passed}}})
	racestest.ExpectEqual(t, "missing test", m.replay(m.onlyRace(), run).Missing, replay.MissingTest{Name: "spec", Reason: replay.NoSpecs})
}

func TestAReplayInASuiteThatFocusesOnOtherSpecs(t *testing.T) {
	m := newModel(t, modelSpec{"spec", hastySpec})
	r := m.replay(m.onlyRace(), ends(suite.SuiteResult{Ending: suite.Exited, ExitCode: 197}))
	racestest.ExpectEqual(t, "outcome", r.Outcome, similar.Absent)
	racestest.ExpectEqual(t, "missing test", r.Missing, replay.MissingTest{Name: "spec", Reason: replay.Unfocused})
}

func TestAStuckSimilarScheduleIsNoPass(t *testing.T) {
	saved := newModel(t, modelSpec{"spec", hastySpec}).onlyRace()
	m := newModel(t, modelSpec{"spec", soundSpec})
	runs := 0
	r := m.replay(saved, func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		runs++
		if runs == 2 {
			return &suite.SuiteResult{Ending: suite.Hung}, nil
		}
		return m.run(ctx, c)
	})
	racestest.ExpectEqual(t, "outcome", r.Outcome, similar.Inconclusive)
	racestest.ExpectEqual(t, "schedules without a verdict", r.WithoutVerdict, 1)
}
