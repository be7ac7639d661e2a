package kubelet

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// syncDeadline updates the timer for activeDeadlineSeconds, which can be set or lowered at any
// time.
func (w *worker) syncDeadline() {
	n, _ := fakekit.Int(w.pod.Content(), "spec", "activeDeadlineSeconds")
	if seconds(n) == w.deadline || w.state >= stopping {
		return
	}
	w.endDeadline()
	w.deadline = seconds(n)
	since := fakekit.Time(w.pod.Content(), "status", "startTime")
	if since.IsZero() {
		since = w.k.Gate.Wall()
	}
	left := max(0, since.Add(w.deadline).Sub(w.k.Gate.Wall()))
	w.expiry = w.k.Timer(w.pod.Ref, "deadline exceeded", left, func() {
		w.expired = true
		w.terminate()
	})
}

func (w *worker) endDeadline() {
	if w.expiry != nil {
		w.expiry()
		w.expiry = nil
	}
}

// expiredStatus sets the real kubelet's reason and message for an exceeded deadline.
func expiredStatus(content map[string]any) {
	fakekit.Set(content, "DeadlineExceeded", "status", "reason")
	fakekit.Set(content, "Pod was active on the node longer than the specified deadline", "status", "message")
}
