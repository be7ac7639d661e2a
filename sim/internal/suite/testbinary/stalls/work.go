package stalls

import (
	"time"
	"unsafe"
)

// realTime is the machine's monotonic clock, which also runs while the suite's clock stands still.
//
//go:linkname realTime runtime.nanotime
func realTime() int64

// A realTimeMeter adds up the real time that passes outside the hooks of this package, which take far longer than the operations
// that they observe.
type realTimeMeter struct {
	// total is the time until the present hook began. resumed is the realTime at which the last hook ended.
	total   time.Duration
	resumed int64
}

func (m *realTimeMeter) pause() { m.total += time.Duration(realTime() - m.resumed) }

func (m *realTimeMeter) resume() { m.resumed = realTime() }

// measureWork wraps the hooks of the runtime for the rest of the run.
func (s *StallObserver) measureWork() {
	s.work.resume()
	onSync = func(operation syncOperation, object unsafe.Pointer) time.Duration {
		s.work.pause()
		defer s.work.resume()
		return s.synchronize(operation, object)
	}
	onTimer = func(length time.Duration, repeats bool, firedAt *int64) time.Duration {
		s.work.pause()
		defer s.work.resume()
		return s.setTimer(length, repeats, firedAt)
	}
	onClock = func(reading int64) int64 {
		s.work.pause()
		defer s.work.resume()
		return s.readClock(reading)
	}
}
