package suite

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// IsStall reports whether a fault holds a goroutine, as opposed to a request or a watch event. The point of a stall is the
// text of a wire.SyncPoint, and its only effect is its Delay.
func IsStall(f engine.Fault) bool { return f.Process() == wire.StallProcess }

// settings returns the settings of the test binary, which carries out the stalls among FaultPlan.Faults by itself.
func (p *FaultPlan) settings() *wire.SearchSettings {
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

func (t *TestRun) addStall(s wire.AppliedStall, module Module) {
	module.locatePlace(&s.SyncPlace)
	if s.Overtaker != nil {
		module.locatePlace(&s.Overtaker.SyncPlace)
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

func (t *TestRun) addSummary(s *wire.SyncSummary, module Module) {
	for i := range s.Places {
		module.locatePlace(&s.Places[i].SyncPlace)
	}
	for i := range s.Latest {
		module.locatePlace(&s.Latest[i].SyncPlace)
	}
	t.Sync = s
	if t.FailedAttempt != nil {
		t.FailedAttempt.Sync = s
	}
}

// locatePlace makes the files of a place relative.
func (m Module) locatePlace(p *wire.SyncPlace) {
	p.Site.File = m.Relative(p.Site.File)
	p.Creator.File = m.Relative(p.Creator.File)
	p.Stack = m.own(p.Stack)
}
