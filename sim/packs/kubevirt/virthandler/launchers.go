package virthandler

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
)

// A launcher exits by itself if its domain does not start within 240 s plus a jitter of up to 120 s
// (kubevirt.md#launcher-pods).
const (
	machineWait   = 240 * time.Second
	machineSpread = 120 // maximum jitter in seconds
)

// pods implements Launchers on top of the fake kubelet.
type pods struct {
	*kubelet.Kubelet
	exited func(pod *standin.Pod, succeeded bool)
}

// launchersOn returns the launchers that k runs, or nil if k is nil.
func launchersOn(k *kubelet.Kubelet) Launchers {
	if k == nil {
		return nil
	}
	return &pods{Kubelet: k}
}

// OnExit implements Launchers. Launchers start waiting for their domains only after this call,
// because without a virt-handler no domain would ever start.
func (p *pods) OnExit(f func(pod *standin.Pod, succeeded bool)) {
	p.exited = f
	p.Tell(programs{p})
}

// Find implements Launchers.
func (p *pods) Find(vmi, node string) string {
	return p.Kubelet.Find(node, func(pod *standin.Pod) bool { return facts.InstanceUID(pod) == vmi })
}

// Started implements Launchers. The launcher stops waiting for its domain.
func (p *pods) Started(pod string) { p.EndWait(pod) }

// programs receives the kubelet's notifications that a launcher started or exited.
type programs struct{ *pods }

func (p programs) Exited(pod *standin.Pod, succeeded bool) { p.exited(pod, succeeded) }

func (p programs) Started(pod *standin.Pod) {
	if pod.Label(facts.LabelApp) != facts.Launcher {
		return
	}
	key := pod.Key()
	p.Wait(key, "no machine after "+machineWait.String(), machineWait, func() {
		spread := time.Duration(p.Gate.Rand().IntN(machineSpread+1)) * time.Second
		p.Wait(key, "no machine after "+(machineWait+spread).String(), spread, func() { p.Exit(key, false) })
	})
}

// StandIn defines the fake virt-handlers for use in scenarios. Their launchers run in the fake
// kubelet's pods.
var StandIn = standin.Define(standin.Definition{Name: "virt-handler", Process: ProcessName, Stage: standin.ControlPlane},
	Options{Latency: DefaultLatency, Prepare: DefaultPrepare, Transfer: DefaultTransfer, Start: DefaultStart, Shutdown: DefaultShutdown},
	func(s *standin.Site, o Options) (standin.Process, error) {
		o.Launchers = launchersOn(standin.Offered[*kubelet.Kubelet](s))
		return New(s.Host, o)
	},
)
