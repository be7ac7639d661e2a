package patched

import (
	"time"
	_ "unsafe" // for go:linkname
)

// SetClockAhead returns the new time. No timer fires because of it.
//
//go:linkname SetClockAhead runtime.vmreplaySetClockAhead
var SetClockAhead func(by time.Duration) (now int64)

// TimerTime returns the time of the timers in nanoseconds. Unlike time.Now, it does not advance the clock.
//
//go:linkname TimerTime runtime.vmreplayTimerTime
var TimerTime func() int64

// SuiteNow returns the time of the suite's clock in nanoseconds since 1970. Unlike time.Now, it does not advance that clock.
func SuiteNow() int64 { return SetClockAhead(0) }

// TimerResolution is about that of an idle Go program. Without it, a test that polls every nanosecond really would.
const TimerResolution = time.Millisecond
