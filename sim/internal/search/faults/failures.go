package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A failure tracks one cause that the search has seen.
type failure struct {
	first    int
	cause    cause.Cause
	schedule fault.Schedule // the first failing schedule; after shrinking, the smallest
	hash     uint64
	message  string // that of the failed check; empty if another process has made the run
	runs     int
}

// recordFailure processes a failing schedule whose cause the search has not seen. A new cause becomes a finding immediately, so that it
// survives an interrupt.
func (s *Search) recordFailure(number int, schedule fault.Schedule, o *ScheduleOutcome) {
	defer s.reportLostRun(number, len(s.report.NoVerdict))
	if o.Cause.Difference != nil && len(schedule) > 1 {
		if known := s.subsumingFailure(schedule); known != nil {
			known.runs++
			return
		}
		schedule, o = s.narrow(schedule, o)
		if known := s.simplerFailure(schedule, &o.Cause); known != nil {
			known.runs++
			return
		}
	}
	id := o.Cause.ID()
	f := s.failures[id]
	if f == nil {
		f = &failure{first: number, cause: o.Cause, schedule: schedule, hash: o.Hash, message: o.message}
		s.failures[id] = f
		if s.o.Known == nil || !s.o.Known(&o.Cause) {
			s.addFinding(f)
		}
	}
	f.runs++
}

// reportLostRun reports a run that hung or was nondeterministic during shrinking, unless one was
// just reported. Shrinking treated that run as passing, so the finding may not be minimal.
func (s *Search) reportLostRun(number, told int) {
	if lost := s.player.lost; lost.Status != "" && len(s.report.NoVerdict) == told {
		lost.Number, lost.Detail = number, "while shrinking a failure: "+lost.Detail
		s.report.NoVerdict = append(s.report.NoVerdict, *lost)
	}
	*s.player.lost = finding.NoVerdict{}
}

// subsumingFailure returns the earliest known failure whose faults the schedule contains, or nil.
// The schedule then fails for that cause, and its other differences come from its other faults.
func (s *Search) subsumingFailure(schedule fault.Schedule) (known *failure) {
	for _, f := range s.failures {
		if f.cause.Difference != nil && contains(schedule, f.schedule) && (known == nil || f.first < known.first) {
			known = f
		}
	}
	return known
}

// simplerFailure returns the earliest known failure that has fewer faults than a new cause, and that the new one only
// widens, or nil. An outage, for example, leaves more kinds stale than the race needs.
func (s *Search) simplerFailure(schedule fault.Schedule, c *cause.Cause) (known *failure) {
	if s.failures[c.ID()] != nil {
		return nil
	}
	for _, f := range s.failures {
		if len(f.schedule) < len(schedule) && cause.Widens(c.Difference, f.cause.Difference) && (known == nil || f.first < known.first) {
			known = f
		}
	}
	return known
}

// narrow reduces a large schedule to the few faults that it needs to fail in any way, because the
// side effects of the others would make it look like a new cause. Small schedules are left alone:
// their faults have been tried singly.
func (s *Search) narrow(schedule fault.Schedule, o *ScheduleOutcome) (fault.Schedule, *ScheduleOutcome) {
	if len(schedule) <= s.o.Depth {
		return schedule, o
	}
	few := FewestFaults(schedule, func(t fault.Schedule) bool {
		if !s.mayFail(t) {
			return false
		}
		less := s.player.PlayOne(t)
		if less.Red {
			o = less
		}
		return less.Red
	})
	return few, o
}

// mayFail reports whether shrinking should run a schedule. The result of the empty one is known.
func (s *Search) mayFail(t fault.Schedule) bool {
	return !s.stopped() && (len(t) > 0 || s.player.reference.outcome.Red)
}

// hasNewFailure reports whether a schedule has failed for a cause that the baseline file does not accept.
// An entry accepts a cause by the ID of the cause, of its mistake, or of another cause of the same finding.
func (s *Search) hasNewFailure() bool {
	accepts := func(isAbout func(id string) bool) bool {
		return slices.ContainsFunc(s.o.Baseline, func(k finding.Known) bool { return k.Covers(k.ID, s.report.Scenario) && isAbout(k.ID) })
	}
	accepted := map[string]bool{} // by the ID of the finding
	for i := range s.report.Findings {
		f := &s.report.Findings[i]
		accepted[f.ID] = accepted[f.ID] || accepts(func(id string) bool { return f.Identity().Matches(id, "") })
	}
	for cause := range s.failures {
		isPartOfAccepted := slices.ContainsFunc(s.report.Findings, func(f finding.Finding) bool { return originOf(&f).causeID == cause && accepted[f.ID] })
		if !isPartOfAccepted && !accepts(func(id string) bool { return id == cause }) {
			return true
		}
	}
	return false
}
