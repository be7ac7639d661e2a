package state

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A key lacks back-off if it is retried BurstRetries times within BurstWindow. client-go's default limiter takes more than
// an hour for that many retries, and a fixed delay of 100 ms takes just too long.
const (
	BurstRetries = 20
	BurstWindow  = 2 * time.Second
)

// A RetryBurst is a series of failed attempts, each of which has requeued the key for the next.
type RetryBurst struct {
	Process, Queue, Key string
	// From and To are when the first and the last attempt of the series began.
	From, To time.Duration
	// Failed is the index of the step at which a request of the last attempt has failed, or -1 if that attempt has only asked
	// for a rate-limited retry.
	Failed int
}

// An attempt is the latest reconcile of a key.
type attempt struct {
	get *engine.Note
	// failed is the step of the attempt's last failed request, or -1.
	failed int
	// requeued reports that the key was added with a delay since the attempt began, limited that the rate limiter has chosen
	// that delay, and woken that the key was added at once.
	requeued, limited, woken bool
	// starts holds when this attempt and those of its series began.
	starts []time.Duration
}

// FirstRetryBurst returns the first burst of a run, or nil. The key of a burst is retried without back-off.
//
// Suppose that a reconciler answers every error with RequeueAfter: 10ms. While the API server is down, it then sends 90
// requests a second for each object. That is too few for a hot loop, and stops with the outage. The operations of the queue
// show it all the same: each attempt fails, requeues its own key, and is followed at once by the next.
func FirstRetryBurst(t *engine.Trace) *RetryBurst {
	latest := map[[3]string]*attempt{}
	for i := range t.Notes {
		n := &t.Notes[i]
		key := [3]string{n.Process, n.Source, n.Key}
		a := latest[key]
		switch {
		case n.Op == protocol.QueueGet:
			next := &attempt{get: n, failed: -1}
			if a != nil && (a.limited || a.failed >= 0 && a.requeued) && !a.woken {
				next.starts = a.starts[max(0, len(a.starts)-BurstRetries):]
			}
			next.starts, latest[key] = append(next.starts, n.At), next
			if len(next.starts) > BurstRetries && n.At-next.starts[0] < BurstWindow {
				return &RetryBurst{Process: n.Process, Queue: n.Source, Key: n.Key, From: next.starts[0], To: n.At, Failed: a.failed}
			}
		case a == nil:
		case n.Op == protocol.QueueAdd:
			a.woken = true
		case n.Op == protocol.QueueAddAfter || n.Op == protocol.QueueRateLimited:
			a.requeued, a.limited = true, n.Op == protocol.QueueRateLimited
		case n.Op == protocol.QueueDone:
			a.failed = lastFailure(t, a.get, n.After)
		}
	}
	return nil
}

// HasFailedReconcile reports whether a reconcile of one of the processes has had a failed request, or has asked for a
// rate-limited retry. Only such a reconcile can begin a burst.
func HasFailedReconcile(t *engine.Trace, processes []string) bool {
	gets := map[[3]string]*engine.Note{}
	for i := range t.Notes {
		n := &t.Notes[i]
		if n.Op == "" || !slices.Contains(processes, n.Process) {
			continue
		}
		switch key := [3]string{n.Process, n.Source, n.Key}; n.Op {
		case protocol.QueueGet:
			gets[key] = n
		case protocol.QueueRateLimited:
			return true
		case protocol.QueueDone:
			if gets[key] != nil && lastFailure(t, gets[key], n.After) >= 0 {
				return true
			}
		}
	}
	return false
}

// lastFailure returns the last step before to at which a request fails for the reconcile that began with get, or -1. That an
// object is not found is an ordinary answer to a read. A run in real time names no workers, so there the whole process counts.
func lastFailure(t *engine.Trace, get *engine.Note, to int) int {
	for i := min(to, len(t.Steps)) - 1; i >= get.After; i-- {
		s := &t.Steps[i]
		if s.Point.Process == get.Process && s.Worker == get.Worker && s.Failed() && s.Point.Verb != "watch" && s.Status() != http.StatusNotFound {
			return i
		}
	}
	return -1
}
