package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// relist is how often the kubelet looks at the containers of its node
// (kubernetes.md#kubelet).
const relist = time.Second

// Back-off of containers that end again and again (kubernetes.md#kubelet).
const (
	firstBackoff = 10 * time.Second
	maxBackoff   = 5 * time.Minute
	backoffReset = 2 * maxBackoff // after so long a run it begins anew
)

// backoff is how long containers wait that have ended so often in a row: the first time not.
func backoff(crashes int) time.Duration {
	if crashes <= 1 {
		return 0
	}
	return min(firstBackoff<<min(crashes-2, 10), maxBackoff)
}

// exit is the end of the containers by themselves.
func (g *group) exit(code int) {
	g.setStage(exited)
	g.code = code
	now := g.w.k.Gate.Elapsed()
	delay := (now+relist)/relist*relist - now
	g.timer("exited (relist "+relist.String()+")", delay, g.ended)
}

// ended decides what follows the end of the containers.
func (g *group) ended() {
	w := g.w
	if !w.pod.Deleting && g.restarts() {
		g.restart()
		return
	}
	g.setStage(done)
	if g.role() == initial && g.code != 0 || !w.anyRegular(func(g *group) bool { return g.stage != done }) {
		w.terminate()
		if w.state == stopping { // sidecars take their time
			g.report(g.endedState())
		}
		return
	}
	g.unblockNext()
	g.report(g.endedState())
}

// restarts says whether the containers are started again after their end.
func (g *group) restarts() bool {
	policy := corev1.RestartPolicy(standin.String(g.w.pod.Content(), "spec", "restartPolicy"))
	switch {
	case g.role() == sidecar:
		return true
	case policy == corev1.RestartPolicyNever:
		return false
	case policy == corev1.RestartPolicyOnFailure, g.role() == initial:
		return g.code != 0
	}
	return true
}

// restart starts the containers again, sooner or later.
func (g *group) restart() {
	if g.w.k.Gate.Elapsed()-g.began >= backoffReset {
		g.crashes = 0
	}
	g.crashes++
	delay := backoff(g.crashes)
	g.setStage(starting)
	if delay == 0 {
		g.report(crashedState(g.code, "ContainerCreating"))
		g.launch()
		return
	}
	g.report(crashedState(g.code, "CrashLoopBackOff"))
	g.wait("back-off "+delay.String(), delay, g.launch)
}

// kill stops the containers of a pod that goes on.
func (g *group) kill(grace time.Duration, then func()) {
	g.setStage(terminating)
	takes, inTime := g.stopsWithin(grace)
	g.timer("stopped", takes, func() {
		g.code = killed
		if inTime {
			g.code = interrupted
		}
		if g.role() == regular && !g.w.runs() {
			g.w.notifyExit(false)
		}
		then()
	})
}
