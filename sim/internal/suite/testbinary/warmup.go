package testbinary

import (
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

//go:linkname onEnvironmentStarted sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayStarted
var onEnvironmentStarted func()

// For its first five seconds, kube-apiserver delays each create of a CRD's objects by two. A test would therefore behave
// differently alone than in the middle of its suite, and no short delay could reorder two of its creates.
//
// So the runs of a finding let the CRDs age, as on a slow machine. A test that starts its own Environment still has one
// delayed create, during which many tests expect their manager to start. A later test has none.
const afterStart, beforeNextTest = 3 * time.Second, 2 * time.Second

// A warmUp makes the first test after the start of an Environment wait. The zero value makes none wait.
type warmUp struct {
	// started is the time of the last start, or 0 once a test has begun to wait for it.
	started atomic.Int64
	// These are values of timerTime: when the wait is due to end, and when the last one has begun and ended.
	due, began, ended atomic.Int64
}

func (w *warmUp) install() {
	onEnvironmentStarted = func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		time.Sleep(afterStart)
		w.started.Store(time.Now().UnixNano())
		w.due.Store(timerTime() + int64(beforeNextTest))
	}
}

// await must be called before a test begins.
func (w *warmUp) await() {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	at := w.started.Swap(0)
	if at != 0 {
		w.began.Store(timerTime())
		time.Sleep(time.Until(time.Unix(0, at).Add(beforeNextTest)))
		w.ended.Store(timerTime())
	}
}

// Left implements stalls.WarmUpTimes.
func (w *warmUp) Left() time.Duration { return time.Duration(max(w.due.Load()-timerTime(), 0)) }

// JustWaited implements stalls.WarmUpTimes.
func (w *warmUp) JustWaited() time.Duration {
	if time.Duration(timerTime()-w.ended.Load()) >= patched.TimerResolution {
		return 0
	}
	return time.Duration(w.ended.Load() - w.began.Load())
}

// timerTime is patched.TimerTime, or 0 in a run on real envtest, which warms up too but has no bubble.
func timerTime() int64 {
	if patched.Goroutine() == 0 {
		return 0
	}
	return patched.TimerTime()
}
