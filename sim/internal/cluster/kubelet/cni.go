package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// CNI ADD polls every 500 ms, for at most 30 s, until the ports are installed. A failed sandbox is
// retried after 10 s, so one cycle takes 40 s.
const (
	pollInterval = 500 * time.Millisecond
	addTimeout   = 30 * time.Second
	sandboxRetry = 10 * time.Second
)

// addPorts continues CNI ADD for a pod that has its addresses.
func (w *worker) addPorts() {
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
		w.logErrors(n.TimeoutLog(w.pod.Ref.Key(), w.ports[0], addTimeout))
	}
	w.retrySandbox()
}

func (w *worker) logErrors(lines []string) {
	for _, text := range lines {
		w.k.Gate.Note(engine.Note{Process: ProcessName, Source: protocol.SourceLog, Op: "error", Text: text})
	}
}

func (w *worker) retrySandbox() {
	w.setState(retrying)
	w.unplug()
	w.timer("sandbox retry after "+sandboxRetry.String(), sandboxRetry, w.addNetwork)
}

// networkChanged schedules the first poll that will see the installed ports.
func (w *worker) networkChanged() {
	if w.state != network || !w.installed() {
		return
	}
	w.schedulePoll("CNI ADD poll", pollInterval, addTimeout, func() {
		if w.installed() {
			w.start()
		}
	})
}

// schedulePoll schedules the next poll of the current wait, unless the wait times out first. Polls that would see no
// change are skipped, so that they do not fill the trace.
func (w *worker) schedulePoll(detail string, interval, timeout time.Duration, poll func()) {
	waited := w.k.Gate.Elapsed() - w.added
	if w.poll != nil || waited >= timeout {
		return
	}
	next := (waited + interval - 1) / interval * interval
	if next >= timeout {
		return
	}
	w.poll = w.k.Timer(w.pod.Ref, detail, next-waited, func() {
		w.poll = nil
		poll()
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
