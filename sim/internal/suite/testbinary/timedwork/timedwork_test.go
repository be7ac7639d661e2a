package timedwork

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
)

const ms = time.Millisecond

// at returns an instant with some virtual time and some CPU time since the start.
func at(virtual, cpu time.Duration) instant {
	return instant{clock: int64(time.Hour + virtual), timerTime: int64(virtual), cpu: cpu}
}

// afterProgram returns an instant without any computing, before which a quick program has run.
func afterProgram(virtual time.Duration) instant {
	now := at(virtual, 0)
	now.programs = 30 * ms
	return now
}

func TestWhichReadingsTimeHeavyWork(t *testing.T) {
	var (
		since       = clockCaller{isInTestFile: true, isDirect: true, measures: true}
		now         = clockCaller{isInTestFile: true, isDirect: true}
		timestamp   = clockCaller{isInTestFile: true}
		sinceInCode = clockCaller{isDirect: true, measures: true}
	)
	for name, c := range map[string]struct {
		caller   clockCaller
		readings []instant
		want     bool
	}{
		"a measurement":                 {since, []instant{at(0, 0), at(0, 3*ms)}, true},
		"a measurement of a wait":       {since, []instant{at(0, 0), at(time.Second, 300*ms)}, false},
		"a loop with light passes":      {since, []instant{at(0, 0), at(0, ms), at(0, 2*ms), at(0, 3*ms)}, true},
		"the first reading":             {since, []instant{at(0, time.Second)}, false},
		"a measurement of a program":    {since, []instant{at(0, 0), afterProgram(0)}, true},
		"a program during a wait":       {since, []instant{at(0, 0), afterProgram(time.Second)}, false},
		"two readings around a program": {now, []instant{at(0, 0), afterProgram(0)}, false},
		"two unique names":              {now, []instant{at(0, 0), at(0, 3*ms)}, false},
		"two readings around much work": {now, []instant{at(0, 0), at(0, 30*ms)}, true},
		"two timestamps":                {timestamp, []instant{at(0, 0), at(0, 30*ms)}, false},
		"a stopwatch in the code":       {sinceInCode, []instant{at(0, 0), at(0, 30*ms)}, true},
		"the metric of a reconcile":     {sinceInCode, []instant{at(0, 0), at(2*ms, 30*ms)}, false},
	} {
		var w testWork
		for _, reading := range c.readings {
			w.add(reading, c.caller, w.hiddenAt(reading, c.caller))
		}
		hooktest.ExpectEqual(t, name, w.isHeavy, c.want)
	}
}

func TestWhichTimersATestHasBeaten(t *testing.T) {
	for name, c := range map[string]struct {
		checks             []instant
		fires, isOfContext bool
		want               bool
	}{
		"light work":                    {checks: []instant{at(0, 5*ms)}},
		"heavy work":                    {checks: []instant{at(0, 30*ms)}, want: true},
		"heavy work and then a sleep":   {checks: []instant{at(time.Second, 30*ms)}, want: true},
		"heavy work after the limit":    {checks: []instant{at(time.Second, ms), at(time.Second, 30*ms)}},
		"the interval of a poll":        {checks: []instant{at(0, 30*ms)}, fires: true},
		"a context that expires anyway": {checks: []instant{at(0, 30*ms)}, fires: true, isOfContext: true, want: true},
	} {
		var firedAt int64
		p := &pendingTimers{checked: at(0, 0)}
		p.add(timeLimit{test: 1, set: at(0, 0), length: 10 * ms, firedAt: &firedAt, isOfContext: c.isOfContext})
		for _, now := range c.checks {
			p.overrun(now, 1)
		}
		if c.fires {
			firedAt = 1
		}
		hooktest.ExpectEqual(t, name+", for another test", p.endTest(2), false)
		hooktest.ExpectEqual(t, name, p.endTest(1), c.want)
	}
}

func TestWhichTimersAControlRunMisses(t *testing.T) {
	for name, c := range map[string]struct {
		worked              time.Duration
		callsFunction, want bool
	}{
		"a function that comes far too late":   {worked: 50 * ms, callsFunction: true, want: true},
		"a function that comes almost in time": {worked: 11 * ms, callsFunction: true},
		"a channel":                            {worked: 50 * ms},
	} {
		p := &pendingTimers{checked: at(0, 0)}
		p.add(timeLimit{test: 1, set: at(0, 0), length: 10 * ms, firedAt: new(int64), callsFunction: c.callsFunction})
		p.overrun(at(0, c.worked), 1)
		hooktest.ExpectEqual(t, name+", for another test", p.hasMissed(2), false)
		hooktest.ExpectEqual(t, name, p.hasMissed(1), c.want)
	}
}

func TestALoopOfTimersDisplacesNoOverrunOne(t *testing.T) {
	p := &pendingTimers{checked: at(0, 0)}
	p.add(timeLimit{set: at(0, 0), length: 10 * ms, firedAt: new(int64)})
	hooktest.ExpectEqual(t, "the hidden work", p.overrun(at(ms, 30*ms), 1), 29*ms)
	for range 2 * maxTimers {
		p.add(timeLimit{test: 1, set: at(ms, 30*ms), length: time.Hour, firedAt: new(int64)})
	}
	hooktest.ExpectEqual(t, "the timers", len(p.limits), maxTimers)
	hooktest.ExpectEqual(t, "a timer is beaten", p.endTest(1), true)
}

func TestWhichTimersTheUserAwaits(t *testing.T) {
	for name, c := range map[string]struct {
		caller        clockCaller
		repeats, want bool
	}{
		"an own timer":                  {caller: clockCaller{isOfUser: true, isDirect: true, limitsTime: true}, want: true},
		"an own ticker":                 {caller: clockCaller{isOfUser: true, isDirect: true, limitsTime: true}, repeats: true, want: true},
		"the timeout of Eventually":     {caller: clockCaller{limitsTime: true}, want: true},
		"the ticker of Eventually":      {caller: clockCaller{limitsTime: true}, repeats: true},
		"a library that the user calls": {caller: clockCaller{isOfUser: true}},
		"a library's own goroutine":     {},
	} {
		hooktest.ExpectEqual(t, name, c.caller.awaitsTimer(c.repeats), c.want)
	}
}

func TestCallersOfTheClock(t *testing.T) {
	hooktest.NewFakeRuntime()
	hooktest.WithOwnModule(t)
	const hook = "vmreplay/testbinary/timedwork.hook timedwork.go"
	for name, c := range map[string]struct {
		frames []string
		want   clockCaller
	}{
		"a measurement": {
			[]string{hook, "time.Now", "time.Since", hooktest.TestFileFrame},
			clockCaller{isOfUser: true, isDirect: true, isInTestFile: true, seesReading: true, measures: true, limitsTime: true},
		},
		"a timestamp": {
			[]string{hook, "time.Now", hooktest.LibraryFrame, hooktest.ReconcileFrame, hooktest.TestFileFrame},
			clockCaller{isOfUser: true, seesReading: true},
		},
		"a context": {
			[]string{hook, "time.AfterFunc", "context.WithTimeout", hooktest.LibraryFrame, hooktest.ReconcileFrame},
			clockCaller{isOfUser: true, isOfContext: true, limitsTime: true},
		},
		"the hour": {
			[]string{hook, "time.readCalendar", "time.Time.Hour", hooktest.ReconcileFrame},
			clockCaller{isOfUser: true, isDirect: true, seesCalendar: true, limitsTime: true},
		},
		"a later date": {
			[]string{hook, "time.readCalendar", "time.Time.Date", "time.Time.AddDate", hooktest.ReconcileFrame},
			clockCaller{isOfUser: true, isDirect: true, limitsTime: true},
		},
		"a logger":             {[]string{hook, "time.Now", hooktest.LibraryFrame, hooktest.LibraryFrame, hooktest.LibraryFrame, hooktest.ReconcileFrame}, clockCaller{}},
		"the standard library": {[]string{hook, "time.Now", "log.Print", hooktest.TestFileFrame}, clockCaller{}},
		"the limit of Gomega":  {[]string{hook, "time.After", "github.com/onsi/gomega/internal.(*AsyncAssertion).afterTimeout"}, clockCaller{limitsTime: true}},
	} {
		if got := describeCaller(slices.Values(hooktest.StackOf(c.frames...))); got != c.want {
			t.Errorf("%s: expected %+v, found %+v", name, c.want, got)
		}
	}
}
