package reach

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// A requestType is what the reconciles of one queue ask for. Only a trial that sends a request can make that request fail, and a
// controller of Nodes, for example, may send none until a Node joins.
type requestType struct{ queue, verb, kind string }

// requestsByType groups the requests and calls of some processes.
func requestsByType(trace *engine.Trace, processes []string) map[requestType][]*engine.Step {
	queues := map[string]string{}
	for i := range trace.Notes {
		if n := &trace.Notes[i]; n.Op == protocol.QueueGet {
			queues[n.Worker] = n.Source
		}
	}
	all := map[requestType][]*engine.Step{}
	for i := range trace.Steps {
		if step := &trace.Steps[i]; slices.Contains(processes, step.Point.Process) && step.Point.Verb != engine.VerbDeliver {
			key := requestType{queues[step.Worker], step.Point.Verb, step.Point.Kind}
			all[key] = append(all[key], step)
		}
	}
	return all
}

// recordRequests sets newRequests, unless the trial has faults.
func (tr *trial) recordRequests() {
	if len(tr.schedule) > 0 {
		return
	}
	head := tr.runs[coverage.Head]
	for key := range requestsByType(head.Trace, head.Processes) {
		if !tr.sample.requests[key] {
			tr.sample.requests[key] = true
			tr.newRequests = append(tr.newRequests, key)
		}
	}
}

// sendsNewRequest reports whether one of some calls leads to one of the trial's new requests. trace has call stacks.
func (tr *trial) sendsNewRequest(trace *engine.Trace, calls []coverage.CallSite) bool {
	isInCall := func(step *engine.Step) bool {
		if step.Exchange == nil {
			return false
		}
		stack := callstack.ParseAll(step.Exchange.Callers)
		return slices.ContainsFunc(calls, func(c coverage.CallSite) bool { return c.IsIn(stack) })
	}
	requests := requestsByType(trace, tr.runs[coverage.Head].Processes)
	return slices.ContainsFunc(tr.newRequests, func(key requestType) bool { return slices.ContainsFunc(requests[key], isInCall) })
}
