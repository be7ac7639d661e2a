package search

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// without returns the runner of a model whose binary lacks a capability.
func (m *model) without(missing capability.Capability) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := m.run(ctx, c)
		r.Missing = capability.MissingSet{missing}
		return r, err
	}
}

// expectSearchWithout checks a search that lacks a capability, and that its report names the capability once.
func expectSearchWithout(t *testing.T, missing capability.Capability, spec func(*play), races int, hasVerdict bool) {
	m := newModel(t, modelSpec{"spec", spec})
	r := m.search(Options{Run: m.without(missing), Budget: ampleBudget})
	racestest.ExpectEqual(t, "races", len(r.Races), races)
	racestest.ExpectEqual(t, "has a verdict", r.NoVerdict == "", hasVerdict)
	text := r.NoVerdict
	for _, a := range r.Advice {
		text += a.Text
	}
	racestest.ExpectEqual(t, "mentions", strings.Count(text, "the capability "+string(missing)), 1)
}

func TestNoSinglePatchCostsTheVerdictOfASearch(t *testing.T) {
	for _, p := range libraries.Patches {
		if p.Necessity != patch.AddsCapability || p.StandsInFor != "" {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			expectSearchWithout(t, p.Capability, hastySpec, 1, true)
			expectSearchWithout(t, p.Capability, soundSpec, 0, true)
		})
	}
}

func TestASearchWithoutAnySpecHasNoVerdict(t *testing.T) {
	expectSearchWithout(t, capability.Specs, hastySpec, 0, false)
}

// Only the missing control run tells a spec that counts calls from a lost wake-up whose effect is outside the cluster.
func TestAFailureThatOnlyAResyncCouldExplainHasNoVerdict(t *testing.T) {
	expectSearchWithout(t, capability.Resync, countingSpec, 0, false)
}

func TestEvidenceSaysWhetherKeysWereEnqueued(t *testing.T) {
	for _, c := range []struct {
		keys    int
		missing capability.Capability
		want    string
	}{
		{1, capability.Profilers, "again does not repair it"},
		{0, capability.Profilers, "no key was enqueued again"},
		{0, capability.Resync, "lacks the capability resync"},
	} {
		neverRetries := func(p *play) {
			write, _ := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
			p.expect(write, 5*time.Second)
			if p.Failure != nil && p.plan.ResyncAt > 0 {
				p.Failure.ResyncedKeys = c.keys
			}
		}
		m := newModel(t, modelSpec{"spec", neverRetries})
		r := m.search(Options{Run: m.without(c.missing), Budget: ampleBudget})
		if len(r.Races) != 1 {
			t.Fatalf("want one race, got %+v", r)
		}
		racestest.ExpectEqual(t, "class", r.Races[0].Class, races.ControllerBug)
		if evidence := strings.Join(r.Races[0].Evidence, "; "); !strings.Contains(evidence, c.want) {
			t.Errorf("want %q in %q", c.want, evidence)
		}
	}
}

func TestReplayWithoutACapability(t *testing.T) {
	for _, c := range []struct {
		missing       capability.Capability
		before, after func(*play)
		want          similar.ReplayStatus
	}{
		{capability.Specs, hastySpec, soundSpec, similar.Absent},
		{capability.SpecFailures, hastySpec, soundSpec, similar.Passes},
		{capability.SpecOrder, hastySpec, hastySpec, similar.Fails},
		{capability.LeakChecks, hastySpec, hastySpec, similar.Fails},
		{capability.LeakChecks, hastySpec, brokenSpec, similar.Absent},
		{capability.WaitLimits, hastySpec, soundSpec, similar.Passes},
		{capability.WaitLimits, hastySpec, hastySpec, similar.Fails},
		{capability.QueueTracing, hastySpec, soundSpec, similar.Passes},
		{capability.QueueTracing, swallowingController, swallowingController, similar.Absent},
		{capability.Resync, swallowingController, swallowingController, similar.Fails},
		{capability.Resync, swallowingController, countingSpec, similar.Absent},
		{capability.Resync, swallowingController, awaits("Service", 5*time.Second), similar.Passes},
	} {
		t.Run(string(c.missing), func(t *testing.T) {
			saved := newModel(t, modelSpec{"spec", c.before}).onlyRace()
			m := newModel(t, modelSpec{"spec", c.after})
			r := m.replay(saved, m.without(c.missing))
			racestest.ExpectEqual(t, "outcome", r.Outcome, c.want)
			racestest.ExpectEqual(t, "names the capability", r.Lacks.Contains(c.missing), c.want == similar.Absent)
		})
	}
}
