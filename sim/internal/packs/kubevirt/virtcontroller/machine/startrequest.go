package machine

import "github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"

// The real controller reads its cache as soon as an event arrives, whereas the fake first waits for its latency. The fake
// alone would therefore miss a VMI that is deleted within that time, keep the start request, and create VMIs for ever.
// This file remembers such a VMI until the next reconcile (kubevirt.md#start-and-stop-requests).

// noteCreation records that a new VMI fulfils the first request of its VM, if that is a start request.
func (c *Controller) noteCreation(vm *facts.VM, vmi *facts.VMI) {
	requests := facts.StateChanges(vm.Content())
	if len(requests) > 0 && fulfilsStart(requests[0], vmi) {
		c.started[vm.Key()] = true
	}
}

// trimFulfilledStart removes a start request whose VMI has ended or been deleted since its creation was noted.
func (p *reconciliation) trimFulfilledStart() {
	next := p.next()
	isStart := next != nil && next.Action == facts.ActionStart
	if p.wasStarted && isStart && !fulfilsStart(*next, p.vmi) {
		p.trim()
	}
}

func fulfilsStart(request facts.StateChange, vmi *facts.VMI) bool {
	return request.Action == facts.ActionStart && vmi != nil && !vmi.Deleting && !vmi.Final()
}
