package machine

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

const conditionRestartRequired = "RestartRequired"

const messageRestart = "a non-live-updatable field was changed in the template spec"

// compareWithStart sets RestartRequired if the template has changed since the VMI started in a way
// that cannot be applied live (kubevirt.md#restart-required). v1.6.2 only sets the condition; newer
// versions also clear it.
func (p *reconciliation) compareWithStart() (required bool) {
	if p.specAtStart == nil {
		return false
	}
	before, now := fakekit.Map(p.specAtStart, "template", "spec"), fakekit.Map(p.content, "spec", "template", "spec")
	if !p.Stage {
		now = hotplug.WithoutVolumes(now)
		before = withLiveUpdates(hotplug.WithoutVolumes(before), now)
	}
	if fakekit.Equal(withoutEmpty(before), withoutEmpty(now)) {
		if p.Head {
			fakekit.RemoveCondition(p.content, conditionRestartRequired)
		}
		return false
	}
	p.requireRestart(messageRestart)
	return true
}

func (p *reconciliation) requireRestart(message string) {
	fakekit.UpdateCondition(p.content, fakekit.NewCondition(p.Gate.Wall(), conditionRestartRequired, "True", "", message))
}

// liveFields are the modelled fields, besides CPU and memory, that can be updated live
// (kubevirt.md#live-updates).
var liveFields = []string{"nodeSelector", "affinity", "tolerations"}

// withLiveUpdates returns the old spec ("before") with its live-updatable fields taken from the
// current spec ("now").
func withLiveUpdates(before, now map[string]any) map[string]any {
	merged := fakekit.Edit(before)
	take := func(path ...string) {
		if value := fakekit.Field(now, path...); value != nil {
			fakekit.Set(merged, value, path...)
		} else {
			fakekit.Remove(merged, path...)
		}
	}
	for _, field := range liveFields {
		take(field)
	}
	if fakekit.Map(before, "domain", "cpu") != nil && fakekit.Map(now, "domain", "cpu") != nil {
		take("domain", "cpu", "sockets")
	}
	if fakekit.Field(now, "domain", "memory", "guest") != nil {
		take("domain", "memory", "guest")
	}
	return merged
}

// withoutEmpty returns spec without its empty top-level lists and maps, which are equivalent to
// absent ones.
func withoutEmpty(spec map[string]any) map[string]any {
	out := map[string]any{}
	for name, value := range spec {
		if !empty(value) {
			out[name] = value
		}
	}
	return out
}

// empty reports whether value is nil, an empty list or an empty map.
func empty(value any) bool {
	switch x := value.(type) {
	case nil:
		return true
	case []any:
		return len(x) == 0
	case map[string]any:
		return len(x) == 0
	}
	return false
}

// restartUnscheduled implements a feature of Deckhouse's KubeVirt fork: a VM that requires a
// restart and whose VMI is not scheduled yet restarts immediately (kubevirt.md#deckhouses-fork). It
// writes a start request and then deletes the VMI. A reconcile that sees the request but not the
// deletion may drop the request.
func (p *reconciliation) restartUnscheduled() fakekit.Plan {
	condition := fakekit.Condition(p.content, conditionRestartRequired)
	unscheduled := p.vmi != nil && (p.vmi.Unprocessed() || p.vmi.Phase == facts.PhaseScheduling)
	if !p.Fork() || !unscheduled || fakekit.String(condition, "status") != "True" {
		return p.updateStatus(nil)
	}
	if endsWithStart(facts.StateChanges(p.content)) {
		return p.stopUnscheduled(nil)
	}
	return p.addStartRequest(p.stopUnscheduled)
}

// endsWithStart reports whether the last state change request is a start request.
func endsWithStart(requests []facts.StateChange) bool {
	return len(requests) > 0 && requests[len(requests)-1].Action == facts.ActionStart
}

func (p *reconciliation) stopUnscheduled(failed error) fakekit.Plan {
	if failed != nil {
		return p.updateStatus(&syncError{failedUpdate, fmt.Errorf("adding a start request: %w", failed)})
	}
	return p.stop(func(failure *syncError) fakekit.Plan {
		if failure != nil {
			failure.reason = failedUpdate
		}
		return p.updateStatus(failure)
	})
}
