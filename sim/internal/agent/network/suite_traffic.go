package network

import (
	"sync"
	"time"
)

const (
	// writeTime is about what one message takes on a real loopback interface, with the work of both ends.
	writeTime = 100 * time.Microsecond
	// freeTraffic is how much of such time a burst of writes gets for nothing.
	freeTraffic = 50 * time.Millisecond
	// A write takes twice as long after each writesPerDoubling of uninterrupted traffic, because an endless loop would
	// otherwise cost more CPU time than virtual time.
	writesPerDoubling = 5000
	maxDoublings      = 4
)

// traffic makes sustained use of a suite's connections take virtual time. A goroutine that calls a local server in a loop
// always has something to do, and would otherwise stop the clock.
type traffic struct {
	mu sync.Mutex
	// busyUntil is when the writes so far would have ended, and writes counts those since the network was last idle.
	busyUntil time.Time
	writes    int
}

// awaitWrite lets the time of a write pass.
func (t *traffic) awaitWrite() { time.Sleep(t.delayOfWrite(time.Now())) }

// delayOfWrite records a write, and returns how long it has to wait.
func (t *traffic) delayOfWrite(now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.busyUntil.Before(now) {
		t.busyUntil = now
		t.writes = 0
	}
	t.writes++
	t.busyUntil = t.busyUntil.Add(writeTime << min(t.writes/writesPerDoubling, maxDoublings))
	return max(t.busyUntil.Sub(now)-freeTraffic, 0)
}
