package stalls

import (
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// onClock gets each reading in nanoseconds since 1970, and returns the one that the program sees.
//
//go:linkname onClock runtime.vmreplayOnClock
var onClock func(reading int64) int64

const (
	// maxBoundaryWait is the longest that a goroutine waits for a boundary after its reading. A reading that comes earlier
	// is no longer the one at which the boundary was aimed.
	maxBoundaryWait = 10 * time.Millisecond
	// maxPointsBetween is how many locks and channel operations may separate two readings that count as adjacent.
	maxPointsBetween = 4
)

// A clockRecord observes how one test reads the clock, and carries out its wire.ClockFault values.
type clockRecord struct {
	// planned holds the faults whose readings have not come.
	planned []wire.ClockFault
	// start is the time at which the test has started, and boundary that of its planned boundary.
	start, boundary int64
	counts          map[string]int // by the name of the point
	// surveyed holds the first readings of each place and its last one, by the ID of the place. ids has the keys in order.
	surveyed map[int][]wire.SurveyedReading
	ids      []int
	last     lastReading
	// passed is a boundary that has passed since the last reading, or nil.
	passed *wire.AppliedClockFault
}

type lastReading struct {
	visit     *wire.SyncVisit
	value     int64
	goroutine uint64
	// points is StallObserver.points at the time of the reading.
	points int
	// work is realTimeMeter.total at the time of the reading.
	work time.Duration
}

// beginClock prepares a test's faults. It returns how far it has set the clock ahead for a boundary.
func (s *StallObserver) beginClock(test *testscope.StartedTest, faults []wire.ClockFault) (ahead time.Duration) {
	c := &clockRecord{planned: slices.Clone(faults), counts: map[string]int{}, surveyed: map[int][]wire.SurveyedReading{}}
	s.recordOf(test).clock = c
	if slices.ContainsFunc(faults, func(f wire.ClockFault) bool { return f.Event == wire.StandsStill }) {
		s.measureWork()
	}
	c.start = patched.SetClockAhead(0)
	i := slices.IndexFunc(faults, func(f wire.ClockFault) bool { return f.Event.Period() > 0 })
	if i < 0 {
		return 0
	}
	ahead = untilLead(c.start, faults[i])
	if s.settings.SkipsBoundaries {
		ahead += faults[i].Length
	}
	c.start = patched.SetClockAhead(ahead)
	c.boundary = c.start + int64(faults[i].Length)
	s.journal.Write(wire.JournalEntry{Test: test.Test, Clock: &wire.AppliedClockFault{ClockFault: faults[i]}})
	return ahead
}

// untilLead returns the time from now to the next instant that precedes a boundary by the fault's length.
func untilLead(now int64, f wire.ClockFault) time.Duration {
	period := f.Event.Period()
	beyond := (time.Duration(now) + f.Length) % period
	return (period - beyond) % period
}

// readClock implements onClock.
func (s *StallObserver) readClock(value int64) int64 {
	test := s.scopes.Current()
	record := s.recordOf(test)
	if record == nil || record.clock == nil {
		return value
	}
	c := record.clock
	p := s.places.current(wire.ReadsClock, s.scopes.IsLeftover())
	if p == nil {
		return value
	}
	c.counts[p.Name]++
	visit := &wire.SyncVisit{SyncPlace: p.SyncPlace, N: c.counts[p.Name], At: s.journal.Elapsed()}
	previous := c.last
	mayRepeat := previous.goroutine == patched.Goroutine() && s.points-previous.points <= maxPointsBetween && previous.visit.At == visit.At
	if s.settings.SurveysStalls {
		c.survey(p, wire.SurveyedReading{SyncVisit: *visit, SinceStart: time.Duration(value - c.start), MayRepeat: mayRepeat})
	}
	if c.passed != nil {
		c.passed.After = visit
		s.journal.Write(wire.JournalEntry{Test: test.Test, Clock: c.passed})
		c.passed = nil
	}
	f := c.take(visit.Point())
	if f.Event == wire.StandsStill && mayRepeat && value-previous.value <= int64(f.Length) {
		value = previous.value
		applied := &wire.AppliedClockFault{ClockFault: f, Before: previous.visit, After: visit, Work: s.work.total - previous.work}
		s.journal.Write(wire.JournalEntry{Test: test.Test, Clock: applied})
	}
	c.last = lastReading{visit: visit, value: value, goroutine: patched.Goroutine(), points: s.points, work: s.work.total}
	if f.Event.Period() > 0 {
		s.awaitBoundary(test.Test, c, f)
	}
	return value
}

// awaitBoundary holds the goroutine that has made the last reading. A jump of the clock would leave the API server's behind.
func (s *StallObserver) awaitBoundary(test wire.Test, c *clockRecord, f wire.ClockFault) {
	left := time.Duration(c.boundary - c.last.value)
	if left <= 0 || left > maxBoundaryWait {
		return
	}
	applied := &wire.AppliedClockFault{ClockFault: f, Before: c.last.visit}
	s.journal.Write(wire.JournalEntry{Test: test, Clock: applied})
	time.Sleep(left)
	c.passed = applied
}

// take removes the fault at a reading from the plan, and returns it. The result is the zero value if there is none.
func (c *clockRecord) take(reading wire.SyncPoint) wire.ClockFault {
	for i, f := range c.planned {
		if f.Reading == reading {
			c.planned = slices.Delete(c.planned, i, i+1)
			return f
		}
	}
	return wire.ClockFault{}
}

// keptReadings is how many first readings of a place a survey keeps. The second is the first that can repeat in a loop.
const keptReadings = 2

func (c *clockRecord) survey(p *place, r wire.SurveyedReading) {
	known := c.surveyed[p.id]
	if known == nil {
		c.ids = append(c.ids, p.id)
	}
	c.surveyed[p.id] = append(known[:min(len(known), keptReadings)], r)
}

// readings returns wire.SyncSummary.Readings. c may be nil.
func (c *clockRecord) readings() (all []wire.SurveyedReading) {
	if c == nil {
		return nil
	}
	for _, id := range c.ids {
		all = append(all, c.surveyed[id]...)
	}
	return all
}
