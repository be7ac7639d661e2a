package probes

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A history answers the questions of the rules about the run of a probe.
type history struct {
	*suite.ProbeRun
	result *suite.SuiteResult
	// operations holds the executed operations of all tests, in the order of time.
	operations []testOperation
}

type testOperation struct {
	*suite.Operation
	test string
}

func newHistory(r *suite.SuiteResult) *history {
	h := &history{ProbeRun: r.Probe, result: r}
	for _, test := range r.Tests {
		for _, o := range test.Operations {
			if o.At > 0 {
				h.operations = append(h.operations, testOperation{o, test.Name})
			}
		}
	}
	slices.SortStableFunc(h.operations, func(a, b testOperation) int { return cmp.Compare(a.At, b.At) })
	return h
}

// objectsBefore returns the objects as they were just before a time.
func (h *history) objectsBefore(at time.Duration) *world.Inventory {
	objects := world.New()
	for _, w := range h.writesBetween(0, at) {
		objects.Apply(w)
	}
	return objects
}

// writesBetween includes the time from, and excludes the time to. So do the other methods with two times.
func (h *history) writesBetween(from, to time.Duration) []suite.RecordedWrite {
	return between(h.Writes, from, to, func(w suite.RecordedWrite) time.Duration { return w.At })
}

func (h *history) operationsBetween(from, to time.Duration) []testOperation {
	return between(h.operations, from, to, func(o testOperation) time.Duration { return o.At })
}

func (h *history) queuesBetween(from, to time.Duration) []suite.QueueOperation {
	return between(h.Queues, from, to, func(o suite.QueueOperation) time.Duration { return o.At })
}

func between[T any](sorted []T, from, to time.Duration, timeOf func(T) time.Duration) []T {
	compare := func(item T, at time.Duration) int { return cmp.Compare(timeOf(item), at) }
	first, _ := slices.BinarySearchFunc(sorted, from, compare)
	end, _ := slices.BinarySearchFunc(sorted, to, compare)
	return sorted[first:max(first, end)]
}

// step returns the first step of a sort, or nil.
func (h *history) step(sort wire.ProbeStep) *suite.ProbeStepRun {
	if i := slices.IndexFunc(h.Steps, func(s suite.ProbeStepRun) bool { return s.Step == sort }); i >= 0 {
		return &h.Steps[i]
	}
	return nil
}

// begun is like step, but also returns a step that has not ended.
func (h *history) begun(sort wire.ProbeStep) *suite.ProbeStepRun {
	if s := h.step(sort); s != nil {
		return s
	}
	if h.Interrupted != nil && h.Interrupted.Step == sort {
		return h.Interrupted
	}
	return nil
}

// hasBegun reports whether a step of some sort has begun before a time.
func (h *history) hasBegun(sort wire.ProbeStep, at time.Duration) bool {
	s := h.begun(sort)
	return s != nil && s.Start < at
}

// end returns the end of the last step.
func (h *history) end() time.Duration { return h.Steps[len(h.Steps)-1].End }

// hasAnsweredEnqueue reports whether any queue has handed out a key since the last enqueue. Otherwise the test has stopped
// its manager.
func (h *history) hasAnsweredEnqueue() bool {
	for _, s := range slices.Backward(h.Steps) {
		if s.Step == wire.StepEnqueueAgain {
			return slices.ContainsFunc(h.queuesBetween(s.Start, h.end()), func(o suite.QueueOperation) bool { return o.Op == protocol.QueueGet })
		}
	}
	return false
}

// A keyState is what a work queue knows about one key at some time.
type keyState struct {
	queue, key string
	// lastReconcile is when the latest reconcile has begun.
	lastReconcile time.Duration
	// isRunning reports that this reconcile has not ended, and isBusy also that another one is due or delayed.
	isRunning, isBusy bool
}

// keyBefore returns the state of a worker's key just before a time.
func (h *history) keyBefore(worker string, at time.Duration) (state keyState) {
	var isWaiting bool
	// due is when the delayed add of the key happens, or 0. A queue keeps only the earliest of several.
	var due time.Duration
	for _, o := range h.queuesBetween(0, at) {
		if o.Worker() != worker {
			continue
		}
		state.queue = o.Queue
		state.key = o.Key
		if due > 0 && due <= o.At+timerSlack {
			due = 0
			isWaiting = true
		}
		switch o.Op {
		case protocol.QueueGet:
			state.lastReconcile = o.At
			state.isRunning = true
			isWaiting = false
			if o.CancelsDelay {
				due = 0
			}
		case protocol.QueueDone:
			state.isRunning = false
		case protocol.QueueAdd:
			isWaiting = true
		case protocol.QueueAddAfter, protocol.QueueRateLimited:
			if due == 0 || o.At+o.Delay < due {
				due = o.At + o.Delay
			}
		}
	}
	state.isBusy = state.isRunning || isWaiting || due > 0
	return state
}

// timerSlack allows for the rounding of a delay: a reconcile that begins this much early is still the delayed one.
const timerSlack = 2 * time.Millisecond

// readsOf returns the gets and lists of a worker, from caches and from the API server.
func (h *history) readsOf(worker string, from, to time.Duration) (reads []testOperation) {
	for _, o := range h.operationsBetween(from, to) {
		if o.Worker == worker && isRead(o.Operation) {
			reads = append(reads, o)
		}
	}
	return reads
}

// deliveryOf returns when a controller's informer has first learned of a write, or 0.
func (h *history) deliveryOf(w suite.RecordedWrite) time.Duration {
	for _, o := range h.operationsBetween(w.At, w.At+time.Second) {
		isOfWrite := w.After == nil || o.Version == w.After.Version()
		if o.IsEvent() && o.Point.Process == wire.ActorController && o.Object == w.Ref && isOfWrite {
			return o.At
		}
	}
	return 0
}

func isRead(o *suite.Operation) bool {
	return o.Point.Verb == suite.VerbRead || o.Point.Verb == "get" || o.Point.Verb == "list"
}

// covers reports whether a read may return an object. The selectors of a list are unknown.
func covers(read, object engine.Ref) bool {
	if read.Name != "" {
		return read.Kind == object.Kind && read.Name == object.Name && (object.Namespace == "" || read.Namespace == object.Namespace)
	}
	return read.Kind == object.Kind && (read.Namespace == "" || read.Namespace == object.Namespace)
}

// observeRead describes a read. suffix continues the clause.
func observeRead(read testOperation, suffix string) ObservedAct {
	text := "the controller reads " + named(read.Object)
	if read.Object.Name == "" {
		text = "the controller lists " + read.Object.Kind
	}
	return ObservedAct{Text: text + suffix, Stack: read.Stack, Test: read.test, Point: read.Point.String()}
}

var verbsOfChanges = map[string]string{engine.Added: "creates", engine.Modified: "changes", engine.Deleted: "deletes"}

// observeWrite describes a write of a controller. prefix and suffix surround the clause.
func (h *history) observeWrite(prefix string, w suite.RecordedWrite, suffix string) ObservedAct {
	seen := ObservedAct{Text: prefix + "the controller " + verbsOfChanges[w.Type] + " " + named(w.Ref) + suffix, Stack: w.Stack}
	for _, o := range h.operationsBetween(w.At, w.At+1) {
		if o.Worker == w.Worker && o.IsWrite() {
			seen.Test = o.test
			seen.Point = o.Point.String()
		}
	}
	return seen
}
