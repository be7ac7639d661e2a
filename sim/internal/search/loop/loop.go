package loop

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"runtime/debug"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// A Loop executes tasks. The zero value is valid.
type Loop struct {
	// Jobs is the number of workers. The case that is due does not wait for one, so one more run may be in progress.
	Jobs int
	// Runs counts the cases that have run, in all calls of Do.
	Runs int
	// Cost is the cost of those runs.
	Cost int
}

// An execution is the state of one call of Loop.Do.
type execution struct {
	ctx    context.Context
	cancel context.CancelFunc
	err    error
	// calledOff reports that a task has ended the context, and not a signal or the deadline.
	calledOff bool

	// A task is ready to go on, or waits in the queue for a result, or is parked until a condition holds.
	ready  []*T
	queue  queue
	parked []*T
	// spawned counts the tasks, and analyst is the one that analyses a failure, or nil.
	spawned int
	analyst *T

	workers *workers
	cache   cache
}

// Do executes a task and all that it spawns, until none is left. When ctx ends, the tasks get the results of the runs in
// progress, and only an analysis may ask for more: see package stop. Do returns the first error of T.Check.
func (l *Loop) Do(ctx context.Context, first Task) error {
	e := &execution{}
	e.ctx, e.cancel = context.WithCancel(ctx)
	e.workers = newWorkers(e.ctx, l.Jobs)
	defer e.cancel()
	defer e.workers.close()
	e.spawn(&T{}, first)
	for {
		// The tasks execute one at a time, until each waits for a result or for a condition.
		if t := e.nextReady(); t != nil {
			t.resume()
			continue
		}

		// The shares of the classes decide whose case is due. After a stop, results that are there already come first,
		// so that every failure among them gets the little time that is left.
		t := e.queue.takeIf(func(r *request) bool { return e.ctx.Err() != nil && !e.isPending(r) })
		if t == nil {
			t = e.queue.take()
		}
		if t == nil && len(e.parked) == 0 {
			return e.err
		} else if t == nil {
			e.giveUpOnCondition()
			continue
		}
		due := t.asked[0]
		e.ready = append(e.ready, t)

		// A case runs unless its budget is spent, the search has stopped, or an equal case has run.
		if !e.queue.wants(due) || !e.mayBegin(due) && !e.hasBegun(due) {
			e.cache.abandon(t.asked[:1])
			due.result = Skipped(nil)
			continue
		}
		due.pay()
		job := e.cache.jobFor(due)
		if e.cache.remembers(job) {
			due.result = job.result
			continue
		}

		// While that run is in progress, the idle workers begin the cases that will probably be due next.
		e.workers.begin(job)
		for e.lookAhead(t); !job.isDone(); e.lookAhead(t) {
			e.workers.waitForAny()
		}
		due.result = job.result
		e.cache.remember(job)
		e.queue.charge(due.order.Class, job.result.cost())
		if !job.result.Aborted() && job.result.cost() >= leastCost {
			l.Runs, l.Cost = l.Runs+1, l.Cost+job.result.cost()
		}
	}
}

// Run runs one case in a loop of its own, for a caller that is no task.
func Run(ctx context.Context, c Case) (r CaseResult) {
	_ = new(Loop).Do(ctx, func(t *T) { t.Analyse(func() { r = t.One(c) }) }) // the task reports no error
	return r
}

func (e *execution) spawn(t *T, task Task) {
	e.spawned++
	t.loop, t.number = e, e.spawned
	t.resume, _ = iter.Pull(func(suspend func(struct{}) bool) { // Do resumes every task until it ends
		defer keepStack()
		t.suspend = suspend
		task(t)
	})
	e.ready = append(e.ready, t)
}

// keepStack adds the stack of a task to its panic. iter.Pull repeats the panic in Do, whose stack says nothing about the cause.
func keepStack() {
	if value := recover(); value != nil {
		panic(fmt.Sprintf("%v\n\n%s", value, debug.Stack()))
	}
}

// nextReady removes and returns a task that can go on, or nil.
func (e *execution) nextReady() (t *T) {
	if len(e.ready) > 0 {
		t, e.ready = e.ready[0], e.ready[1:]
	} else if i := slices.IndexFunc(e.parked, func(t *T) bool { return t.awaited() }); i >= 0 {
		t = e.parked[i]
		e.parked = slices.Delete(e.parked, i, i+1)
	}
	return t
}

// giveUpOnCondition resumes the parked task that was spawned last. An earlier task may be waiting for that one to end.
// The analyst goes first, because a task that waits for its turn to analyse must not give up.
func (e *execution) giveUpOnCondition() {
	last := cmp.Or(e.analyst, slices.MaxFunc(e.parked, func(a, b *T) int { return a.number - b.number }))
	e.parked = slices.DeleteFunc(e.parked, func(t *T) bool { return t == last })
	e.ready = append(e.ready, last)
}

// mayBegin reports whether it is not too late to begin the run of a request.
func (e *execution) mayBegin(r *request) bool {
	return e.ctx.Err() == nil || r.order.Class == Analysis && !stop.Aborted(e.ctx)
}

// hasBegun reports whether a request has a run from before the stop, with the current inputs of its world. After T.Stop
// no such run counts, because the number of workers has decided which runs have begun.
func (e *execution) hasBegun(r *request) bool {
	return !e.calledOff && e.workers.hasBegun(r.job) && r.job.key == keyOf(&r.Case)
}

// isPending reports whether a task has to wait for the result of a request.
func (e *execution) isPending(r *request) bool {
	if e.hasBegun(r) {
		return !r.job.isDone()
	}
	return e.mayBegin(r)
}

// These bound how many results may wait for their turn, because a result holds a whole trace. minHorizon lets the other
// workers go on during the analysis of a failure, whose runs take longer than their cost says.
const minHorizon, casesPerWorker = 48, 8

// offerPerWorker bounds the cases that are loaded before a worker is free. The offer lets the workers go on while a task
// executes for some seconds, as a diagnosis does that reads the source.
const offerPerWorker = 6

// horizon returns how many cases the loop looks ahead.
func (e *execution) horizon() int {
	if e.workers.size == 1 {
		return 1
	}
	return max(minHorizon, casesPerWorker*e.workers.size)
}

// lookAhead offers the workers the cases that will probably be due after that of the task t.
func (e *execution) lookAhead(t *T) {
	var jobs []*job
	if e.workers.size > 1 && e.ctx.Err() == nil {
		for _, r := range e.queue.forecast(t.asked[1:], e.horizon()) {
			if len(jobs) == offerPerWorker*e.workers.size {
				break
			}
			if r.job == nil {
				e.cache.jobFor(r)
			}
			if !e.workers.hasBegun(r.job) {
				jobs = append(jobs, r.job)
			}
		}
	}
	e.workers.offer(jobs)
}
