package timedwork

import "time"

// A control run costs up to as much as the plain run, so only heavy work gets one.
const (
	// heavyIfMeasured applies if a test file calls time.Since or time.Until, and so surely measures something.
	heavyIfMeasured = 2 * time.Millisecond
	// heavyOtherwise applies to two readings that may be unrelated, such as the timestamps of two objects, and to those of the
	// code under test, which mostly go into its metrics.
	heavyOtherwise = 20 * time.Millisecond
)

// read takes a reading of the clock.
func (m *WorkMeter) read(c clockCaller) {
	if !c.isOfUser || !c.seesReading {
		return
	}
	m.hasReadClock = true
	test := m.currentTest()
	now := m.now()
	hidden := m.tests[test].hiddenAt(now, c)
	if m.charges {
		charge(hidden)
		now = m.now()
	}
	m.tests[test].add(now, c, hidden)
}

// A testWork is what the readings of one test have timed.
type testWork struct {
	// lastReading is the last one of the user's code, and lastInTestFile the last one of a test file. Both begin as the zero value.
	lastReading, lastInTestFile instant
	// hidden is the CPU time that the readings of test files have missed. It adds up, because a loop may read the clock in each pass.
	hidden  time.Duration
	isHeavy bool
	// heldTimers is machine.HeldOwnTimers at the start of the test.
	heldTimers int
}

// hiddenAt returns the work that a new reading would miss.
func (w *testWork) hiddenAt(now instant, c clockCaller) time.Duration {
	if c.isInTestFile && w.lastInTestFile != (instant{}) {
		return now.hiddenSince(w.lastInTestFile)
	}
	// A controller's readings before and after a request measure that request. The CPU time between them is that of other goroutines.
	hasWaited := w.lastReading.timerTime != now.timerTime
	if w.lastReading == (instant{}) || hasWaited {
		return 0
	}
	return now.hiddenSince(w.lastReading)
}

// hasMissedProgram reports whether a program has run since the last reading of a test file, while the clock has stood still.
func (w *testWork) hasMissedProgram(now instant) bool {
	last := w.lastInTestFile
	return last != (instant{}) && now.timerTime == last.timerTime && now.programs > last.programs
}

// add records a reading that has missed some work.
func (w *testWork) add(now instant, c clockCaller, hidden time.Duration) {
	hasMissedProgram := w.hasMissedProgram(now)
	w.lastReading = now
	if c.isInTestFile {
		w.lastInTestFile = now
		w.hidden += hidden
		hidden = w.hidden
	}
	switch {
	case w.isHeavy:
	case c.measures && c.isInTestFile:
		w.isHeavy = hidden >= heavyIfMeasured || hasMissedProgram
	case c.measures || c.isDirect: // a library's reading, such as that of metav1.Now, is only a timestamp
		w.isHeavy = hidden >= heavyOtherwise
	}
}
