package kubelet

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// relist is the interval at which the kubelet checks the containers of its node.
const relist = time.Second

// These constants define the back-off of crashing containers.
const (
	firstBackoff = 10 * time.Second
	maxBackoff   = 5 * time.Minute
	backoffReset = 2 * maxBackoff // a container that runs this long resets its back-off
)

// backoff returns the restart delay after the given number of consecutive crashes. The first
// restart is immediate.
func backoff(crashes int) time.Duration {
	if crashes <= 1 {
		return 0
	}
	return min(firstBackoff<<min(crashes-2, 10), maxBackoff)
}

// exit records that the containers exited on their own.
func (g *group) exit(code int) {
	g.setStage(exited)
	g.code = code
	now := g.w.k.Gate.Elapsed()
	delay := (now+relist)/relist*relist - now
	g.timer("exited (relist "+relist.String()+")", delay, g.ended)
}

// ended handles the exit of the containers: it restarts them, continues with the next ones, or
// terminates the pod.
func (g *group) ended() {
	w := g.w
	if !w.pod.Deleting && g.restarts() {
		g.restart()
		return
	}
	g.setStage(done)
	if g.role() == initial && g.code != 0 || !w.anyRegular(func(g *group) bool { return g.stage != done }) {
		w.terminate()
		if w.state == stopping { // sidecars are still stopping
			g.report(g.endedState())
		}
		return
	}
	g.unblockNext()
	g.report(g.endedState())
}

// restarts reports whether the containers are restarted after they exit.
func (g *group) restarts() bool {
	policy := corev1.RestartPolicy(fakekit.String(g.w.pod.Content(), "spec", "restartPolicy"))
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

// restart restarts the containers, after a back-off if one is due.
func (g *group) restart() {
	if g.w.k.Gate.Elapsed()-g.began >= backoffReset {
		g.crashes = 0
	}
	g.crashes++
	delay := backoff(g.crashes)
	g.setStage(starting)
	if delay == 0 {
		g.report(crashedState(g.code, "ContainerCreating", ""))
		g.launch()
		return
	}
	pod, code := g.w.pod, g.code
	g.report(func(c map[string]any, now time.Time) {
		message := fmt.Sprintf("back-off %s restarting failed container=%s pod=%s_%s(%s)", delay, c["name"], pod.Ref.Name, pod.Ref.Namespace, pod.UID)
		crashedState(code, "CrashLoopBackOff", message)(c, now)
	})
	g.wait("back-off "+delay.String(), delay, g.launch)
}

// kill stops this group's containers while the pod keeps running.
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
