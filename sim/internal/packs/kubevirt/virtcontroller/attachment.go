package virtcontroller

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var errNoAttachment = errors.New("the target pod has no attachment pod for the hot-plugged volumes")

// attachment returns the cached attachment pod of the target pod, or nil.
func (p *reconciliation) attachment() *facts.Pod {
	if pods := hotplug.PodsOf(p.Pods, p.target); len(pods) > 0 {
		return pods[0]
	}
	return nil
}

// lacksAttachment reports whether the target pod needs an attachment pod and has none.
func (p *reconciliation) lacksAttachment() bool {
	return hotplug.IsUsedBy(p.vmi) && p.attachment() == nil
}

// createAttachment brings the VMI's hot-plugged volumes to the target node (kubevirt.md#migration-with-hot-plugged-volumes).
func (p *reconciliation) createAttachment() {
	p.createPod(hotplug.CreatePod(p.Fake, p.target, hotplug.Wanted(p.vmi), p.m))
}

// targetHasVolumes reports whether the hot-plugged volumes, if there are any, are available on the target node.
func (p *reconciliation) targetHasVolumes() bool {
	return !hotplug.IsUsedBy(p.vmi) || hotplug.IsReady(p.attachment())
}

func (p *reconciliation) attachmentEnded() bool {
	pod := p.attachment()
	return pod != nil && pod.Final()
}
