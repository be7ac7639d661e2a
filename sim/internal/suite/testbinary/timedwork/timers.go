package timedwork

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
)

// maxTimers bounds the timers that the meter follows, because a loop may set one in each pass. The oldest is dropped first.
const maxTimers = 32

// A timeLimit is a timer with which the user's code may limit how long some work takes.
type timeLimit struct {
	// test is the index of the test that has set the timer. A timer from outside the tests, such as that of -timeout, belongs to
	// the test that overruns it.
	test   int
	set    instant
	length time.Duration
	// firedAt is where the runtime notes that the timer has fired, and firedBefore is its value from an earlier use of the timer.
	firedAt     *int64
	firedBefore int64
	isOfContext bool
	// callsFunction reports a timer of time.AfterFunc that may limit the work of a test.
	callsFunction bool
	// isOverrun reports that the process has computed for longer than the timer's length before the timer was due.
	isOverrun bool
	// isLate is the result of isLateAfter for that work. isMissed reports that the timer had still not fired at its end.
	isLate, isMissed bool
}

// isLateAfter reports whether some work, in which the meter could not fire the timer, has ended long after the timer was due.
// That matters only for a function, which may set an atomic variable that the test has read meanwhile. The meter gets to fire
// any other timer in time, because a test cannot see a channel or a context without calling a hook.
func (l *timeLimit) isLateAfter(worked time.Duration) bool {
	tolerance := min(max(l.length, heavyIfMeasured), heavyOtherwise)
	return l.callsFunction && worked-l.length >= tolerance
}

func (l *timeLimit) hasFired() bool { return *l.firedAt != l.firedBefore }

func (l *timeLimit) isDueAt(clock int64) bool { return time.Duration(clock-l.set.clock) >= l.length }

// pendingTimers holds the time limits that are not due yet, and the overrun ones until their tests end. The runtime does not
// report that a timer is stopped, so a limit counts for its whole length. That can only cause a needless control run.
type pendingTimers struct {
	storage [maxTimers]timeLimit
	limits  []timeLimit
	// checked is the instant of the last call of overrun.
	checked instant
}

// MarkOwnTimers lets the timers of the user's code fire while a quick program runs. It must follow the hooks of a search.
func MarkOwnTimers() {
	callers := new(callerCache)
	next := onTimer
	onTimer = func(length time.Duration, repeats bool, firedAt *int64) time.Duration {
		if callers.current().awaitsTimer(repeats) {
			machine.NoteOwnTimer(firedAt)
		}
		if next == nil {
			return 0
		}
		return next(length, repeats, firedAt)
	}
}

func (m *WorkMeter) setTimer(c clockCaller, length time.Duration, firedAt *int64) {
	if !c.limitsTime || length <= 0 {
		return
	}
	// Beside a cluster, the simulator's own work would make the timers of controllers seem missed.
	mayLimitTest := c.isInTestFile || !testscope.LinksEnvtest
	m.timers.add(timeLimit{
		test:          m.currentTest(),
		set:           m.now(),
		length:        length,
		firedAt:       firedAt,
		firedBefore:   *firedAt,
		isOfContext:   c.isOfContext,
		callsFunction: c.isAfterFunc && mayLimitTest,
	})
}

func (p *pendingTimers) add(l timeLimit) {
	if p.limits == nil {
		p.limits = p.storage[:0]
	}
	if len(p.limits) == maxTimers {
		isDispensable := func(l timeLimit) bool { return !l.isOverrun && l.test != 0 }
		dropped := max(slices.IndexFunc(p.limits, isDispensable), 0)
		p.limits = slices.Delete(p.limits, dropped, dropped+1)
	}
	p.limits = append(p.limits, l)
}

func (m *WorkMeter) checkTimers() { m.checkTimersDuring(m.currentTest()) }

// checkTimersDuring notices the timers that would have fired under go test. A control run then lets them fire.
func (m *WorkMeter) checkTimersDuring(test int) {
	if len(m.timers.limits) == 0 {
		return
	}
	cpu := m.cpu.read(timerPrecision)
	if cpu == m.timers.checked.cpu {
		return
	}
	hidden := m.timers.overrun(instant{clock: patched.SuiteNow(), cpu: cpu}, test)
	if m.charges && hidden > 0 {
		time.Sleep(hidden)
	}
}

// overrun marks the limits that the work since the last call has exceeded, and returns how far the clock is behind that work.
// A test may sleep right after its work, so the work counts as done at the virtual time of the last call.
func (p *pendingTimers) overrun(now instant, test int) (hidden time.Duration) {
	for i := range p.limits {
		l := &p.limits[i]
		worked := now.cpu - l.set.cpu
		wasPending := !l.isOverrun && !l.isDueAt(p.checked.clock)
		if wasPending && worked > max(l.length, heavyIfMeasured) {
			l.isOverrun = true
			l.isLate = l.isLateAfter(worked)
			l.isMissed = l.isLate && !l.hasFired()
			l.test = cmp.Or(l.test, test)
			hidden = max(hidden, now.hiddenSince(l.set))
		}
	}
	p.limits = slices.DeleteFunc(p.limits, func(l timeLimit) bool { return !l.isOverrun && l.isDueAt(now.clock) })
	p.checked = now
	return hidden
}

// hasMissed reports whether the function of a timer has come too late for a test, even in a control run.
func (p *pendingTimers) hasMissed(test int) bool {
	return slices.ContainsFunc(p.limits, func(l timeLimit) bool { return l.test == test && l.isMissed })
}

// endTest forgets the limits of a test, and reports whether the test has met one only because computing is free. A timer that
// has fired anyway was the interval of a poll, unless it belongs to a context or calls a function late.
func (p *pendingTimers) endTest(test int) (hasBeatenTimer bool) {
	for _, l := range p.limits {
		isLimit := l.isOfContext || l.isLate || !l.hasFired()
		if l.test == test && l.isOverrun && isLimit {
			hasBeatenTimer = true
		}
	}
	p.limits = slices.DeleteFunc(p.limits, func(l timeLimit) bool { return l.test == test })
	return hasBeatenTimer
}
