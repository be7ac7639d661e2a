package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// state is where a pod is on its node.
type state int

const (
	fresh    state = iota
	mounting       // a volume lacks its Secret or ConfigMap
	network        // CNI ADD waits for the ports
	retrying       // CNI ADD failed; the sandbox is tried again later
	active         // the containers start, run, and start again
	stopping       // SIGTERM was sent to all
	ended
)

// A worker takes care of one pod, as the kubelet's pod worker does.
type worker struct {
	k      *Kubelet
	pod    *standin.Pod
	state  state
	ports  []string
	added  time.Duration // when the present CNI ADD began
	poll   func()        // cancels the next poll of CNI ADD; nil if there is none
	timers []func()      // cancel what the present state waits for
	ip     string
	groups []*group // the containers, in the order of their start
	// detailed says that the containers may differ, and that their waiting is reported too.
	detailed  bool
	unwritten []*change     // of a detailed pod's status, the oldest first
	deadline  time.Duration // activeDeadlineSeconds; 0 if there are none
	expiry    func()        // cancels the wait for it
	expired   bool
	// signalled is when SIGTERM was sent, and allowed the grace period that counts.
	signalled, allowed time.Duration
	// waiting cancels what the program in the containers waits for; nil if it is nothing.
	waiting func()
	// deleting says that the final delete was sent.
	deleting bool
	// readying says that a write of the Ready condition is under way.
	readying bool
}

// update takes in a new revision of the pod.
func (w *worker) update(pod *standin.Pod) {
	w.pod = pod
	switch {
	case pod.Final() && w.state != ended:
		w.end()
	case pod.Phase == corev1.PodRunning && w.state <= active && !w.anyRegular(func(g *group) bool { return g.runs > 0 }):
		w.adopt()
	}
	w.syncDeadline()
	switch {
	case pod.Deleting:
		w.stop()
	case w.state == fresh:
		w.mount(0)
	case w.state == active:
		w.syncImages()
		w.syncResources()
		w.syncReady()
	}
}

// to enters a state; what the state before waited for no longer happens.
func (w *worker) setState(s state) {
	w.state = s
	if w.poll != nil {
		w.poll()
	}
	for _, cancel := range w.timers {
		cancel()
	}
	for _, g := range w.groups {
		g.cancel()
	}
	if s >= stopping {
		w.endDeadline()
	}
	w.poll, w.timers = nil, nil
	w.endWait()
}

func (w *worker) endWait() {
	if w.waiting != nil {
		w.waiting()
		w.waiting = nil
	}
}

func (w *worker) timer(detail string, delay time.Duration, run func()) {
	w.timers = append(w.timers, w.k.Timer(w.pod.Ref, detail, delay, run))
}

// adopt takes over a pod that runs already.
func (w *worker) adopt() {
	w.setState(active)
	w.ip = standin.String(w.pod.Content(), "status", "podIP")
	w.buildGroups()
	for _, g := range w.groups {
		g.adopt()
	}
	w.plug()
}

// start starts the containers of a pod that has its network.
func (w *worker) start() {
	w.setState(active)
	w.buildGroups()
	if w.detailed {
		w.reportPending()
	}
	w.advance()
}

func (w *worker) notifyExit(succeeded bool) {
	if w.k.programs != nil {
		w.k.programs.Exited(w.pod, succeeded)
	}
}
