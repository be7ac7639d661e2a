package virthandler

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/launcherpods"
)

// Fake defines the fake virt-handlers for use in scenarios. Their launchers run in the fake
// kubelet's pods.
var Fake = fakekit.Define(fakekit.Definition{Name: "virt-handler", Process: ProcessName, Stage: fakekit.ControlPlane},
	Options{Latency: DefaultLatency, Prepare: DefaultPrepare, Transfer: DefaultTransfer, Start: DefaultStart, Shutdown: DefaultShutdown},
	func(s *fakekit.Site, o Options) (fakekit.Process, error) {
		o.Launchers = launchersOn(fakekit.Offered[*kubelet.Kubelet](s))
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
