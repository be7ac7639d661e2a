package faults

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A redundancy is the reason why a single fault is unlikely to show anything that other faults do not. For
// example, two crashes between the same two changes leave the same state. The reason follows from the run
// without faults alone.
type redundancy int

const (
	needed redundancy = iota
	sharedPrefix
	unreadEvent
	noOpWrite
	sameState
)

// recoveryTime is how long a controller is assumed to stay busy with the consequences of a fault after the
// fault has ended.
const recoveryTime = 30 * time.Second

// A ranking is the order in which a search tries single faults: first those that are needed, and then the
// redundant ones.
type ranking struct {
	faults fault.Schedule
	why    []redundancy // for each fault
	needed int
}

// rank moves the redundant faults to the end, grouped by reason, and otherwise keeps the order of the
// faults. The first fault of each class of equivalent faults stays in place, so the search reaches no
// effect later than it would without ranking. shared is Options.Shared.
func (p *Player) rank(all fault.Schedule, shared time.Duration) (r ranking) {
	b := p.survey()
	workEnd := b.lastChangeBefore(shared)
	seen := map[class]bool{}
	var byReason [sameState + 1]fault.Schedule
	for _, f := range all {
		i := p.reference.index[f.Point]
		c, why := b.classOf(f, i)
		switch {
		case endsBefore(f, &b.steps[i], workEnd, shared):
			why = sharedPrefix
		case f.Effect == nil && b.isUnread(i, f.Delay):
			why = unreadEvent
		case !seen[c]:
			why, seen[c] = needed, true
		}
		byReason[why] = append(byReason[why], f)
	}
	for why, faults := range byReason {
		r.faults, r.why = append(r.faults, faults...), append(r.why, slices.Repeat([]redundancy{redundancy(why)}, len(faults))...)
	}
	r.needed = len(byReason[needed])
	return r
}

// endsBefore reports whether the controllers have recovered by the time limit from a fault at step s.
// Delaying a timeline event postpones all the work up to workEnd. A skewed clock or another seed never
// ends, because it lasts as long as the process.
func endsBefore(f engine.Fault, s *engine.Step, workEnd, limit time.Duration) bool {
	from := s.At
	if s.Point.Process == engine.User {
		from = max(from, workEnd)
	}
	return from+f.Lasts()+recoveryTime < limit && (f.Effect == nil || s.Point.Verb != engine.VerbStart)
}

// skipped counts the redundant faults that are left out if only the first few are tried.
func (r *ranking) skipped(tried int) finding.SkippedFaults {
	var n [sameState + 1]int
	for _, why := range r.why[tried:] {
		n[why]++
	}
	return finding.SkippedFaults{Of: len(r.faults), Shared: n[sharedPrefix], Unread: n[unreadEvent], NoOp: n[noOpWrite], SameState: n[sameState]}
}

// A class is a set of equivalent faults.
type class struct {
	// point is the decision point of the faults. If the class spans several decision points, then process,
	// state and path say what those points have in common.
	point, process string
	state          int
	path           uint64
	delay          time.Duration
	effect         engine.Effect
}

const (
	// shortShift bounds the delays that only move a timeline event in an idle cluster.
	shortShift = 5 * time.Second
	// ownerLag is the delay of an owner's deletion from which longer ones only repeat a loop; see owners.orphans.
	ownerLag = time.Second
)

// classOf returns the class of a fault at step i, and why all but one of its faults are redundant.
func (b *survey) classOf(f engine.Fault, i int) (class, redundancy) {
	s, at := &b.steps[i], &b.situations[i]
	why := sameState
	if engine.IsWrite(s.Point.Verb) && s.Point.Process != engine.User && len(s.Changes) == 0 && f.Effect != nil {
		if plain := withoutCommit(f.Effect, s); plain != f.Effect {
			f.Effect, why = plain, noOpWrite
		}
	}
	crash, crashes := f.Effect.(fault.Crash)
	switch {
	case at.request && s.At+f.Lasts()+recoveryTime < b.epochEnds[at.epoch] && !crashes:
		return class{process: s.Point.Process, state: at.epoch, path: at.path, delay: f.Delay, effect: f.Effect}, why
	case crashes:
		state := at.beforeCrash
		if crash.When == fault.After {
			state = at.afterCrash
		}
		crash.When = ""
		return class{process: s.Point.Process, state: state, effect: crash}, why
	case f.Effect == nil && at.idle && f.Delay <= shortShift:
		f.Delay = shortShift
	case f.Effect == nil && b.owners.orphans(s):
		f.Delay = min(f.Delay, ownerLag)
	}
	return class{point: f.Point, delay: f.Delay, effect: f.Effect}, why
}

// withoutCommit returns the fault that has the same effect as e on a write that changes nothing. It does not
// matter whether or when the API server executes such a write. A rejected one may succeed later, though.
func withoutCommit(e engine.Effect, write *engine.Step) engine.Effect {
	switch e := e.(type) {
	case fault.Lost:
		return fault.Reset(true)
	case fault.Crash:
		e.When = fault.Before
		return e
	case fault.InFlight:
		if e.Client == fault.TimesOut && write.Class() == engine.ClassOK {
			return fault.InFlight{Client: e.Client}
		}
	}
	return e
}
