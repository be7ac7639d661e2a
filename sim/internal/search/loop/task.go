package loop

import (
	"cmp"
	"context"
	"iter"
	"slices"
)

// A Task is straight-line code that asks for runs. Other tasks execute while it waits for a result, and only then.
type Task func(*T)

// A T is a task's handle on the loop.
type T struct {
	// Triage turns a violation into a finding. A spawned task inherits it.
	Triage func(*T, Violation) Disposition
	// Observe, if set, sees each result before the task does. It returns true to have the case run again, because the
	// world has gained what the run lacked. A spawned task inherits it.
	Observe func(*T, Case, CaseResult) (again bool)

	loop  *execution
	order Order
	// number counts the tasks in the order in which they were spawned.
	number int
	// asked holds the cases that the task has announced. The first is the one that the task waits for.
	asked []*request
	// awaited is the condition that the task waits for instead, or nil.
	awaited func() bool
	resume  func() (struct{}, bool)
	suspend func(struct{}) bool
}

// A request is a case that a task has asked for.
type request struct {
	Case
	order Order
	// number counts the batches of cases in the order in which tasks have asked for them.
	number int
	// job is nil until the case is loaded.
	job    *job
	result CaseResult
}

func (r *request) isMoot() bool { return r.Moot != nil && r.Moot() }

func (r *request) pay() {
	if r.Budget != nil {
		r.Budget.Spent += r.Units
	}
}

// Spawn adds a task. The task begins when the calling task next waits or ends.
func (t *T) Spawn(order Order, task Task) {
	t.loop.spawn(&T{Triage: t.Triage, Observe: t.Observe, order: order}, task)
}

// All executes tasks side by side, in the calling task's place in the queue, and returns when all have ended. An
// analysis must not call All, because the other tasks could not analyse their failures.
func (t *T) All(tasks ...Task) {
	left := len(tasks)
	for _, task := range tasks {
		t.Spawn(t.order, func(t *T) {
			task(t)
			left--
		})
	}
	t.Await(func() bool { return left == 0 })
}

// Reorder changes the task's place in the queue, for its later calls of One, Run and Each.
func (t *T) Reorder(order Order) { t.order = order }

// One runs a case.
func (t *T) One(c Case) CaseResult { return t.Run(c)[0] }

// Run runs cases side by side, and returns a result for each.
func (t *T) Run(cases ...Case) []CaseResult {
	results := make([]CaseResult, 0, len(cases))
	for _, r := range t.Each(slices.Values(cases)) {
		results = append(results, r)
	}
	for len(results) < len(cases) {
		results = append(results, Skipped(nil))
	}
	return results
}

// Each runs cases side by side, and yields each with its result, in their order. It reads cases ahead of their results,
// so the sequence must not depend on those. After a stop, it ends at the first case that has no complete run.
func (t *T) Each(cases iter.Seq[Case]) iter.Seq2[Case, CaseResult] {
	return func(yield func(Case, CaseResult) bool) {
		next, release := iter.Pull(cases)
		defer release()
		outer, order, number := t.asked, t.order, t.loop.queue.nextNumber()
		var own []*request
		defer func() { t.asked = outer; t.loop.cache.abandon(own) }()
		for {
			for len(own) < t.loop.horizon() {
				c, ok := next()
				if !ok {
					break
				}
				own = append(own, &request{Case: c, order: order, number: number})
			}
			if len(own) == 0 {
				return
			}
			first := own[0]
			own = slices.Delete(own, 0, 1) // a mere slice of the array would keep the traces of earlier results
			t.asked = slices.Concat(own, outer)
			if r := t.wait(first); r.Aborted() && t.Stopped() || !yield(first.Case, r) {
				return
			}
		}
	}
}

// wait returns the result of a request, with which the observer is content.
func (t *T) wait(r *request) CaseResult {
	for {
		others := t.asked
		t.asked = slices.Concat([]*request{r}, others)
		t.loop.queue.add(t)
		t.suspend(struct{}{})
		t.asked = others
		if t.Observe == nil || !t.Observe(t, r.Case, r.result) {
			return r.result
		}
		r.job, r.Budget = nil, nil // the case has been paid for
	}
}

// Await lets the other tasks go on until a condition holds. It returns false if none of them can go on, and the
// condition thus never will hold. Of several such tasks, an analysis returns first, and then the task that was spawned last.
func (t *T) Await(condition func() bool) bool {
	if !condition() {
		t.awaited = condition
		t.loop.parked = append(t.loop.parked, t)
		t.suspend(struct{}{})
	}
	return condition()
}

// Analyse does the work that follows a failure, such as shrinking it, in the class Analysis. One failure is analysed at
// a time, because the finding of one often explains the next.
func (t *T) Analyse(work func()) {
	if t.loop.analyst == t {
		work()
		return
	}
	t.Await(func() bool { return t.loop.analyst == nil }) // the loop gives up on the analyst first, so this holds
	order := t.order
	t.loop.analyst, t.order = t, Order{Class: Analysis}
	defer func() { t.loop.analyst, t.order = nil, order }()
	work()
}

// IsAnalysing reports whether some task is analysing a failure.
func (t *T) IsAnalysing() bool { return t.loop.analyst != nil }

// Report passes a violation to triage. Completing a violation without About takes further runs, and so is an analysis.
// Any other violation is recorded at once: an upgrade, for example, must not wait for the analyses of all failed histories.
func (t *T) Report(v Violation) (verdict Disposition) {
	if v.About != nil {
		return t.Triage(t, v)
	}
	t.Analyse(func() { verdict = t.Triage(t, v) })
	return verdict
}

// Context returns the context of the loop. It ends at a signal, at the deadline, or when a task stops the loop.
func (t *T) Context() context.Context { return t.loop.ctx }

// Stopped reports whether the context has ended. From then on only the cases of an analysis begin to run.
func (t *T) Stopped() bool { return t.loop.ctx.Err() != nil }

// Stop ends the search, because the task has found what the search was for. Unlike a deadline, Stop discards the runs
// that have begun ahead of their turn.
func (t *T) Stop() {
	t.loop.calledOff = t.loop.calledOff || !t.Stopped()
	t.loop.cancel()
}

// Check stops the loop if err is not nil, and reports whether it is nil. Loop.Do returns the first such error.
func (t *T) Check(err error) (ok bool) {
	if err != nil {
		t.loop.err = cmp.Or(t.loop.err, err)
		t.Stop()
	}
	return err == nil
}
