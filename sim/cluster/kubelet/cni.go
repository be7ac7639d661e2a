package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// CNI ADD polls every 500 ms, for at most 30 s, until the ports are installed. A failed sandbox is
// retried after 10 s, so one cycle takes 40 s (docs/reference/cluster.md#kubelet).
const (
	pollInterval = 500 * time.Millisecond
	addTimeout   = 30 * time.Second
	sandboxRetry = 10 * time.Second
)

// addNetwork starts CNI ADD.
func (w *worker) addNetwork() {
	w.setState(network)
	w.added = w.k.Gate.Elapsed()
	w.plug()
	if w.installed() {
		w.start()
		return
	}
	w.timer("CNI ADD timed out after "+addTimeout.String(), addTimeout, w.networkFailed)
}

// A talkativeNetwork is a Network whose CNI plug-in logs why CNI ADD timed out. Bug reports quote those lines.
type talkativeNetwork interface {
	TimeoutLog(pod, port string, after time.Duration) []string
}

func (w *worker) networkFailed() {
	if n, logs := w.k.o.Network.(talkativeNetwork); logs && len(w.ports) > 0 {
		for _, text := range n.TimeoutLog(w.pod.Ref.Key(), w.ports[0], addTimeout) {
			w.k.Gate.Note(engine.Note{Process: ProcessName, Source: lockstep.SourceLog, Op: "error", Text: text})
		}
	}
	w.setState(retrying)
	w.unplug()
	w.timer("sandbox retry after "+sandboxRetry.String(), sandboxRetry, w.addNetwork)
}

// networkChanged schedules the first poll that will see the installed ports. Polls that would see
// no change are skipped.
func (w *worker) networkChanged() {
	if w.state != network || w.poll != nil || !w.installed() {
		return
	}
	now := w.k.Gate.Elapsed()
	next := w.added + (now-w.added+pollInterval-1)/pollInterval*pollInterval
	if next >= w.added+addTimeout {
		return
	}
	w.poll = w.k.Timer(w.pod.Ref, "CNI ADD poll", next-now, func() {
		w.poll = nil
		if w.installed() {
			w.start()
		}
	})
}

func (w *worker) installed() bool {
	return !slices.ContainsFunc(w.ports, func(port string) bool {
		return !w.k.o.Network.Installed(port, w.pod.NodeName)
	})
}

func (w *worker) plug() {
	w.ports = w.k.o.Network.PortsOf(w.pod)
	for _, port := range w.ports {
		w.k.o.Network.Plug(port, w.pod.NodeName)
	}
}

func (w *worker) unplug() {
	for _, port := range w.ports {
		w.k.o.Network.Unplug(port, w.pod.NodeName)
	}
	w.ports = nil
}
