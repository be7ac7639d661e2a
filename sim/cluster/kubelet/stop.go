package kubelet

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// Exit codes of containers that did not end by themselves.
const (
	killed      = 137 // SIGKILL
	interrupted = 143 // SIGTERM
)

// stop is the kubelet's part in a deletion: SIGTERM, the pod's last status, and
// the delete that makes the API server drop it (kubernetes.md#deletion-of-pods).
func (w *worker) stop() {
	switch {
	case w.state == ended:
		w.deletePod()
	case w.state == stopping:
		if w.detailed && w.grace() < w.allowed { // deleted again, with less patience
			w.awaitStop()
		}
	case !w.detailed && w.anyRegular(func(g *group) bool { return g.stage == exited }): // the relist ends it
	default:
		w.terminate()
	}
}

// terminate ends the pod, when all that still runs in it has stopped.
func (w *worker) terminate() {
	if !slices.ContainsFunc(w.groups, (*group).alive) {
		w.finish()
		return
	}
	w.signalled = w.k.Gate.Elapsed()
	w.awaitStop()
}

// awaitStop waits for the containers, and then for the sidecars from the last to the first.
func (w *worker) awaitStop() {
	w.setState(stopping)
	w.allowed = w.grace()
	var all time.Duration
	for _, g := range slices.Backward(w.groups) {
		if !g.alive() {
			continue
		}
		var from time.Duration
		if g.role() == sidecar {
			from = all
		}
		takes, inTime := g.stopsWithin(w.allowed - from)
		all, g.code = max(all, from+takes), killed
		if inTime {
			g.code = 0
		}
	}
	w.timer("containers stopped", max(0, w.signalled+all-w.k.Gate.Elapsed()), func() {
		if w.anyRegular((*group).alive) {
			w.notifyExit(!w.failed())
		}
		w.finish()
	})
}

// stopsWithin is how long the containers go on after SIGTERM, and whether they escape SIGKILL.
func (g *group) stopsWithin(grace time.Duration) (takes time.Duration, inTime bool) {
	takes = *cmp.Or(g.behaviour().Stops, &g.w.k.o.StopLatency)
	if takes == Never || takes > grace {
		return grace, false
	}
	return takes, true
}

// grace is how long the containers may take to stop.
func (w *worker) grace() time.Duration {
	n, ok := standin.Int(w.pod.Content(), "metadata", "deletionGracePeriodSeconds")
	if !ok {
		n, ok = standin.Int(w.pod.Content(), "spec", "terminationGracePeriodSeconds")
	}
	if !ok {
		n = corev1.DefaultTerminationGracePeriodSeconds
	}
	return seconds(n)
}

// failed says whether a pod whose containers are gone has failed. Sidecars have no say.
func (w *worker) failed() bool {
	return w.expired || w.anyRegular(func(g *group) bool { return g.stage < running || g.code != 0 })
}

// finish writes the last status of a pod whose containers are gone.
func (w *worker) finish() {
	w.end()
	if w.groups == nil {
		w.buildGroups() // it has not got its network
	}
	w.write(w.endedStatus, func(error) {
		if w.pod.Deleting {
			w.deletePod()
		}
	})
}

// end frees what the pod had on the node.
func (w *worker) end() {
	w.setState(ended)
	w.unplug()
}

// drop sends the final delete, once.
func (w *worker) deletePod() {
	if w.deleting {
		return
	}
	w.deleting = true
	var now int64
	w.k.Run([]standin.Write{w.k.Delete(w.pod.Ref, w.pod.UID, &now)}, nil)
}

// vanish is the end of a pod whose object is gone.
func (w *worker) podRemoved() {
	ran := w.state == active && w.anyRegular((*group).alive)
	w.end()
	if ran {
		w.notifyExit(false)
	}
}
