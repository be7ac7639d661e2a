package stalls

import (
	"runtime"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestATestStartsItsLeadBeforeTheNextBoundary(t *testing.T) {
	noon := time.Date(2026, 5, 1, 12, 0, 0, 500*int(time.Millisecond), time.UTC)
	for _, c := range []struct {
		event wire.ClockEvent
		lead  time.Duration
		want  string
	}{
		{wire.SecondEnds, 2 * time.Millisecond, "12:00:00.998"},
		{wire.SecondEnds, 500 * time.Millisecond, "12:00:00.500"},
		{wire.SecondEnds, 2600 * time.Millisecond, "12:00:01.400"},
		{wire.MinuteEnds, 2 * time.Millisecond, "12:00:59.998"},
		{wire.DayEnds, 3 * time.Second, "23:59:57.000"},
	} {
		ahead := untilLead(noon.UnixNano(), wire.ClockFault{ClockPoint: wire.ClockPoint{Event: c.event}, Length: c.lead})
		hooktest.ExpectEqual(t, string(c.event), noon.Add(ahead).Format("15:04:05.000"), c.want)
	}
}

func TestOnlyReadingsThatTheUserSeesHaveAPlace(t *testing.T) {
	hooktest.NewFakeRuntime()
	for name, c := range map[string]struct {
		functions []string
		want      bool
	}{
		"a direct call":    {[]string{"time.Now"}, true},
		"a duration":       {[]string{"time.Now", "time.Since"}, true},
		"a wrapper":        {[]string{"time.Now", "example.com/library.Now"}, true},
		"a subtest":        {[]string{"time.Now", "testing.(*T).Run"}, false},
		"a deadline":       {[]string{"time.Now", "context.WithTimeout"}, false},
		"the local zone":   {[]string{"time.LoadLocationFromTZData", "time.Time.Format"}, false},
		"a logger":         {[]string{"time.Now", "example.com/library.now", "example.com/library.write", "example.com/library.Info"}, false},
		"a wait of Gomega": {[]string{"time.Now", "github.com/onsi/gomega/internal.match"}, false},
	} {
		stack := []runtime.Frame{{Function: "runtime.reportReading"}}
		for _, function := range c.functions {
			stack = append(stack, runtime.Frame{Function: function})
		}
		stack = append(stack, runtime.Frame{Function: "example.com/own.TestA", File: "a_test.go"})
		_, isPlace := siteIn(stack, wire.ReadsClock)
		hooktest.ExpectEqual(t, name, isPlace, c.want)
	}
}

func TestClockPointsSurviveTheirText(t *testing.T) {
	for _, event := range wire.ClockEvents {
		want := wire.ClockPoint{Event: event, Reading: wire.SyncPoint{Name: "reading in Ledger.Record from the test", N: 2}}
		got, isValid := wire.ParseClockPoint(want.String())
		hooktest.ExpectEqual(t, "is valid", isValid, true)
		hooktest.ExpectEqual(t, "point", got, want)
	}
	_, isValid := wire.ParseClockPoint("clock: week ends after the start #1")
	hooktest.ExpectEqual(t, "an unknown event is valid", isValid, false)
}
