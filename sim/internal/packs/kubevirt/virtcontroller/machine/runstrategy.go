package machine

import (
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// syncRunStrategy starts or stops the VMI (kubevirt.md#run-strategies).
func (p *reconciliation) syncRunStrategy(strategy string) fakekit.Plan {
	switch decide(strategy, fakekit.String(p.content, "status", "runStrategy"), p.vmi, p.next()) {
	case start:
		return p.start(strategy)
	case startGated:
		if left := startBackoffLeft(p.content, p.Gate.Wall()); left > 0 {
			p.queue.AddAfter(p.key, left, "start failure back-off")
			return p.afterRunStrategy()
		}
		return p.start(strategy)
	case stop:
		return p.stop(p.afterStop)
	case stopAndStart:
		return p.stop(p.requestStart)
	case unhalt:
		return p.unhalt()
	case unknown:
		return p.updateStatus(&syncError{failedCreate, fmt.Errorf("unknown runstrategy: %s", strategy)})
	case notAReceiver:
		return p.updateStatus(&syncError{failedCreate, errors.New("the instance does not wait for a migration")})
	}
	return p.afterRunStrategy()
}

// next returns the VM's first state change request, or nil.
func (p *reconciliation) next() *facts.StateChange {
	requests := facts.StateChanges(p.content)
	if len(requests) == 0 {
		return nil
	}
	return &requests[0]
}

func (p *reconciliation) afterStop(failure *syncError) fakekit.Plan {
	if failure != nil {
		return p.updateStatus(failure)
	}
	return p.afterRunStrategy()
}

// requestStart requests the next start of a VM under RerunOnFailure.
func (p *reconciliation) requestStart(failure *syncError) fakekit.Plan {
	if failure != nil {
		return p.updateStatus(failure)
	}
	return p.addStartRequest(func(err error) fakekit.Plan {
		if err != nil {
			return p.updateStatus(&syncError{failedDelete, fmt.Errorf("failed to patch VM with start action: %w", err)})
		}
		return p.afterRunStrategy()
	})
}

// addStartRequest appends a start request with a patch that has no test operation. Only the status
// is taken from the response, so the working copy keeps its old resourceVersion and any status
// write later in this reconcile conflicts.
func (p *reconciliation) addStartRequest(next func(error) fakekit.Plan) fakekit.Plan {
	list, _ := fakekit.Field(p.content, "status", "stateChangeRequests").([]any)
	list = append(append([]any{}, list...), map[string]any{"action": facts.ActionStart})
	ops := []fakekit.Op{{Op: "add", Path: "/status/stateChangeRequests", Value: list}}
	return fakekit.Then(p.PatchJSON(p.vm.Ref, ops, fakekit.Status), func(patched *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return next(failed)
		}
		p.content["status"] = fakekit.Field(patched.Content(), "status")
		return next(nil)
	})
}

// unhalt changes a halted VM's strategy to Always, which is what a start request means in the old
// API. As in KubeVirt, the reconcile fails even if the write succeeds; the write's event or the
// retry continues the work.
func (p *reconciliation) unhalt() fakekit.Plan {
	content := fakekit.Edit(p.content)
	if fakekit.String(content, "spec", "runStrategy") != "" {
		fakekit.Set(content, facts.RunAlways, "spec", "runStrategy")
	} else {
		fakekit.Set(content, true, "spec", "running")
	}
	return fakekit.Then(p.Update(p.vm.Ref, content, ""), func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed == nil {
			failed = errUnhalted
		}
		return p.updateStatus(&syncError{failedCreate, fmt.Errorf("failure while starting VMI: %w", failed)})
	})
}

var errUnhalted = errors.New("the run strategy was changed from Halted")

// An action is what the run strategy requires next.
type action int

const (
	nothing      action = iota
	start               // create the VMI
	startGated          // create the VMI once the start failure back-off has expired
	stop                // delete the VMI
	stopAndStart        // delete the VMI and request another start
	unhalt              // change the strategy from Halted to Always
	unknown             // the strategy is not recognized
	notAReceiver        // a VMI exists but is not waiting to receive a migration
)

// decide returns the action that a run strategy requires for a VMI (kubevirt.md#run-strategies).
// last is the strategy recorded in the status, and next is the first state change request, if any.
func decide(strategy, last string, vmi *facts.VMI, next *facts.StateChange) action {
	stopAsked := vmi != nil && next != nil && next.Action == facts.ActionStop && next.UID == vmi.UID
	startAsked := next != nil && next.Action == facts.ActionStart
	switch strategy {
	case facts.RunAlways:
		return decideAlways(vmi, stopAsked)
	case facts.RunRerunOnFailure:
		return decideRerun(vmi, stopAsked, startAsked || last != strategy)
	case facts.RunManual:
		return pick(vmi == nil && startAsked, start, pick(stopAsked, stop, nothing))
	case facts.RunHalted:
		return pick(vmi != nil, stop, pick(startAsked, unhalt, nothing))
	case facts.RunOnce:
		return pick(vmi == nil, start, nothing)
	case facts.RunWaitAsReceiver:
		receiver := vmi == nil || vmi.Annotation(facts.AnnotationReceiver) == "true" || vmi.State != nil && vmi.State.Completed
		return pick(vmi == nil, start, pick(receiver, nothing, notAReceiver))
	}
	return unknown
}

func decideAlways(vmi *facts.VMI, stopAsked bool) action {
	if vmi == nil {
		return startGated
	}
	return pick(stopAsked || vmi.Final(), stop, nothing)
}

func decideRerun(vmi *facts.VMI, stopAsked, startAsked bool) action {
	switch {
	case vmi == nil:
		return pick(startAsked, startGated, nothing)
	case vmi.Deleting:
		return nothing
	case vmi.Phase == facts.PhaseFailed:
		return stopAndStart
	}
	return pick(stopAsked || vmi.Final(), stop, nothing)
}

func pick(condition bool, then, otherwise action) action {
	if condition {
		return then
	}
	return otherwise
}
