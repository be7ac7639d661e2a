package bubble

import (
	"reflect"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A Pacer holds virtual time back while a suite depends on something that runs in real time, such as a started program. The run
// loop calls it when all other goroutines are blocked, and the engine has nothing more to do at this instant.
type Pacer interface {
	// IsActive reports whether the run loop must ask before it advances the clock.
	IsActive() bool
	// Wait lets a moment of real time pass, and wakes the goroutines that may have something to do then.
	Wait()
	// Step returns how far the clock may advance now. The result must not exceed the Left of any timer.
	Step(timers []PendingTimer) time.Duration
}

// A TimerKind says what happens when a timer fires.
type TimerKind int

// The values of TimerKind.
const (
	// WakingTimer ends a sleep, or sends to a channel on which a goroutine waits.
	WakingTimer TimerKind = iota
	// CallingTimer comes from time.AfterFunc, as the deadline of a context does.
	CallingTimer
	// TickingTimer is a ticker on which a goroutine waits.
	TickingTimer
	// EngineTimer stands for the engine's next step, such as the response to a request.
	EngineTimer
)

// A PendingTimer is a reason for the clock to advance.
type PendingTimer struct {
	// ID is the address by which the hook runtime.vmreplayOnTimer names the timer. It is nil for the EngineTimer.
	ID   *int64
	Kind TimerKind
	// At is the virtual time at which the timer fires, and Left the time until then.
	At, Left time.Duration
	// Sleeper is nil unless the timer ends a call of time.Sleep, of which that hook is not told. It is the runtime's handle of
	// the sleeping goroutine.
	Sleeper unsafe.Pointer
}

// pacer is nil unless the process serves a suite.
var pacer Pacer

// SetPacer gives the only run of a suite's process its Pacer.
func SetPacer(p Pacer) { pacer = p }

func isPaced() bool { return pacer != nil && pacer.IsActive() }

// sleepAtPace is like sleep, but advances the clock only as far as an active Pacer allows.
func (r *run) sleepAtPace(until time.Duration) {
	for isPaced() {
		now := time.Since(protocol.Epoch)
		if now >= until || !r.inbox.isEmpty() {
			return
		}
		pacer.Wait()
		filewatch.WaitQuiescent()
		if !r.inbox.isEmpty() {
			return
		}
		r.sleep(now + pacer.Step(r.pendingTimers(now, until)))
		filewatch.WaitQuiescent()
		if !r.inbox.isEmpty() {
			return
		}
	}
	r.sleep(until)
}

// pendingTimers returns the timers that something waits for. The engine has its next step at the time until.
func (r *run) pendingTimers(now, until time.Duration) []PendingTimer {
	pending := []PendingTimer{{Kind: EngineTimer, At: until, Left: until - now}}
	probe := r.engine.(*remoteEngine).probe
	if probe == nil { // the timers of this Go cannot be read
		return pending
	}
	offsetOf := func(name string) uintptr { return field(timers.layout, name).Offset }
	isChan, blocked, arg, firedAt := offsetOf("isChan"), offsetOf("blocked"), offsetOf("arg"), offsetOf("firedAt")
	for timer, when := range runningTimers(probe) {
		isAbandoned := *(*bool)(unsafe.Add(timer, isChan)) && *(*uint32)(unsafe.Add(timer, blocked)) == 0
		if isAbandoned {
			continue
		}
		at := time.Duration(when - protocol.Epoch.UnixNano())
		t := PendingTimer{ID: (*int64)(unsafe.Add(timer, firedAt)), Kind: WakingTimer, At: at, Left: at - now}
		argument := *(*any)(unsafe.Add(timer, arg))
		t.Sleeper = goroutineIn(argument)
		if _, isCall := argument.(func()); isCall {
			t.Kind = CallingTimer
		} else if *(*time.Duration)(unsafe.Add(timer, timers.period)) > 0 {
			t.Kind = TickingTimer
		}
		pending = append(pending, t)
	}
	return pending
}

// goroutineIn returns the goroutine that the argument of a timer's function points to, or nil for any other argument.
func goroutineIn(argument any) unsafe.Pointer {
	value := reflect.ValueOf(argument)
	if !value.IsValid() || value.Type().String() != "*runtime.g" {
		return nil
	}
	return value.UnsafePointer()
}
