package try

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
)

// A job is work that is done at most once: by a worker, or else by the goroutine that needs its result.
type job struct {
	do      func()
	started atomic.Bool
	done    chan struct{}
}

func newJob(do func()) *job { return &job{do: do, done: make(chan struct{})} }

// start does the work, unless another goroutine has begun to.
func (j *job) start() {
	if !j.started.Swap(true) {
		defer close(j.done)
		j.do()
	}
}

// finish returns when the work is done.
func (j *job) finish() {
	j.start()
	<-j.done
}

// workers do jobs ahead of time. The zero value is valid.
type workers struct {
	mu      sync.Mutex
	waiting []*job
	busy    int
	all     sync.WaitGroup
}

// queue replaces the jobs that wait for a worker, and starts workers until n are busy.
func (w *workers) queue(n int, jobs []*job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.Clone(jobs)
	for range min(n-w.busy, len(jobs)) {
		w.busy++
		w.all.Go(w.work)
	}
}

func (w *workers) work() {
	defer explore.AddCore()()
	for j := w.next(); j != nil; j = w.next() {
		j.start()
	}
}

// next takes the first waiting job. If there is none, the worker counts as ended.
func (w *workers) next() *job {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.waiting) == 0 {
		w.busy--
		return nil
	}
	j := w.waiting[0]
	w.waiting = w.waiting[1:]
	return j
}

// stop drops the waiting jobs, and waits for those in progress.
func (w *workers) stop() {
	w.queue(0, nil)
	w.all.Wait()
}
