package execute

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// searchSettings returns the settings of the test binary, which carries out the stalls among FaultPlan.Faults by itself.
func searchSettings(p *suite.FaultPlan) *wire.SearchSettings {
	s := p.SearchSettings
	s.Stalls = map[string]wire.StallPlan{}
	maps.Copy(s.Stalls, p.Stalls)
	for test, faults := range p.Faults {
		for _, f := range faults {
			if point, isStall := wire.ParseSyncPoint(f.Point); isStall {
				plan := s.Stalls[test]
				plan.Stalls = append(slices.Clip(plan.Stalls), wire.PlannedStall{SyncPoint: point, Delay: f.Delay})
				s.Stalls[test] = plan
			}
		}
	}
	return &s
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

func addSummary(t *suite.TestRun, s *wire.SyncSummary, module suite.Module) {
	for i := range s.Places {
		module.LocatePlace(&s.Places[i].SyncPlace)
	}
	for i := range s.Latest {
		module.LocatePlace(&s.Latest[i].SyncPlace)
	}
	t.Sync = s
	if t.FailedAttempt != nil {
		t.FailedAttempt.Sync = s
	}
}
