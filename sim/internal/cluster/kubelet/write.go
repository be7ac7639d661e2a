package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A change edits a pod's status and reports whether there is anything to write.
type change func(content map[string]any, now time.Time) bool

// write sends a change of the pod's status; done may be nil.
func (w *worker) write(c change, done func(error)) {
	w.send(w.withCommonFields(c), done)
}

// send submits a change, or adds it to the backlog if the node is offline.
func (w *worker) send(c change, done func(error)) {
	if w.offline() {
		w.backlog.changes = append(w.backlog.changes, c)
		if done != nil {
			w.backlog.done = append(w.backlog.done, done)
		}
		return
	}
	c = w.unlessOffline(c)
	if w.detailed {
		w.k.Run([]fakekit.Write{w.orderedWrite(c)}, done)
		return
	}
	w.k.Run([]fakekit.Write{w.status(c)}, done)
}

// withCommonFields extends a change with the fields that every status of the kubelet has.
func (w *worker) withCommonFields(c change) change {
	generation, state := w.generation(), w.state
	w.reported = generation
	return func(content map[string]any, now time.Time) bool {
		if !c(content, now) {
			return false
		}
		fakekit.SetCondition(content, now, "PodScheduled", "True", "", "")
		setSandboxCondition(content, now, state)
		setObservedGeneration(content, generation)
		return true
	}
}

func (w *worker) status(c change) fakekit.Write {
	return w.k.PatchLive(w.pod.Ref, w.pod.UID, fakekit.Status, func(content map[string]any) bool {
		return c(content, w.k.Gate.Wall())
	})
}

// orderedWrite returns a write that also includes all earlier changes that were delayed or lost. A
// real kubelet sends whole statuses, and never an older one after a newer one.
func (w *worker) orderedWrite(c change) fakekit.Write {
	w.unwritten = append(w.unwritten, &c)
	due := func() int { return slices.Index(w.unwritten, &c) + 1 }
	write := w.status(func(content map[string]any, now time.Time) (changed bool) {
		for _, next := range w.unwritten[:due()] {
			changed = (*next)(content, now) || changed
		}
		return changed
	})
	do := write.Do
	write.Do = func() (*apiserver.Object, error) {
		written, err := do()
		if err == nil {
			w.unwritten = w.unwritten[due():]
		}
		return written, err
	}
	return write
}
