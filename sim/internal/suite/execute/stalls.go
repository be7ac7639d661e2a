package execute

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// searchSettings returns the settings of the test binary, which carries out the stalls, the late start and the faults of the
// clock by itself.
func searchSettings(p *suite.FaultPlan) *wire.SearchSettings {
	s := p.SearchSettings
	s.Stalls = stallPlansOf(p)
	for _, test := range slices.Sorted(maps.Keys(s.Stalls)) {
		for _, stall := range s.Stalls[test].Stalls {
			if stall.IsInSetUp() {
				s.SetUpStalls = append(s.SetUpStalls, stall)
			}
		}
	}
	s.LateStart = lateStartOf(p)
	s.LeastSuiteTimeout = leastSuiteTimeout(s.Stalls)
	for _, later := range p.Later {
		s.Repeats = append(s.Repeats, stallPlansOf(later))
	}
	return &s
}

// usualSuiteTimeout is Ginkgo's default. A shorter timeout does not apply to a search, because the delays of all specs add up.
const usualSuiteTimeout = time.Hour

// leastSuiteTimeout returns a timeout that the faults of a run do not use up. Ginkgo measures that timeout on the clock, which each
// boundary sets ahead by up to its period.
func leastSuiteTimeout(plans map[string]wire.StallPlan) time.Duration {
	timeout := usualSuiteTimeout
	for _, plan := range plans {
		for _, f := range plan.Clock {
			timeout += f.Event.Period()
		}
	}
	return timeout
}

// lateStartOf returns nil for a plan without a late start. A run has at most one.
func lateStartOf(p *suite.FaultPlan) *wire.PlannedStart {
	for _, test := range slices.Sorted(maps.Keys(p.Faults)) {
		for _, f := range p.Faults[test] {
			if point, isLateStart := wire.ParseStartPoint(f.Point); isLateStart {
				return &wire.PlannedStart{StartPoint: point, Test: test, Delay: f.Delay, KeepsEvents: p.KeepsEarlyEvents}
			}
		}
	}
	return nil
}

func stallPlansOf(p *suite.FaultPlan) map[string]wire.StallPlan {
	all := map[string]wire.StallPlan{}
	maps.Copy(all, p.Stalls)
	for test, faults := range p.Faults {
		for _, f := range faults {
			plan := all[test]
			if point, isStall := wire.ParseSyncPoint(f.Point); isStall {
				plan.Stalls = append(slices.Clip(plan.Stalls), wire.PlannedStall{SyncPoint: point, Delay: f.Delay})
				all[test] = plan
			}
			if point, isOfClock := wire.ParseClockPoint(f.Point); isOfClock {
				plan.Clock = append(slices.Clip(plan.Clock), wire.ClockFault{ClockPoint: point, Length: f.Delay})
				all[test] = plan
			}
		}
	}
	return all
}

func addStall(t *suite.TestRun, s wire.AppliedStall, module suite.Module) {
	module.LocatePlace(&s.SyncPlace)
	if s.Overtaker != nil {
		module.LocatePlace(&s.Overtaker.SyncPlace)
	}
	if i := slices.IndexFunc(t.Stalls, func(known wire.AppliedStall) bool { return known.Point() == s.Point() }); i >= 0 {
		t.Stalls[i] = s
	} else {
		t.Stalls = append(t.Stalls, s)
		t.Faults = append(slices.Clip(t.Faults), engine.Fault{Point: s.Point().String(), Delay: s.Delay})
	}
	if attempt := t.FailedAttempt; attempt != nil { // stalls end with the first failure
		attempt.Stalls = t.Stalls
		attempt.Faults = t.Faults
	}
}

func addClockFault(t *suite.TestRun, f wire.AppliedClockFault, module suite.Module) {
	for _, reading := range []*wire.SyncVisit{f.Before, f.After} {
		if reading != nil {
			module.LocatePlace(&reading.SyncPlace)
		}
	}
	if i := slices.IndexFunc(t.Clock, func(known wire.AppliedClockFault) bool { return known.ClockFault == f.ClockFault }); i >= 0 {
		t.Clock[i] = f
	} else {
		t.Clock = append(t.Clock, f)
		t.Faults = append(slices.Clip(t.Faults), suite.FaultOfClock(f.ClockFault))
	}
	if attempt := t.FailedAttempt; attempt != nil {
		attempt.Clock = t.Clock
		attempt.Faults = t.Faults
	}
}

func addLateStart(t *suite.TestRun, start *wire.AppliedStart) {
	if t.LateStart == nil {
		t.Faults = append(slices.Clip(t.Faults), engine.Fault{Point: start.StartPoint.String(), Delay: start.Delay})
	}
	t.LateStart = start
	if attempt := t.FailedAttempt; attempt != nil {
		attempt.LateStart = start
		attempt.Faults = t.Faults
	}
}

func addSummary(t *suite.TestRun, s *wire.SyncSummary, module suite.Module) {
	for i := range s.Places {
		place := &s.Places[i]
		module.LocatePlace(&place.SyncPlace)
		locateRivals(place.Conflicts, module)
		locateRivals(place.Midways, module)
	}
	for i := range s.Readings {
		module.LocatePlace(&s.Readings[i].SyncPlace)
	}
	for i := range s.Latest {
		module.LocatePlace(&s.Latest[i].SyncPlace)
	}
	t.Sync = s
	if t.FailedAttempt != nil {
		t.FailedAttempt.Sync = s
	}
}

func locateRivals(conflicts []wire.Conflict, module suite.Module) {
	for i, c := range conflicts {
		conflicts[i].Rival.File = module.Relative(c.Rival.File)
	}
}
