package histories

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// A task is one history, survey or analysis, with what follows from its result.
type task struct {
	priority history.Priority
	do       func(context.Context) error
	// history is the history that do runs first, or nil if that is not known yet.
	history *history.History
	// foreign reports that another shard runs the history once the campaign is divided.
	foreign bool
	// cost is an estimate for a task that makes many runs, or 0.
	cost int
}

// isBreadth reports whether a task belongs to the first pass over the fields, or to that over the contracts behind it.
func (t task) isBreadth() bool { return t.isOverFields() || t.priority == history.Contracts }

func (t task) isOverFields() bool { return t.priority == history.Fields }

const (
	// analysis is the priority of a task that shrinks and reports a failure, and urgent that of one that confirms a
	// suspicion.
	analysis history.Priority = -1
	urgent   history.Priority = 0
)

// The cost of a run is counted in steps, so that the order of the tasks is the same on every machine.
const (
	// startCost stands for the start of the operator.
	startCost = 100
	// oracleRuns is how many runs of the same length a history takes with those of its oracles.
	oracleRuns = 3
	// breadthShare is how many times more the first pass over the fields may cost than all other tasks together.
	breadthShare = 3
)

// A queue holds the tasks of a subject, ordered by their priorities.
//
// With a costly subject, that order alone would spend all the user's time on a few actions and on shrinking the first
// failures. Until its fields have had their first pass, all other tasks therefore get a bounded share of the cost. For
// tasks that do not analyse a failure, that also holds during the first pass over the contracts.
type queue struct {
	tasks []task
	// bounded enables that share.
	bounded bool
	// breadthCost and otherCost are the costs so far. inBreadth says to which of them the current task adds.
	breadthCost, otherCost int
	inBreadth              bool
	// current is the priority of the current task.
	current history.Priority
}

// add queues a task behind those of the same priority.
func (q *queue) add(t task) {
	i := slices.IndexFunc(q.tasks, func(other task) bool { return other.priority > t.priority })
	if i < 0 {
		i = len(q.tasks)
	}
	q.tasks = slices.Insert(q.tasks, i, t)
}

// hasBreadth reports whether the first pass is unfinished.
func (q *queue) hasBreadth() bool { return slices.ContainsFunc(q.tasks, task.isBreadth) }

// fits reports whether work with the given cost fits into the share of the tasks outside the first pass.
func (q *queue) fits(cost int) bool {
	return !q.bounded || q.breadthCost > breadthShare*(q.otherCost+cost)
}

// affords reports whether the analysis of a failure may begin, given its cost.
func (q *queue) affords(cost int) bool {
	return q.fits(cost) || !slices.ContainsFunc(q.tasks, task.isOverFields)
}

// owesBreadth reports whether the first task must wait for the first pass.
func (q *queue) owesBreadth() bool {
	switch {
	case len(q.tasks) == 0:
		return false
	case q.tasks[0].priority <= urgent:
		return !q.affords(q.tasks[0].cost)
	}
	return !q.fits(q.tasks[0].cost) && q.hasBreadth()
}

// next returns the index of the task that is due. The queue must not be empty.
func (q *queue) next() int {
	if q.owesBreadth() {
		return slices.IndexFunc(q.tasks, task.isBreadth)
	}
	return 0
}

// urgency returns the priority with which the task that is due competes with those of other subjects.
func (q *queue) urgency() history.Priority {
	if q.owesBreadth() {
		return urgent
	}
	return q.tasks[0].priority
}

// take removes and returns the task at an index.
func (q *queue) take(i int) task {
	t := q.tasks[i]
	q.tasks, q.inBreadth, q.current = slices.Delete(q.tasks, i, i+1), t.isBreadth(), t.priority
	return t
}

// likelyOrder returns the tasks in the order in which they will probably be taken. It assumes that one task uses up the
// share of the others.
func (q *queue) likelyOrder() []task {
	first := slices.IndexFunc(q.tasks, task.isBreadth)
	if !q.bounded || first <= 0 {
		return q.tasks
	}
	end := first
	for end < len(q.tasks) && q.tasks[end].isBreadth() {
		end++
	}
	due := 1
	if q.owesBreadth() {
		due = 0
	}
	return slices.Concat(q.tasks[:due], q.tasks[first:end], q.tasks[due:first], q.tasks[end:])
}

// pay adds the cost of a run to the account of the current task.
func (q *queue) pay(cost int) {
	if q.inBreadth {
		q.breadthCost += cost
	} else {
		q.otherCost += cost
	}
}

// costOf returns the cost of a history's run, whose result may be nil.
func costOf(h history.History, r *simrun.Result) int {
	cost := startCost
	if r != nil {
		cost += len(r.Trace.Steps)
	}
	if h.Interval == 0 {
		cost *= oracleRuns
	}
	return cost
}
