package lockstep

import (
	"context"
	"runtime/pprof"
	"slices"
	"sync"
	"unsafe"
)

// workers knows for which key of which queue each goroutine of a process works. A goroutine that takes a key gets a copy of
// the process's pprof labels. The goroutines that it starts inherit that copy, so its address identifies the reconcile.
// All copies have the same content, because the report of leaks groups goroutines by their labels.
//
// The type has no map, because creating one draws a random number, which would change the run.
type workers struct {
	labelled context.Context // holds the labels of the process

	mu      sync.Mutex
	running []worker
	copies  []unsafe.Pointer // also those of finished reconciles, whose goroutines may live on
}

// A worker is a reconcile in progress.
type worker struct {
	name   string // as in Arrival.Worker
	labels unsafe.Pointer
}

func workerName(queue, key string) string { return queue + " " + key }

// begin records that the calling goroutine has taken a key.
func (w *workers) begin(queue, key string) {
	if goroutineLabels() == nil { // a fake's goroutine, which must stay without labels
		return
	}
	pprof.SetGoroutineLabels(pprof.WithLabels(w.labelled, pprof.Labels()))
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running = append(w.running, worker{workerName(queue, key), goroutineLabels()})
	w.copies = append(w.copies, goroutineLabels())
}

// end records that a key is done.
func (w *workers) end(queue, key string) {
	name := workerName(queue, key)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running = slices.DeleteFunc(w.running, func(r worker) bool { return r.name == name })
}

// current returns the name of the reconcile to which the calling goroutine belongs, or "".
func (w *workers) current() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.running {
		if r.labels == goroutineLabels() {
			return r.name
		}
	}
	return ""
}

// includesCaller reports whether the calling goroutine belongs to a reconcile, or did so.
func (w *workers) includesCaller() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Contains(w.copies, goroutineLabels())
}
