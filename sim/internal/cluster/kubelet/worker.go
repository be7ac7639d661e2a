package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/ipam"
)

// A state is the lifecycle state of a pod on its node.
type state int

const (
	fresh      state = iota
	mounting         // a volume's Secret or ConfigMap is missing
	addressing       // CNI ADD waits for the addresses
	network          // CNI ADD waits for the ports
	retrying         // CNI ADD failed; the sandbox will be retried
	active           // the containers start, run and restart
	stopping         // all containers got SIGTERM
	ended
)

// A worker manages one pod, like the kubelet's pod worker.
type worker struct {
	k      *Kubelet
	pod    *fakekit.Pod
	state  state
	ports  []string
	added  time.Duration // when the current wait of CNI ADD started
	poll   func()        // cancels the next poll of CNI ADD; nil if there is none
	timers []func()      // functions that cancel the timers of the current state
	ips    []string      // the pod's addresses, with the primary one first
	groups []*group      // the containers in start order
	// addressWait says how the pod waits in the state addressing.
	addressWait *ipam.AddressWait
	// detailed is set if the pod's containers may behave differently from each other. Their waiting
	// states are then reported too.
	detailed  bool
	unwritten []*change // status changes not yet written, oldest first; used only if the field detailed is set
	backlog   backlog
	deadline  time.Duration // activeDeadlineSeconds; 0 if unset
	expiry    func()        // cancels the deadline timer
	expired   bool
	// signalled is when SIGTERM was sent, and allowed is the grace period in effect.
	signalled, allowed time.Duration
	// waiting cancels the timer of Kubelet.Wait; nil if there is none.
	waiting func()
	// deleting is set once the final delete was sent.
	deleting bool
	// readying is set while a write of the Ready condition is pending.
	readying bool
	// reported is the latest generation that a status write covers or will cover; 0 before the first.
	reported int64
}

// update processes a new revision of the pod.
func (w *worker) update(pod *fakekit.Pod) {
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
	case w.state == addressing:
		w.syncAddressWait()
	case w.state == active:
		w.syncAddresses()
		w.syncImages()
		w.syncResources()
		w.syncHeld()
		w.syncReady()
		w.syncGeneration()
	}
}

// setState enters a state and cancels the timers of the previous one.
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

// adopt takes over a pod that is already running.
func (w *worker) adopt() {
	w.setState(active)
	w.ips = nil
	if ip := fakekit.String(w.pod.Content(), "status", "podIP"); ip != "" {
		w.ips = []string{ip}
	}
	w.reported, _ = fakekit.Int(w.pod.Content(), "status", "observedGeneration")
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
