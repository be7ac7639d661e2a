package simulator

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// searchReferences holds the reference runs of searches that bring no cache of their own.
var searchReferences = oracle.NewReferences()

// A referenceSetting holds the inputs of a reference run other than the folded scenario.
type referenceSetting struct {
	variant string
	seed    uint64
	latency engine.Latency
	crds    string
	repeats int // Limits.PerKey
	// These fields distinguish the searches that share searchReferences.
	scenario *run.LoadedScenario
	subject  *run.RunnableController
	remote   bool
}

// oracles returns the checks of oracles that apply to a run.
func (o *Options) oracles(s *run.LoadedScenario, variant string) []check.Check {
	var all []check.Check
	for _, c := range s.Expect {
		if _, is := c.Demand.(*check.Oracle); is && c.MadeFor(variant) && (o.Bound == 0 && o.Aftermath.Wait == 0 || c.Searchable()) {
			all = append(all, c)
		}
	}
	return all
}

func needsProbe(c check.Check) bool {
	return c.Demand.(*check.Oracle).Name == oracle.RestartChangesNothing
}

// consult evaluates the oracles, which may take further runs, and puts their verdict into the result.
func (r *outcome) consult(t *testing.T, checks []check.Check, o Options) {
	o.Value, o.Grants = nil, false
	s := compiledOf(r.Scenario)
	c := &oracle.Hearing{
		JudgedRun: r.run, Scenario: r.Scenario.Scenario, Checks: checks, Impatient: o.Aftermath.Wait > 0 || o.inRealTime(),
		Unanswered: slices.ContainsFunc(r.Advice, func(a run.Advice) bool {
			return slices.Contains([]run.AdviceKind{run.UnansweredHost, run.UnsupportedProtocol, run.UnansweredExec, run.UnansweredLog, run.BrokenApplication}, a.Kind)
		}),
		Faulted:  len(o.schedule(s, r.Variant))+len(r.Scenario.Informers) > 0,
		Rerunner: rerunner{t, r, o}, Definition: s.definitionOf, Builtin: builtin.Resources,
	}
	setting := referenceSetting{variant: r.Variant, seed: o.Seed, latency: o.latency(s), crds: fmt.Sprint(s.sim.crds), repeats: o.Limits.PerKey}
	c.References = o.References
	if c.References == nil {
		c.References = oracle.NewReferences()
		if o.Bound > 0 {
			c.References = searchReferences
			setting.scenario = r.Scenario
			setting.remote = o.Runner != nil
		}
	}
	if len(o.Subjects) > 0 {
		setting.subject = &o.Subjects[0]
	}
	c.Setting = setting
	v := oracle.Evaluate(c)
	r.Violations, r.NotCompared = v.Violations, v.NotCompared
	for _, result := range v.Results {
		r.Checks[slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == result.Name })] = result
	}
}

// definitionOf returns the CRD of a kind, or nil.
func (s *compiled) definitionOf(apiVersion, kind string) map[string]any {
	group, _, _ := strings.Cut(apiVersion, "/")
	for i := range s.sim.resources {
		if r := &s.sim.resources[i]; r.Kind == kind && r.Group == group && r.Definition != nil {
			return r.Definition()
		}
	}
	return nil
}

// A rerunner makes the further runs that the oracles need to judge a result. It implements oracle.Rerunner.
type rerunner struct {
	t       *testing.T
	result  *outcome
	options Options
}

func (re rerunner) Again(how oracle.Repeat) oracle.JudgedRun {
	r, o := re.result, re.options
	again := o
	again.end, again.probe, again.Exchanges = how.End, how.Probe, o.Exchanges && how.Probe
	if how.End > 0 && how.End < r.Trace.End-o.Aftermath.Wait {
		again.Aftermath = run.Aftermath{}
	} else if how.End > 0 {
		again.end, again.Aftermath.Wait = 0, o.Aftermath.Wait-(r.Trace.End-how.End)
	}
	again.Aftermath.Wait += how.Wait
	return r.further(runOnce(re.t, compiledOf(r.Scenario), r.Variant, again))
}

func (re rerunner) Fresh(folded *scenario.Scenario, second bool) oracle.JudgedRun {
	return re.fresh(folded, second, false)
}

func (re rerunner) Recorded(folded *scenario.Scenario) oracle.JudgedRun {
	return re.fresh(folded, false, true)
}

func (re rerunner) fresh(folded *scenario.Scenario, second, exchanges bool) oracle.JudgedRun {
	r, o := re.result, re.options
	s := compiledOf(r.Scenario)
	s.LoadedScenario, s.spec, s.whens = run.NewLoadedScenario(folded, s.Simulator(), s), &check.Spec{}, nil
	fresh := Options{Seed: o.Seed, Stuck: o.Stuck, Subjects: o.Subjects, Runner: o.Runner, Latency: o.latency(s), Limits: o.Limits, Server: o.Server, busy: o.busy}
	fresh.Exchanges = exchanges
	if second {
		fresh.Seed++
		fresh.Latency.Request += time.Millisecond
		fresh.Latency.Deliver += 3 * time.Millisecond
	}
	return r.further(runOnce(re.t, s, r.Variant, fresh))
}

// further returns a run that an oracle has asked for. If that run was aborted, the oracle's verdict is void.
func (r *outcome) further(other *outcome) oracle.JudgedRun {
	if other.Status == run.Aborted {
		r.Status, r.Detail = run.Aborted, other.Detail
	}
	return other.run
}
