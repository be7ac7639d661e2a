package loop

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// A job is the run of one case.
type job struct {
	key key
	run func() CaseResult
	// begun is guarded by the mutex of the workers. result is valid once done is true.
	begun  bool
	done   atomic.Bool
	result CaseResult
}

func (j *job) isDone() bool { return j.done.Load() }

func (j *job) do() {
	j.result, j.run = j.run(), nil
	j.done.Store(true)
}

// workers do jobs. A worker that has finished one takes the next that is on offer, so it goes on while a task executes.
type workers struct {
	// ctx ends the offer. No task may execute at a deadline, so the workers have to notice the end themselves.
	ctx  context.Context
	size int
	// finished receives a value after each job, unless it holds one already.
	finished chan struct{}
	all      sync.WaitGroup

	mu      sync.Mutex
	offered []*job
	busy    int
}

func newWorkers(ctx context.Context, size int) *workers {
	return &workers{ctx: ctx, size: max(size, 1), finished: make(chan struct{}, 1)}
}

// hasBegun reports whether a job, which may be nil, is in progress or done.
func (w *workers) hasBegun(j *job) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return j != nil && j.begun
}

// begin begins a job at once, even if all workers are busy. With one worker, it also finishes the job.
func (w *workers) begin(j *job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case j.begun:
	case w.size == 1:
		j.begun = true
		j.do()
	default:
		w.start(j)
	}
}

// offer replaces the jobs that wait for a worker.
func (w *workers) offer(jobs []*job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.offered = jobs; w.busy < w.size; {
		j := w.takeOffered()
		if j == nil {
			break
		}
		w.start(j)
	}
}

// start starts a worker for a job. The caller holds the mutex.
func (w *workers) start(j *job) {
	j.begun = true
	w.busy++
	w.all.Go(func() {
		defer addCore()()
		for j != nil {
			j.do()
			j = w.next()
			select {
			case w.finished <- struct{}{}:
			default:
			}
		}
	})
}

// next returns the job of a worker that has finished one, or nil if that worker is to end.
func (w *workers) next() (j *job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.busy <= w.size {
		j = w.takeOffered()
	}
	if j == nil {
		w.busy--
	} else {
		j.begun = true
	}
	return j
}

// takeOffered returns the first job on offer that has not begun, or nil. The caller holds the mutex.
func (w *workers) takeOffered() *job {
	w.offered = slices.DeleteFunc(w.offered, func(j *job) bool { return j.begun })
	if len(w.offered) == 0 || w.ctx.Err() != nil {
		return nil
	}
	return w.offered[0]
}

// waitForAny returns when some job has finished since the last call.
func (w *workers) waitForAny() { <-w.finished }

// close withdraws the offer, and waits for the jobs in progress.
func (w *workers) close() {
	w.offer(nil)
	w.all.Wait()
}
