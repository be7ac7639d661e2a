package bubble

import (
	"iter"
	"math"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// timers holds the struct field offsets at which the Go runtime keeps a synctest bubble's timers.
// They come from the runtime's own type descriptors, reached through the panic value of a
// deadlocked bubble. This needs neither the patched runtime nor a linker flag.
var timers struct {
	found    sync.Once
	readable bool
	// inTime is the offset of the runtime.timer behind a *time.Timer. The others are offsets of the
	// runtime's fields of the same name.
	inTime, ts, when, period, heap, timer uintptr
	// entryWhen is the offset of a heap entry's copy of when. earliest holds the offsets at which the heap caches
	// the lowest when.
	entryWhen uintptr
	earliest  [2]uintptr
	entry     uintptr // the size of a heap entry
	// layout is the type runtime.timer.
	layout reflect.Type
}

// findTimers determines the offsets once per process, and verifies them by reading back a timer
// with a known deadline.
func findTimers(t *testing.T) {
	timers.found.Do(func() {
		defer func() {
			if recover() != nil { // this Go version lays out its timer structs differently
				timers.readable = false
			}
		}()
		bubble := field(reflect.TypeOf(deadlock(t)), "bubble").Type.Elem()
		heap := field(field(bubble, "timers").Type, "heap")
		timer := field(heap.Type.Elem(), "timer")
		timers.inTime = 2 * unsafe.Sizeof(uintptr(0)) // the runtime's timer follows a pointer and a bool
		timers.ts, timers.when = field(timer.Type.Elem(), "ts").Offset, field(timer.Type.Elem(), "when").Offset
		timers.layout = timer.Type.Elem()
		timers.period = field(timer.Type.Elem(), "period").Offset
		timers.heap, timers.timer, timers.entry = heap.Offset, timer.Offset, heap.Type.Elem().Size()
		timers.entryWhen = field(heap.Type.Elem(), "when").Offset
		for i, name := range []string{"minWhenHeap", "minWhenModified"} {
			timers.earliest[i] = field(field(bubble, "timers").Type, name).Offset
		}
		inBubble(t, func() {
			due := time.Now().Add(3 * time.Second)
			probe := newProbe()
			defer probe.Stop()
			go time.Sleep(time.Until(due))
			synctest.Wait()
			timers.readable = nextTimer(probe, 0) == due.UnixNano()
			time.Sleep(4 * time.Second) // let the sleeping goroutine finish
		})
	})
}

func field(of reflect.Type, name string) reflect.StructField {
	f, ok := of.FieldByName(name)
	if !ok {
		panic(name)
	}
	return f
}

// deadlock returns the panic value of a bubble that leaks a goroutine.
func deadlock(t *testing.T) (v any) {
	defer func() { v = recover() }()
	inBubble(t, func() { go func() { select {} }() })
	return nil
}

// newProbe creates a timer through which nextTimer finds the bubble's timer heap. It uses
// AfterFunc, because a channel timer is in the heap only while a goroutine waits on it.
func newProbe() *time.Timer { return time.AfterFunc(math.MaxInt64, func() {}) }

// nextTimer returns when the synctest bubble's next timer other than the probe fires, in Unix
// nanoseconds. Call it only while all other goroutines are blocked, when nothing modifies the heap.
// Unless silent is 0, it ignores the tickers with that period.
func nextTimer(probe *time.Timer, silent time.Duration) int64 {
	next := int64(math.MaxInt64)
	for timer, when := range runningTimers(probe) {
		period := *(*time.Duration)(unsafe.Add(timer, timers.period))
		if silent == 0 || period != silent {
			next = min(next, when)
		}
	}
	return next
}

// runningTimers yields each runtime.timer in the bubble's heap other than the probe, with the time at which it fires.
func runningTimers(probe *time.Timer) iter.Seq2[unsafe.Pointer, int64] {
	return func(yield func(unsafe.Pointer, int64) bool) {
		own := unsafe.Add(unsafe.Pointer(probe), timers.inTime)
		ts := *(*unsafe.Pointer)(unsafe.Add(own, timers.ts))
		if ts == nil {
			return
		}
		heap := *(*[]struct{})(unsafe.Add(ts, timers.heap))
		entries := unsafe.Pointer(unsafe.SliceData(heap))
		for i := range uintptr(len(heap)) {
			timer := *(*unsafe.Pointer)(unsafe.Add(entries, i*timers.entry+timers.timer))
			when := *(*int64)(unsafe.Add(timer, timers.when))
			isRunning := timer != own && when != 0 // when is 0 for a stopped timer
			if isRunning && !yield(timer, when) {
				return
			}
		}
	}
}

// postponeTimers makes the synctest bubble's timers that are due before the given time fire at that time.
// Like nextTimer, it needs all other goroutines to be blocked. Raising all earlier times to one value
// keeps the order of the heap.
func postponeTimers(to time.Time) {
	probe := newProbe()
	defer probe.Stop()
	raise := func(base unsafe.Pointer, offset uintptr) {
		if when := (*int64)(unsafe.Add(base, offset)); *when != 0 {
			*when = max(*when, to.UnixNano())
		}
	}
	ts := *(*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(probe), timers.inTime+timers.ts))
	heap := *(*[]struct{})(unsafe.Add(ts, timers.heap))
	for i := range uintptr(len(heap)) {
		entry := unsafe.Add(unsafe.Pointer(unsafe.SliceData(heap)), i*timers.entry)
		raise(entry, timers.entryWhen)
		raise(*(*unsafe.Pointer)(unsafe.Add(entry, timers.timer)), timers.when)
	}
	for _, offset := range timers.earliest {
		raise(ts, offset)
	}
}
