// Package ahead makes runs on idle cores before a sequential algorithm asks for them. The algorithm
// takes the results in its own order, so they do not depend on the number of cores.
package ahead

import (
	"slices"
	"sync"
	"sync/atomic"
)

// A Job is work that is done at most once: by a worker, or else by the goroutine that needs its result.
type Job struct {
	do      func()
	started atomic.Bool
	done    chan struct{}
}

// NewJob returns a job that has not been started.
func NewJob(do func()) *Job { return &Job{do: do, done: make(chan struct{})} }

// start does the work, unless another goroutine has begun to.
func (j *Job) start() {
	if !j.started.Swap(true) {
		defer close(j.done)
		j.do()
	}
}

// Finish returns when the work is done.
func (j *Job) Finish() {
	j.start()
	<-j.done
}

// Workers do jobs ahead of time. The zero value is valid.
type Workers struct {
	mu      sync.Mutex
	waiting []*Job
	busy    int
	all     sync.WaitGroup
}

// Queue replaces the jobs that wait for a worker, and starts workers until n are busy.
func (w *Workers) Queue(n int, jobs []*Job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.Clone(jobs)
	for range min(n-w.busy, len(jobs)) {
		w.busy++
		w.all.Go(w.work)
	}
}

func (w *Workers) work() {
	defer AddCore()()
	for j := w.next(); j != nil; j = w.next() {
		j.start()
	}
}

// next takes the first waiting job. If there is none, the worker counts as ended.
func (w *Workers) next() *Job {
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

// Stop drops the waiting jobs, and waits for those in progress.
func (w *Workers) Stop() {
	w.Queue(0, nil)
	w.all.Wait()
}

// Together does jobs with up to n workers, and returns when all are done.
func Together(n int, jobs []*Job) {
	var w Workers
	w.Queue(n, jobs)
	w.all.Wait()
}
