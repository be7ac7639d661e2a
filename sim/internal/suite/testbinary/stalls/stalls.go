// Package stalls surveys where the goroutines of a test synchronize and read the clock, and carries out the stalls, the
// late starts and the faults of the clock that a search has planned.
package stalls

import (
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onSync runtime.vmreplayOnSync
var onSync func(operation syncOperation, object unsafe.Pointer) time.Duration

//go:linkname onTimer runtime.vmreplayOnTimer
var onTimer func(length time.Duration, repeats bool, firedAt *int64) (extension time.Duration)

// choices counts the random numbers and the orders of maps that the suite has drawn.
//
//go:linkname choices runtime.vmreplayChoices
var choices uint64

// A syncOperation is an index of verbsOfOperations.
type syncOperation int

// selectCase follows wire.SyncSelect for each of the channels.
const selectCase wire.SyncVerb = "case"

var verbsOfOperations = [...]wire.SyncVerb{
	wire.SyncLock, wire.SyncWait, wire.SyncSignal, wire.SyncSend, wire.SyncReceive, wire.SyncClose, wire.SyncSelect, selectCase,
	wire.SyncResume, wire.SyncStart, wire.SyncSpawn, wire.SyncSleep,
}

// A StallObserver observes how the goroutines of tests synchronize, and holds those that wire.SearchSettings.Stalls names.
// Observing alone does not change a run. Its exported methods do nothing on a nil *StallObserver.
type StallObserver struct {
	settings *wire.SearchSettings
	scopes   *testscope.TestScopes
	journal  *journal.JournalFile
	places   *places
	// records holds the record of each test whose goroutines the run observes, by the test's index. The others are nil.
	records []*syncRecord
	// lastSelect is the visit to which the next selectCase belongs, if it is of the same goroutine.
	lastSelect visit
	held       heldGoroutines
	setUp      setUpStarts
	listeners  *lateStarts
	// heldUntil is the end of the latest stall.
	heldUntil time.Duration
	// helped holds the goroutines of tests whose last go statement was in a library, as in wait.Poll.
	helped map[uint64]bool
	// points counts the operations of all goroutines.
	points int
	// work stands still unless the run makes two readings of the clock equal.
	work realTimeMeter
}

// Install returns nil for a run that neither surveys nor stalls, which then pays nothing.
func Install(tests *testscope.TestScopes, entries *journal.JournalFile, settings *wire.SearchSettings, warmUp WarmUpTimes) *StallObserver {
	if !settings.SurveysStalls && len(settings.Stalls) == 0 && len(settings.Repeats) == 0 && settings.LateStart == nil {
		return nil
	}
	s := &StallObserver{settings: settings, scopes: tests, journal: entries, places: newPlaces(), helped: map[uint64]bool{}}
	s.held.journal = entries
	s.setUp = setUpStarts{warmUp: warmUp, counts: map[string]int{}}
	s.listeners = newLateStarts(tests, entries, settings.LateStart)
	onSync = s.synchronize
	onTimer = s.setTimer
	onClock = s.readClock
	return s
}

// Begin starts to observe a test, and returns wire.TestProgress.ClockAhead. The set-up of a suite has no record.
func (s *StallObserver) Begin(test *testscope.StartedTest) (clockAhead time.Duration) {
	if s == nil || test.Kind == wire.SuiteNode {
		return 0
	}
	s.listeners.begin(test)
	setUpStarts := s.takeSetUpStarts(test)
	plan, isPlanned := s.settings.StallsIn(test.Name, test.EarlierStarts)
	if !isPlanned && !s.settings.SurveysStalls {
		return 0
	}
	record := &syncRecord{
		staller:     newStaller(plan),
		timers:      timerRecord{byID: map[int]*timerUse{}},
		extensions:  plan.Extensions,
		choices:     choices,
		setUpStarts: setUpStarts,
		counts:      map[string]*int{},
		byID:        map[int]*placeUse{},
	}
	for len(s.records) <= test.Index {
		s.records = append(s.records, nil)
	}
	s.records[test.Index] = record
	if s.settings.SurveysStalls {
		record.conflicts = newConflicts()
	} else if plan.Clock == nil {
		return 0
	}
	return s.beginClock(test, plan.Clock)
}

// recordOf returns nil unless the run observes the goroutines of a test, which may be nil.
func (s *StallObserver) recordOf(test *testscope.StartedTest) *syncRecord {
	if s == nil || test == nil || test.Index >= len(s.records) {
		return nil
	}
	return s.records[test.Index]
}

// End reports a test, which may be nil, at its end or at its first failure. The test gets no further stalls.
func (s *StallObserver) End(test *testscope.StartedTest) {
	if s == nil {
		return
	}
	s.listeners.end(test)
	record := s.recordOf(test)
	if record == nil {
		return
	}
	summary := record.summary(s.journal.Start)
	if s.settings.SurveysStalls {
		summary.Starts = s.listeners.latest()
	}
	summary.IsParallel = test.IsParallel
	s.journal.Write(wire.JournalEntry{Test: test.Test, Summary: summary})
	s.records[test.Index] = nil
}

// synchronize implements onSync.
func (s *StallObserver) synchronize(operation syncOperation, object unsafe.Pointer) time.Duration {
	s.points++
	verb := verbsOfOperations[operation]
	if verb == wire.SyncStart && s.scopes.IsInSetUp() {
		return s.startInSetUp()
	}
	if verb == wire.SyncResume && len(s.setUp.starts) > 0 {
		s.resumeInSetUp()
	}
	s.observeListeners(verb)
	test := s.scopes.Current()
	record := s.recordOf(test)
	if record == nil {
		return 0
	}
	record.conflicts.observe(verb, object)
	if !record.needs(verb) {
		return 0
	}
	if verb == selectCase {
		s.held.observeCase(object)
		if s.lastSelect.goroutine == patched.Goroutine() {
			s.touch(record, s.lastSelect, object)
		}
		return 0
	}
	s.lastSelect = visit{}
	s.held.forgetCaller()
	record.points++
	p := s.places.current(verb, s.scopes.IsLeftover())
	if p == nil {
		return 0
	}
	v := record.visit(p, s.journal.Elapsed())
	if verb == wire.SyncSelect {
		s.lastSelect = v
	}
	if verb == wire.SyncStart && p.OnTest {
		s.helped[v.goroutine] = !p.IsOwn
	}
	delay := record.delayAt(v)
	if delay == 0 {
		s.touch(record, v, object)
		return 0
	}
	s.held.add(test.Test, v, delay, object)
	s.heldUntil = max(s.heldUntil, v.at+delay)
	return delay
}

// observeListeners blocks while the calling goroutine belongs to a listener that is late.
func (s *StallObserver) observeListeners(verb wire.SyncVerb) {
	mayStart := verb == wire.SyncLock && s.settings.SurveysStalls
	mayBeLate := verb != selectCase && s.listeners.mayHold()
	if !mayStart && !mayBeLate {
		return
	}
	if p := s.places.current(verb, s.scopes.IsLeftover()); p != nil {
		s.listeners.observe(p)
	}
}

// NewQueue takes the name of a work queue that the calling goroutine creates.
func (s *StallObserver) NewQueue(name string) {
	if s != nil {
		s.listeners.nameController(name)
	}
}

// HoldsGoroutine reports whether a stall is in progress.
func (s *StallObserver) HoldsGoroutine() bool {
	return s != nil && s.journal.Elapsed() < s.heldUntil
}

// touch records that an operation uses a lock or channel, which may be nil.
func (s *StallObserver) touch(record *syncRecord, v visit, object unsafe.Pointer) {
	if object == nil {
		return
	}
	record.conflicts.touch(v, object)
	s.held.observeUse(objectUse{v, object})
}

// setTimer implements onTimer.
func (s *StallObserver) setTimer(length time.Duration, repeats bool, firedAt *int64) time.Duration {
	test := s.scopes.Current()
	record := s.recordOf(test)
	if record == nil || !record.needs(setsTimer) || length < patched.TimerResolution/2 {
		return 0
	}
	p := s.places.current(setsTimer, s.scopes.IsLeftover())
	if p == nil {
		return 0
	}
	parent, _ := patched.Creator()
	byTest := p.OnTest
	if !byTest {
		byTest = s.helped[parent] && len(p.Stack) == 0
	}
	record.timers.add(p, wire.TimerUse{Length: length.Round(patched.TimerResolution), Repeats: repeats, ByTest: byTest}, firedAt)
	return record.extensions[p.key]
}
