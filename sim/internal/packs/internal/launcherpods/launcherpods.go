// Package launcherpods simulates the virt-launcher process in the pods of the fake kubelet.
package launcherpods

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A launcher exits by itself if its domain does not start within 240 s plus a jitter of up to 120 s
// (kubevirt.md#launcher-pods).
const (
	machineWait   = 240 * time.Second
	machineSpread = 120 // maximum jitter in seconds
)

// LauncherPods implements virthandler.Launchers on top of the fake kubelet.
type LauncherPods struct {
	*kubelet.Kubelet
	exited func(pod *fakekit.Pod, succeeded bool)
}

// On returns the launchers that k runs.
func On(k *kubelet.Kubelet) *LauncherPods { return &LauncherPods{Kubelet: k} }

// OnExit implements virthandler.Launchers. Launchers start waiting for their domains only after this call,
// because without a virt-handler no domain would ever start.
func (p *LauncherPods) OnExit(f func(pod *fakekit.Pod, succeeded bool)) {
	p.exited = f
	p.Tell(programs{p})
}

// Find implements virthandler.Launchers.
func (p *LauncherPods) Find(vmi, node string) string {
	return p.Kubelet.Find(node, func(pod *fakekit.Pod) bool { return facts.InstanceUID(pod) == vmi })
}

// Started implements virthandler.Launchers. The launcher stops waiting for its domain.
func (p *LauncherPods) Started(pod string) { p.EndWait(pod) }

// programs receives the kubelet's notifications that a launcher started or exited.
type programs struct{ *LauncherPods }

func (p programs) Exited(pod *fakekit.Pod, succeeded bool) { p.exited(pod, succeeded) }

func (p programs) Started(pod *fakekit.Pod) {
	if pod.Label(facts.LabelApp) != facts.Launcher {
		return
	}
	key := pod.Key()
	p.Wait(key, "no machine after "+machineWait.String(), machineWait, func() {
		spread := time.Duration(p.Gate.Rand().IntN(machineSpread+1)) * time.Second
		p.Wait(key, "no machine after "+(machineWait+spread).String(), spread, func() { p.Exit(key, false) })
	})
}
