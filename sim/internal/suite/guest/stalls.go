package guest

import (
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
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

// stalls observes how the goroutines of tests synchronize, and holds those that wire.SearchSettings.Stalls names. Observing
// alone does not change a run. The methods of a nil *stalls do nothing.
type stalls struct {
	settings *wire.SearchSettings
	scopes   *scopes
	journal  *journal
	places   *places
	// lastSelect is the visit to which the next selectCase belongs, if it is of the same goroutine.
	lastSelect visit
	held       heldGoroutines
	// heldUntil is the end of the latest stall.
	heldUntil time.Duration
	// helped holds the goroutines of tests whose last go statement was in a library, as in wait.Poll.
	helped map[uint64]bool
	// points counts the operations of all goroutines.
	points int
}

// installStalls returns nil for a run that neither surveys nor stalls, which then pays nothing.
func installStalls(h *host, settings *wire.SearchSettings) *stalls {
	if !settings.SurveysStalls && len(settings.Stalls) == 0 && len(settings.Repeats) == 0 {
		return nil
	}
	s := &stalls{settings: settings, scopes: h.scopes, journal: h.journal, places: newPlaces(), helped: map[uint64]bool{}}
	s.held.journal = h.journal
	onSync = s.synchronize
	onTimer = s.setTimer
	onClock = s.readClock
	return s
}

// begin starts to observe a test, and returns wire.TestProgress.ClockAhead. The set-up of a suite gets no faults.
func (s *stalls) begin(test *scope) (clockAhead time.Duration) {
	if s == nil || test.Kind == wire.SuiteNode {
		return 0
	}
	plan, isPlanned := s.settings.StallsIn(test.Name, test.earlierStarts)
	if !isPlanned && !s.settings.SurveysStalls {
		return 0
	}
	test.sync = &syncRecord{
		staller:    newStaller(plan),
		timers:     timerRecord{byID: map[int]*timerUse{}},
		extensions: plan.Extensions,
		choices:    choices,
		counts:     map[string]*int{},
		byID:       map[int]*placeUse{},
	}
	if s.settings.SurveysStalls {
		test.sync.conflicts = newConflicts()
	} else if plan.Clock == nil {
		return 0
	}
	return s.beginClock(test, plan.Clock)
}

// end reports a test, which may be nil, at its end or at its first failure. The test gets no further stalls.
func (s *stalls) end(test *scope) {
	if test == nil || test.sync == nil {
		return
	}
	summary := test.sync.summary(s.journal.start)
	summary.IsParallel = test.isParallel
	s.journal.write(wire.JournalEntry{Test: test.Test, Summary: summary})
	test.sync = nil
}

// synchronize implements onSync.
func (s *stalls) synchronize(operation syncOperation, object unsafe.Pointer) time.Duration {
	s.points++
	test := s.scopes.current()
	if test == nil || test.sync == nil {
		return 0
	}
	verb := verbsOfOperations[operation]
	test.sync.conflicts.observe(verb, object)
	if !test.sync.needs(verb) {
		return 0
	}
	if verb == selectCase {
		s.held.observeCase(object)
		if s.lastSelect.goroutine == goroutine() {
			s.touch(test, s.lastSelect, object)
		}
		return 0
	}
	s.lastSelect = visit{}
	s.held.forgetCaller()
	test.sync.points++
	p := s.places.current(verb, s.scopes.isLeftover())
	if p == nil {
		return 0
	}
	v := test.sync.visit(p, s.journal.elapsed())
	if verb == wire.SyncSelect {
		s.lastSelect = v
	}
	if verb == wire.SyncStart && p.OnTest {
		s.helped[v.goroutine] = !p.IsOwn
	}
	delay := test.sync.delayAt(v)
	if delay == 0 {
		s.touch(test, v, object)
		return 0
	}
	s.held.add(test.Test, v, delay, object)
	s.heldUntil = max(s.heldUntil, v.at+delay)
	return delay
}

// holdsGoroutine reports whether a stall is in progress.
func (s *stalls) holdsGoroutine() bool {
	return s != nil && s.journal.elapsed() < s.heldUntil
}

// touch records that an operation uses a lock or channel, which may be nil.
func (s *stalls) touch(test *scope, v visit, object unsafe.Pointer) {
	if object == nil {
		return
	}
	test.sync.conflicts.touch(v, object)
	s.held.observeUse(objectUse{v, object})
}

// setTimer implements onTimer.
func (s *stalls) setTimer(length time.Duration, repeats bool, firedAt *int64) time.Duration {
	test := s.scopes.current()
	if test == nil || test.sync == nil || !test.sync.needs(setsTimer) || length < timerResolution/2 {
		return 0
	}
	p := s.places.current(setsTimer, s.scopes.isLeftover())
	if p == nil {
		return 0
	}
	parent, _ := creator()
	byTest := p.OnTest
	if !byTest {
		byTest = s.helped[parent] && len(p.Stack) == 0
	}
	test.sync.timers.add(p, wire.TimerUse{Length: length.Round(timerResolution), Repeats: repeats, ByTest: byTest}, firedAt)
	return test.sync.extensions[p.key]
}
