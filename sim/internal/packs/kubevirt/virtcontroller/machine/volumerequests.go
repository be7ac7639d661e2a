package machine

import (
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var errNotRunning = errors.New("the VMI is not running")

// handleVolumeRequests applies status.volumeRequests to the VMI and then to the template, and continues with next
// (kubevirt.md#hot-plugged-volumes).
func (p *reconciliation) handleVolumeRequests(next func() fakekit.Plan) fakekit.Plan {
	requests := fakekit.Items(p.content, "status", "volumeRequests")
	if len(requests) == 0 {
		return next()
	}
	fail := func(err error) fakekit.Plan {
		return p.updateStatus(&syncError{volumeHotplugError, fmt.Errorf("handling volume requests: %w", err)})
	}
	writes, err := p.plugIntoInstance(requests)
	if err != nil {
		return fail(err)
	}
	edited := fakekit.Edit(p.content)
	fakekit.Set(edited, hotplug.WithRequests(fakekit.Map(p.content, "spec", "template", "spec"), requests...), "spec", "template", "spec")
	writes = append(writes, p.Update(p.vm.Ref, edited, ""))
	return fakekit.Plan{Writes: writes, Next: func(updated *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return fail(failed)
		}
		status := p.content["status"] // this reconcile may have set a condition, which the update has not stored
		p.content = fakekit.Edit(updated.Content())
		p.content["status"] = status
		return next()
	}}
}

// plugIntoInstance returns the patch that applies the requests to the VMI, if one is needed. In a real cluster, virt-api
// sends that patch on behalf of virt-controller.
func (p *reconciliation) plugIntoInstance(requests []map[string]any) ([]fakekit.Write, error) {
	if p.vmi == nil || p.vmi.Deleting {
		return nil, nil
	}
	before := fakekit.Map(p.vmi.Content(), "spec")
	after := hotplug.WithRequests(before, requests...)
	if fakekit.Equal(before, after) {
		return nil, nil
	}
	if p.vmi.Phase != facts.PhaseRunning {
		return nil, errNotRunning
	}
	return []fakekit.Write{p.PatchJSON(p.vmi.Ref, fakekit.Replace("/spec", before, after), "")}, nil
}

// trimVolumeRequests removes the requests that the template already fulfils.
func (p *reconciliation) trimVolumeRequests() {
	spec := fakekit.Map(p.content, "spec", "template", "spec")
	var open []any
	for _, request := range fakekit.Items(p.content, "status", "volumeRequests") {
		if !fakekit.Equal(spec, hotplug.WithRequests(spec, request)) {
			open = append(open, request)
		}
	}
	fakekit.SetList(p.content, open, "status", "volumeRequests")
}
