package machine

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
)

const ms = time.Millisecond

// A pacedClock plays the run loop and a suite's timers.
type pacedClock struct {
	pace             pace
	virtual, elapsed time.Duration
	timers           []*playedTimer
}

type playedTimer struct {
	id         int64
	kind       bubble.TimerKind
	at, length time.Duration
	isOwn      bool
	// firedAt holds real times.
	firedAt []time.Duration
	// then may be nil.
	then func()
}

func newPacedClock() *pacedClock {
	c := new(pacedClock)
	c.pace = pace{timers: map[uintptr]realTimer{}, isOwn: c.isOwn}
	return c
}

func (c *pacedClock) isOwn(pending bubble.PendingTimer) bool {
	return slices.ContainsFunc(c.timers, func(t *playedTimer) bool { return &t.id == pending.ID && t.isOwn })
}

func (c *pacedClock) set(kind bubble.TimerKind, length time.Duration) *playedTimer {
	t := &playedTimer{kind: kind, at: c.virtual + length, length: length}
	c.timers = append(c.timers, t)
	return t
}

func (c *pacedClock) stop(t *playedTimer) {
	c.timers = slices.DeleteFunc(c.timers, func(other *playedTimer) bool { return other == t })
}

func (c *pacedClock) poll(interval time.Duration) {
	c.set(bubble.WakingTimer, interval).then = func() { c.poll(interval) }
}

// runProgram lets a program take some real time. onTick may be nil.
func (c *pacedClock) runProgram(duration time.Duration, onTick func()) {
	for age := ms; age < duration; age += ms {
		c.elapsed += ms
		if onTick != nil {
			onTick()
		}
		var pending []bubble.PendingTimer
		for _, t := range c.timers {
			pending = append(pending, bubble.PendingTimer{ID: &t.id, Kind: t.kind, At: t.at, Left: t.at - c.virtual})
		}
		c.virtual += c.pace.step(programState{elapsed: c.elapsed, isSlow: age >= patience}, pending)
		for _, t := range slices.Clone(c.timers) {
			if t.at <= c.virtual {
				c.fire(t)
			}
		}
	}
}

func (c *pacedClock) fire(t *playedTimer) {
	t.firedAt = append(t.firedAt, c.elapsed)
	t.at += t.length
	if t.kind != bubble.TickingTimer {
		c.stop(t)
	}
	if t.then != nil {
		t.then()
	}
}

func expectFiring(t *testing.T, timer *playedTimer, from, to time.Duration) {
	t.Helper()
	if len(timer.firedAt) != 1 || timer.firedAt[0] < from || timer.firedAt[0] > to {
		t.Errorf("expected the timer to fire between %v and %v of real time, found %v", from, to, timer.firedAt)
	}
}

func expectStillClock(t *testing.T, c *pacedClock) {
	t.Helper()
	if c.virtual != 0 {
		t.Errorf("expected the clock to stand still, found %v", c.virtual)
	}
}

func TestTheClockStandsStillUnlessATimerIsDue(t *testing.T) {
	c := newPacedClock()
	c.set(bubble.CallingTimer, time.Minute)
	c.runProgram(8*time.Second, nil)
	expectStillClock(t, c)
}

func TestQuickProgramsMoveNoPollAndNoTicker(t *testing.T) {
	c := newPacedClock()
	c.poll(10 * ms)
	c.set(bubble.TickingTimer, 5*ms)
	c.set(bubble.EngineTimer, ms)
	for range 4 {
		c.runProgram(patience-ms, nil)
	}
	expectStillClock(t, c)
}

func TestADeadlineFiresOnTimeAndAWaitAfterThePatience(t *testing.T) {
	for kind, expected := range map[bubble.TimerKind]time.Duration{bubble.CallingTimer: 20 * ms, bubble.WakingTimer: patience} {
		c := newPacedClock()
		timer := c.set(kind, 20*ms)
		c.runProgram(time.Second, nil)
		expectFiring(t, timer, expected, expected+ms)
		if c.virtual != 20*ms {
			t.Errorf("expected the clock to stop at the timer, found %v", c.virtual)
		}
	}
}

func TestAnOwnTimerFiresDuringAQuickProgram(t *testing.T) {
	for _, kind := range []bubble.TimerKind{bubble.WakingTimer, bubble.TickingTimer} {
		c := newPacedClock()
		c.set(bubble.TickingTimer, 7*ms)
		own := c.set(kind, 40*ms)
		own.isOwn = true
		c.runProgram(30*ms, nil)
		expectStillClock(t, c)
		c.runProgram(30*ms, nil)
		expectFiring(t, own, 40*ms, 50*ms) // the clock stops at each tick of the library on its way
	}
}

func TestOwnTimersAreTheLatestNotedOnes(t *testing.T) {
	timer := bubble.PendingTimer{ID: new(int64), Kind: bubble.WakingTimer}
	if isOwnTimer(timer) || isOwnTimer(bubble.PendingTimer{Kind: bubble.EngineTimer}) {
		t.Error("expected no own timer before one is noted")
	}
	NoteOwnTimer(timer.ID)
	for range len(ownTimers.ids) - 1 {
		NoteOwnTimer(new(int64))
	}
	if !isOwnTimer(timer) {
		t.Error("expected the noted timer to be an own one")
	}
}

func TestASearchCountsTheOwnTimersThatAQuickProgramOutruns(t *testing.T) {
	BePatientWithPrograms()
	defer func() { patience = patienceOfPlainRun }()
	c := newPacedClock()
	c.set(bubble.WakingTimer, 7*ms)
	c.set(bubble.WakingTimer, 40*ms).isOwn = true
	before := HeldOwnTimers()
	c.runProgram(30*ms, nil)
	if HeldOwnTimers() != before {
		t.Error("expected the timer of a library not to count")
	}
	c.runProgram(30*ms, nil)
	expectStillClock(t, c)
	if HeldOwnTimers() == before {
		t.Error("expected the own timer to count")
	}
}

func TestALimitCoversASeriesOfPrograms(t *testing.T) {
	for _, kind := range []bubble.TimerKind{bubble.CallingTimer, bubble.WakingTimer} {
		c := newPacedClock()
		limit := c.set(kind, time.Second)
		for range 30 {
			own := c.set(bubble.CallingTimer, 30*time.Second)
			c.runProgram(50*ms, nil)
			c.stop(own)
		}
		expectFiring(t, limit, time.Second, time.Second+2*ms)
	}
}

func TestPollsDelayALimitByAtMostThePatience(t *testing.T) {
	c := newPacedClock()
	limit := c.set(bubble.WakingTimer, time.Second)
	c.poll(10 * ms)
	c.runProgram(2*time.Second, nil)
	expectFiring(t, limit, time.Second, time.Second+patience)
}

func TestATickerCatchesUp(t *testing.T) {
	c := newPacedClock()
	ticker := c.set(bubble.TickingTimer, 20*ms)
	c.runProgram(510*ms, nil)
	if len(ticker.firedAt) != 25 {
		t.Errorf("expected 25 ticks, found %v", ticker.firedAt)
	}
}

// The program prints a line every 150 ms, and the suite allows 200 ms for each.
func TestARenewedLimitNeverFiresEarly(t *testing.T) {
	c := newPacedClock()
	whole := c.set(bubble.CallingTimer, time.Second)
	idle := c.set(bubble.WakingTimer, 200*ms)
	c.runProgram(2*time.Second, func() {
		if c.elapsed%(150*ms) == 0 {
			idle.at = c.virtual + idle.length
			c.pace.forget(&idle.id)
		}
	})
	if idle.firedAt != nil {
		t.Errorf("expected the renewed timer not to fire, found %v", idle.firedAt)
	}
	expectFiring(t, whole, time.Second, time.Second+150*ms)
}

func TestPendingSignals(t *testing.T) {
	for status, expected := range map[string]bool{
		"": false,
		"Name:\ta\nShdPnd:\t0000000000000000\nSigBlk:\t0000000000000000\n": false,
		"Name:\ta\nShdPnd:\t0000000000004000\nSigBlk:\t0000000000000200\n": true,
		"Name:\ta\nShdPnd:\t0000000000000200\nSigBlk:\t0000000000000200\n": false,
	} {
		if found := hasPendingSignal(status); found != expected {
			t.Errorf("%q: expected %t, found %t", status, expected, found)
		}
	}
}
