// Package timedwork deals with tests that time their own computing, which takes no virtual time.
//
// A test can time its work in two ways: it reads the clock before and after the work, or it sets a timer that the work must
// beat. A plain run only reports the tests that have timed heavy work, and stays repeatable. In the control run of such a test,
// the clock catches up with the CPU time that the timed work has used.
//
// Work that nothing times stays free in the control run too. Otherwise the garbage collector would stall goroutines at random,
// and a test with a race would fail in one run and pass in the other.
//
// The package also reports the tests whose results may depend on the time of day: those that follow a look at the hour or the
// day, and the early ones of a suite without a cluster, which are cheap to repeat.
package timedwork

import (
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onClock runtime.vmreplayOnClock
var onClock func(reading int64) int64

//go:linkname onTimer runtime.vmreplayOnTimer
var onTimer func(length time.Duration, repeats bool, firedAt *int64) (extension time.Duration)

//go:linkname onSync runtime.vmreplayOnSync
var onSync func(operation int, object unsafe.Pointer) (stall time.Duration)

// onContextCheck is called when the program asks whether a context has ended, which involves no lock or channel.
//
//go:linkname onContextCheck context.vmreplayOnErr
var onContextCheck func()

// onCalendar is called when the program asks a time.Time for its hour or its day.
//
//go:linkname onCalendar time.vmreplayOnCalendar
var onCalendar func()

// A WorkMeter compares the CPU time of timed work with the virtual time that has passed meanwhile.
//
// What a plain run measures depends on the machine, so the measurement must not affect the run. The meter therefore reports
// through the journal, and allocates no memory while a test may be counting allocations.
type WorkMeter struct {
	scopes *testscope.TestScopes
	// charges reports that this is a control run, whose clock catches up with the work.
	charges bool
	report  func(wire.JournalEntry)
	// hasReadClock reports that the user's code has seen a reading of the clock. It may have stored the reading for any later test.
	hasReadClock bool
	// hasReadCalendar reports that the user's code has asked for the hour or the day of some time, as it does for a maintenance window.
	hasReadCalendar bool
	cpu             cpuClock
	callers         callerCache
	// tests holds a record for each test, by its index. The first one is for what runs outside the tests.
	tests  []testWork
	timers pendingTimers
}

// An instant is a moment of the run, on the suite's two clocks and on that of the CPU.
type instant struct {
	clock, timerTime int64
	cpu              time.Duration
	// programs is the real time during which any started program has run. It stays 0 in a suite with a cluster, where a second
	// run would cost too much to check each measurement of a quick program.
	programs time.Duration
}

// hiddenSince returns how much more CPU time than virtual time has passed since an earlier instant.
func (now instant) hiddenSince(earlier instant) time.Duration {
	worked := now.cpu - earlier.cpu
	passed := time.Duration(now.clock - earlier.clock)
	return max(worked-passed, 0)
}

// Install must follow the hooks of a search, which it goes on to call. It returns nil if the run ignores computing.
func Install(scopes *testscope.TestScopes, entries *journal.JournalFile, mode wire.ComputingMode) *WorkMeter {
	if mode == wire.IgnoresComputing {
		return nil
	}
	m := newMeter(scopes, mode, entries.Write)
	m.hookReadings()
	m.hookTimers()
	m.hookCalendar()
	if m.charges {
		m.hookWaits()
		machine.CountQuickPrograms()
	}
	return m
}

func newMeter(scopes *testscope.TestScopes, mode wire.ComputingMode, report func(wire.JournalEntry)) *WorkMeter {
	return &WorkMeter{scopes: scopes, charges: mode == wire.ChargesComputing, report: report, tests: make([]testWork, 1)}
}

func (m *WorkMeter) hookReadings() {
	next := onClock
	onClock = func(reading int64) int64 {
		m.checkTimers()
		m.read(m.callers.current())
		if m.charges {
			reading = patched.SuiteNow()
		}
		if next == nil {
			return reading
		}
		return next(reading)
	}
}

func (m *WorkMeter) hookTimers() {
	next := onTimer
	onTimer = func(length time.Duration, repeats bool, firedAt *int64) (extension time.Duration) {
		if next != nil {
			extension = next(length, repeats, firedAt)
		}
		if !repeats {
			m.setTimer(m.callers.current(), length, firedAt)
		}
		return extension
	}
}

func (m *WorkMeter) hookCalendar() {
	onCalendar = func() {
		isOfSuite := patched.Goroutine() != 0 && !patched.InSimulator()
		if !isOfSuite {
			return
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if !m.hasReadCalendar {
			c := m.callers.current()
			m.hasReadCalendar = c.isOfUser && c.seesCalendar
		}
	}
}

// hookWaits lets a timer fire before the goroutine that has outrun it can announce its result, or check its context.
func (m *WorkMeter) hookWaits() {
	next := onSync
	onSync = func(operation int, object unsafe.Pointer) time.Duration {
		m.checkTimers()
		if next == nil {
			return 0
		}
		return next(operation, object)
	}
	onContextCheck = func() {
		if patched.Goroutine() != 0 && !patched.InSimulator() {
			patched.AsSimulator(m.checkTimers)
		}
	}
}

// Observe takes a test, which may be nil, whenever its state has changed. It does nothing on a nil meter.
func (m *WorkMeter) Observe(test *testscope.StartedTest) {
	if m == nil || test == nil {
		return
	}
	for len(m.tests) <= test.Index {
		m.tests = append(m.tests, testWork{heldTimers: machine.HeldOwnTimers()})
	}
	if !test.HasEnded {
		return
	}
	m.checkTimersDuring(test.Index)
	if m.charges && m.timers.hasMissed(test.Index) {
		m.report(wire.JournalEntry{Test: test.Test, HasMissedTimer: true})
	}
	hasBeatenTimer := m.timers.endTest(test.Index)
	hasHeldTimer := machine.HeldOwnTimers() > m.tests[test.Index].heldTimers
	if hasBeatenTimer || hasHeldTimer || m.tests[test.Index].isHeavy {
		m.report(wire.JournalEntry{Test: test.Test, HasTimedWork: true})
	}
	mayUseStoredReading := m.hasReadClock && m.isCheapToRepeat()
	if m.hasReadCalendar || mayUseStoredReading {
		m.report(wire.JournalEntry{Test: test.Test, MayUseDate: true})
	}
}

// cheapRun is the most that a control run for the time of day may cost. Nearly every suite reads the clock, so such a run follows
// most passes.
const cheapRun = time.Second

// isCheapToRepeat reports whether a second run would soon get as far as this one has.
func (m *WorkMeter) isCheapToRepeat() bool {
	if testscope.LinksEnvtest {
		return false
	}
	return watchdog.CPUTime()+machine.TimeWithPrograms() < cheapRun
}

// currentTest returns the index of the test that has started the caller. A goroutine from the set-up works for the test that
// has run last. TestScopes.Current would change which test that is, and so change the run of a search.
func (m *WorkMeter) currentTest() int {
	if owner := m.scopes.All[*testscope.TestOfGoroutine()]; owner != nil && !owner.HasEnded {
		return owner.Index
	}
	if running := m.scopes.Running; len(running) > 0 {
		return running[len(running)-1].Index
	}
	return 0
}

func (m *WorkMeter) now() instant {
	now := instant{clock: patched.SuiteNow(), timerTime: patched.TimerTime(), cpu: m.cpu.read(readingPrecision)}
	if !testscope.LinksEnvtest {
		now.programs = machine.TimeWithPrograms()
	}
	return now
}

// charge lets the time of some work pass. Timers fire only at whole milliseconds, so less than that only sets the clock ahead.
func charge(work time.Duration) {
	if work < patched.TimerResolution {
		patched.SetClockAhead(work)
		return
	}
	time.Sleep(work)
}
