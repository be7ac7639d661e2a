package queues

import (
	"cmp"
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onReconcile sigs.k8s.io/controller-runtime/pkg/internal/controller.vmreplayOnReconcile
var onReconcile func(controller, key any, enqueue func())

// A Resyncer implements wire.SearchSettings.ResyncAt.
type Resyncer struct {
	queues *StateRecorder
	// reconciled enqueues the keys of controller-runtime's controllers. They may have queues of their own, which report nothing.
	reconciled []func()
	isKnown    map[[2]any]bool
	// enqueued counts the keys that have been enqueued so far.
	enqueued int
}

// InstallResync starts its goroutine in every run, so that runs are equal until the resync.
func InstallResync(s *wire.SearchSettings, queues *StateRecorder) *Resyncer {
	r := &Resyncer{queues: queues, isKnown: map[[2]any]bool{}}
	onReconcile = r.remember
	go func() {
		const never = 100 * 365 * 24 * time.Hour
		time.Sleep(cmp.Or(s.ResyncAt, never))
		for _, enqueue := range r.keys(s.ResyncScope) {
			go func() { // the queue of a stopped controller may block
				enqueue()
				r.enqueued++
			}()
		}
	}()
	return r
}

func (r *Resyncer) remember(controller, key any, enqueue func()) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if patched.Goroutine() == 0 {
		return
	}
	r.queues.reconciles()
	if id := [2]any{controller, key}; !r.isKnown[id] {
		r.isKnown[id] = true
		r.reconciled = append(r.reconciled, enqueue)
	}
}

// keys returns a function for each key of a scope, which enqueues that key.
func (r *Resyncer) keys(scope wire.ResyncScope) (all []func()) {
	if scope != wire.ResyncWaitingKeys {
		all = slices.Clone(r.reconciled)
	}
	for _, q := range r.queues.all {
		for _, k := range q.keys {
			isOfOtherQueue := scope == wire.ResyncAllQueues && !q.ofControllerRuntime
			isWaiting := scope == wire.ResyncWaitingKeys && k.due != 0
			isSelected := isOfOtherQueue || isWaiting
			if isSelected && k.enqueue != nil {
				all = append(all, k.enqueue)
			}
		}
	}
	return all
}

// Count returns wire.FailedAssertion.ResyncedKeys. r may be nil.
func (r *Resyncer) Count() int {
	if r == nil {
		return 0
	}
	return r.enqueued
}
