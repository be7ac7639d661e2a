package search

import "github.com/vmreplay/vmreplay/sim/story/fault"

// failing is a cause that was met.
type failing struct {
	first    int
	cause    Cause
	schedule fault.Schedule // with which it is met; once there is a finding, the smallest
	hash     uint64
	runs     int
}

// fail takes in a schedule that failed. Of a new cause, a finding is made at once: whatever
// ends the search, it is not lost.
func (s *Search) fail(number int, schedule fault.Schedule, o *Outcome) {
	defer s.tellLost(number, len(s.report.NoVerdict))
	if s.failing[o.Cause.ID()] == nil && o.Cause.Difference != nil && len(schedule) > 1 {
		if known := s.explaining(schedule); known != nil {
			known.runs++
			return
		}
		schedule, o = s.narrow(schedule, o)
	}
	id := o.Cause.ID()
	f := s.failing[id]
	if f == nil {
		f = &failing{first: number, cause: o.Cause, schedule: schedule, hash: o.Hash}
		s.failing[id] = f
		if s.o.Known == nil || !s.o.Known(&o.Cause) {
			s.finding(f)
		}
	}
	f.runs++
}

// tellLost reports a run that ended without a verdict while a failure was looked into, unless
// that was done: it was taken for one that passes, so the finding may not be the smallest.
func (s *Search) tellLost(number, told int) {
	if lost := s.player.lost; lost.Status != "" && len(s.report.NoVerdict) == told {
		lost.Number, lost.Detail = number, "while it was made smaller: "+lost.Detail
		s.report.NoVerdict = append(s.report.NoVerdict, *lost)
	}
	*s.player.lost = NoVerdict{}
}

// explaining is what a schedule of many faults fails for if it has the faults of a cause that is known:
// what else differs is what its other faults do.
func (s *Search) explaining(schedule fault.Schedule) (known *failing) {
	for _, f := range s.failing {
		if f.cause.Difference != nil && contains(schedule, f.schedule) && (known == nil || f.first < known.first) {
			known = f
		}
	}
	return known
}

// narrow finds the few faults of many that a failure needs, whatever fails then: what the others do
// besides would make another cause of it. Of pairs, each fault was tried alone.
func (s *Search) narrow(schedule fault.Schedule, o *Outcome) (fault.Schedule, *Outcome) {
	if len(schedule) <= s.o.Depth {
		return schedule, o
	}
	few := fewest(schedule, once(func(t fault.Schedule) bool {
		if s.stopped() {
			return false
		}
		less := s.player.PlayOne(t)
		if less.Red {
			o = less
		}
		return less.Red
	}))
	return few, o
}
