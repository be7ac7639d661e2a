package bubble

import (
	"context"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
)

// workers knows for which key of which queue each goroutine of a process works. A goroutine that takes a key gets that key's copy of
// the process's pprof labels. The goroutines that it starts inherit that copy, so its address identifies the key.
// All copies have the same content, because the report of leaks groups goroutines by their labels.
//
// The type has no map, because creating one draws a random number, which would change the run.
type workers struct {
	labelled context.Context // holds the labels of the process

	mu      sync.Mutex
	running []worker
	known   []worker // one for each key, sorted by name, because the goroutines of a finished reconcile may live on
}

// A worker stands for the reconciles of one key.
type worker struct {
	name     string // as in Arrival.Worker
	labelled context.Context
	labels   unsafe.Pointer
}

func workerName(queue, key string) string { return queue + " " + key }

// begin records that the calling goroutine has taken a key.
func (w *workers) begin(queue, key string) {
	if goroutine.Labels() == nil { // a fake's goroutine, which must stay without labels
		return
	}
	name := workerName(queue, key)
	w.mu.Lock()
	defer w.mu.Unlock()
	at, found := slices.BinarySearchFunc(w.known, name, func(r worker, name string) int { return strings.Compare(r.name, name) })
	if !found {
		w.known = slices.Insert(w.known, at, worker{name: name, labelled: pprof.WithLabels(w.labelled, pprof.Labels())})
	}
	pprof.SetGoroutineLabels(w.known[at].labelled)
	w.known[at].labels = goroutine.Labels()
	w.running = append(w.running, w.known[at])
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
		if r.labels == goroutine.Labels() {
			return r.name
		}
	}
	return ""
}

// includesCaller reports whether the calling goroutine belongs to a reconcile, or did so.
func (w *workers) includesCaller() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	isCaller := func(r worker) bool { return r.labels == goroutine.Labels() }
	return slices.ContainsFunc(w.running, isCaller) || slices.ContainsFunc(w.known, isCaller)
}
