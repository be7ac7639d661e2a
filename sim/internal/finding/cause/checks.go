package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Violations returns the names of the checks that fail because of the code under test.
func (a *Analyzer) Violations(r *run.Result) []string {
	failed := slices.DeleteFunc(r.Failed(), IsAboutScenario)
	if slices.Contains(r.Failed(), check.TimelineHappens) { // the scenario has not run to its end, so checks of the final state prove nothing
		return slices.DeleteFunc(failed, a.checksFinalState)
	}
	return failed
}

// checksFinalState reports whether the named check is about the state at the end of the run.
func (a *Analyzer) checksFinalState(name string) bool {
	demand := demandOf(a.scenario, name)
	return demand != nil && demand.Traits().End
}

// IsAboutScenario reports whether the named check verifies that the scenario ran as written. A
// failure of such a check is not a bug in the code under test.
func IsAboutScenario(name string) bool {
	return name == check.ScheduleApplies || name == check.TimelineHappens || name == check.InformersApply || name == check.ExpressionsFitSchemas
}

// FirstFailed returns the failed check to report. A panic, hot loop or denied request comes first,
// because it explains later failures. Otherwise the order is that of the scenario file, then the built-in
// checks, and last those that also fail in the reference run.
func (a *Analyzer) FirstFailed(r *run.Result) *check.Result {
	var first *check.Result
	violations := a.Violations(r)
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.OK || !slices.Contains(violations, c.Name) {
			continue
		}
		if endsRun(c.Name) || c.Name == check.NoForbidden {
			return c
		}
		if first == nil || a.FailsAnyway(first.Name) && !a.FailsAnyway(c.Name) {
			first = c
		}
	}
	return first
}

// FailsAnyway reports whether the named check also fails in the reference run.
func (a *Analyzer) FailsAnyway(name string) bool { return slices.Contains(a.reference.failed, name) }

// endsRun reports whether a failure of the named check stops the run.
func endsRun(name string) bool { return name == check.NoPanic || name == check.HotLoop }

// IsBuiltIn reports whether the named check is a built-in check of the code under test, which
// applies to every run.
func IsBuiltIn(name string) bool {
	switch name {
	case check.NoPanic, check.HotLoop, check.NoLeak, check.NoExit, check.NoForbidden:
		return true
	}
	return false
}

// demandOf returns the assertion of the named check, or nil.
func demandOf(scenario *run.LoadedScenario, name string) check.Demand {
	for i := range scenario.Expect {
		if c := &scenario.Expect[i]; c.Name == name {
			return c.Demand
		}
	}
	return nil
}

// violationOf returns the differences that the named check has found, or nil if the check is no violated oracle.
func violationOf(all []run.OracleFailure, name string) *run.OracleFailure {
	if i := slices.IndexFunc(all, func(v run.OracleFailure) bool { return v.Check == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

// checksLease reports whether the named check asserts that a former leader stops writing.
func checksLease(scenario *run.LoadedScenario, name string) bool {
	_, is := demandOf(scenario, name).(*check.LeaderStops)
	return is
}

// outlivesLease reports whether a run fails because a former leader keeps writing. Comparing its
// writes with the reference run would only show that another replica took over.
func (a *Analyzer) outlivesLease(r *run.Result) bool {
	failed := a.FirstFailed(r)
	return failed != nil && checksLease(a.scenario, failed.Name)
}
