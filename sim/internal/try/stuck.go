package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/healing"
	"github.com/vmreplay/vmreplay/sim/internal/histories"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
)

// blameBaseline handles a run that ends differently from the baseline run of sc, which may be nil. If the
// baseline run is the one that is stuck, it records that as a finding, adds f to it, and returns true.
func (s *session) blameBaseline(sc *workload.Scenario, about *search.Report, f *search.Finding) (blamed bool, err error) {
	if sc == nil || f.Cause.Check != oracle.SameEnd || f.Diagnosis == nil || s.interrupted() {
		return false, nil
	}
	if sc.Like != nil { // the expected state comes from there
		sc = sc.Like
	}
	if s.findings.stuck == nil {
		s.findings.stuck = map[string]*group{}
	}
	g, examined := s.findings.stuck[sc.Name]
	if !examined && !sc.Generated { // a generated history has passed the oracles
		g, err = s.reportStuck(sc, oracle.Checks{Oracles: true, Only: oracle.RestartChangesNothing}, nil)
	}
	if further := f.Diagnosis.Run; g == nil && err == nil && s.getsFurther(sc, further) {
		g, err = s.reportStuck(sc, oracle.Checks{FinalState: reachedBy(sc, further), Only: oracle.SameEnd}, further)
	}
	if s.findings.stuck[sc.Name] = g; g != nil {
		s.findings.join(g, member{f.Cause.ID(), about.Scenario})
	}
	return g != nil, err
}

// getsFurther reports whether the sample becomes ready in a run, but not in the baseline run of sc.
func (s *session) getsFurther(sc *workload.Scenario, r *sim.Result) bool {
	if len(sc.History.Steps) > 0 || !s.ready(sc.Sample, r.Trace) {
		return false
	}
	baseline, _ := s.runDetailed(sc)
	return baseline != nil && !s.ready(sc.Sample, baseline.Trace)
}

// reachedBy returns the phase and the conditions that the sample has at the end of a run, as a final state.
func reachedBy(sc *workload.Scenario, r *sim.Result) (objects []map[string]any) {
	for ref, o := range oracle.Written(sc.Sample.Process(), r.Trace) {
		if o["kind"] != sc.Sample.GetKind() || ref.Name != sc.Sample.GetName() {
			continue
		}
		reached, _ := o["status"].(map[string]any)
		wanted := map[string]any{}
		for _, field := range []string{"conditions", "phase", "state", "stage", "status", "ready"} {
			wanted[field] = reached[field]
		}
		if status, ok := oracle.Common(wanted, wanted); ok {
			objects = append(objects, map[string]any{"apiVersion": o["apiVersion"], "kind": o["kind"], "metadata": o["metadata"], "status": status})
		}
	}
	return objects
}

// reportStuck runs sc without faults and with other checks, of which one is enabled. If that fails, it
// records the finding and returns its group. further is the run that gets further, or nil.
func (s *session) reportStuck(sc *workload.Scenario, checks oracle.Checks, further *sim.Result) (*group, error) {
	alone := *sc
	alone.Name, alone.Checks = sc.Name+"-without-faults", checks
	r, heals := s.runDetailed(&alone)
	if r == nil || histories.FailedCheck(r, checks.Only) == nil {
		return nil, nil
	}
	failed, about := histories.FailedCheck(r, checks.Only), s.newReport(&alone)
	about.Budget = max(s.searcher.Options.Budget, 1) // a smaller search may not examine the baseline run
	f := faultFreeFinding(r, failed, sc.Sample.Process())
	if further != nil {
		diagnoseFailure(f, rootcause.Failure{Check: failed, Passing: further})
		f.FormerIDs = nil
	} else if i := slices.IndexFunc(r.Violations, func(v oracle.Violation) bool { return v.Check == failed.Name }); i >= 0 {
		failure := histories.MissedWork(sc.Sample.GetKind(), r.Violations[i].Differences[0].Object.Kind)
		f.Cause = failure.Cause
		identify(f, failure.ID)
	}
	f.Story, f.Notes, f.Healing = triggerOf(sc), s.guessNotes(sc, r), heals
	f.Why = append([]string{"The run without faults is stuck: a run with a fault or a restart gets further."}, f.Why...)
	if err := s.collect(about, f, func(string) ([]byte, error) { return standalone(r, about.SavedName(f)) }, nil); err != nil {
		return nil, err
	}
	s.findings.failedAsWritten(about, f, s.pageRuns(r))
	return s.findings.withID(f.ID), nil
}

// runDetailed runs a scenario without faults and with call stacks. The result is nil if it cannot run or is
// inconclusive. If the scenario has only one check and that fails, heals says how long the failure lasts.
func (s *session) runDetailed(sc *workload.Scenario) (r *sim.Result, heals healing.Healing) {
	copied := *sc
	copied.Name += "-detailed" // a search may be reading the scenario's own file
	if sc.Checks.Only != "" {
		copied.Name = sc.Name
	}
	p, _, _ := s.planScenario(&copied) // the scenario has run before, so only a signal keeps it from running
	if p == nil {
		return nil, heals
	}
	defer p.Close()
	c := &p.Cases[0]
	o := s.Search.Reports.Options(c.Options(s.searcher.Seed))
	o.Exchanges = true
	if r = sim.Judge(s.Search.T, c.Scenario, c.Variant, o); r.Status != sim.Judged {
		return nil, heals
	}
	if histories.FailedCheck(r, sc.Checks.Only) != nil {
		heals = s.healingOf(c, o)(sc.Checks.Only)
	}
	return r, heals
}
