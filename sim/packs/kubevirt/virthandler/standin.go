package virthandler

import (
	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/packs/internal/launcherpods"
)

// StandIn defines the fake virt-handlers for use in scenarios. Their launchers run in the fake
// kubelet's pods.
var StandIn = standin.Define(standin.Definition{Name: "virt-handler", Process: ProcessName, Stage: standin.ControlPlane},
	Options{Latency: DefaultLatency, Prepare: DefaultPrepare, Transfer: DefaultTransfer, Start: DefaultStart, Shutdown: DefaultShutdown},
	func(s *standin.Site, o Options) (standin.Process, error) {
		o.Launchers = launchersOn(standin.Offered[*kubelet.Kubelet](s))
		return New(s.Host, o)
	},
)

// launchersOn returns the launchers that k runs, or nil if k is nil.
func launchersOn(k *kubelet.Kubelet) Launchers {
	if k == nil {
		return nil
	}
	return launcherpods.On(k)
}
