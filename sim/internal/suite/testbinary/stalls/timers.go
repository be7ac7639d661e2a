package stalls

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// keptTimers is how many timers of one place are watched. A test that polls sets thousands.
const keptTimers = 16

// A timerRecord collects the timers that one test sets.
type timerRecord struct {
	byID map[int]*timerUse // by the ID of the place
	uses []*timerUse
}

type timerUse struct {
	wire.TimerUse
	// watched points to the times at which the latest timers have fired, and firedAt is the last such time of the others.
	watched []*int64
	firedAt int64
}

// add records a timer, of which use has the length, Repeats and ByTest.
func (r *timerRecord) add(p *place, use wire.TimerUse, firedAt *int64) {
	known := r.byID[p.id]
	if known == nil {
		use.Place = p.key
		use.InTestFile = len(p.Stack) > 0 && p.Stack[0].InTestFile()
		known = &timerUse{TimerUse: use}
		r.byID[p.id] = known
		r.uses = append(r.uses, known)
	}
	known.Length = min(known.Length, use.Length)
	if len(known.watched) == keptTimers {
		known.count(*known.watched[0])
		known.watched = slices.Delete(known.watched, 0, 1)
	}
	known.watched = append(known.watched, firedAt)
}

// count takes the time at which a timer has fired, or 0.
func (u *timerUse) count(firedAt int64) {
	if firedAt > 0 {
		u.Firings++
		u.firedAt = max(u.firedAt, firedAt)
	}
}

// summary takes the TimerTime at which the run has started.
func (r *timerRecord) summary(start int64) (all []wire.TimerUse) {
	for _, use := range r.uses {
		for _, firedAt := range use.watched {
			use.count(*firedAt)
		}
		use.FiredAt = time.Duration(max(use.firedAt-start, 0))
		all = append(all, use.TimerUse)
	}
	return all
}
