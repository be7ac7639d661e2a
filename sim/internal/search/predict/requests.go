package predict

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// failedRequests returns trials that each fail one request. The last request of a place comes first, because a later reconcile
// often repairs what an earlier one has done wrong.
func (r *FaultFreeRun) failedRequests() (reads, writes []trial) {
	steps := r.Trace.Steps
	writesChecked := map[[2]string]bool{} // by process and worker
	for i := range steps {
		if s := &steps[i]; r.isWrite(s) && changesAny(s, r.IsChecked) {
			writesChecked[[2]string{s.Point.Process, s.Worker}] = true
		}
	}
	for i := range slices.Backward(steps) {
		s := &steps[i]
		if !r.MayFault(s) || s.Point.Process == engine.User {
			continue
		}
		isNear := writesChecked[[2]string{s.Point.Process, s.Worker}]
		switch {
		case isRead(s):
			reads = append(reads, trial{fault.Schedule{failing(s)}, Place(s), distanceIf(isNear || r.IsChecked(objectOf(s)))})
		case isNear && r.isWrite(s) && canFail(s):
			writes = append(writes, trial{fault.Schedule{failing(s)}, Place(s), distanceIf(changesAny(s, r.IsChecked))})
		}
	}
	return reads, writes
}

// isRead reports whether a step reads objects from the API server. An informer repeats its own list, so only those of reconciles count.
func isRead(s *engine.Step) bool {
	isOfReconcile := s.Point.Verb == "list" && s.Worker != ""
	isGet := s.Point.Verb == "get" && s.Point.Kind != ""
	return isGet || isOfReconcile
}

// canFail is false for a call that is answered from the client's own memory, or that returns no error.
func canFail(s *engine.Step) bool { return failing(s).Effect != nil }

// failing returns the fault that rejects the request of a step. A call that does not use HTTP has no status, so its connection breaks.
func failing(s *engine.Step) engine.Fault {
	for _, effect := range []engine.Effect{fault.Status(http.StatusInternalServerError), fault.Reset(true)} {
		if f := possibleFault(s, func(e engine.Effect) bool { return e == effect }); f.Effect != nil {
			return f
		}
	}
	return engine.Fault{}
}

// possibleFault returns the first fault that a search may inject at a step, and whose effect is wanted. Otherwise its result has no effect.
func possibleFault(s *engine.Step, isWanted func(engine.Effect) bool) engine.Fault {
	moment := fault.Moment{Point: s.Point, Instant: s.Point.Verb == engine.VerbCall && s.At == s.Raised}
	for _, t := range moment.Try() {
		if isWanted(t.Effect) {
			return t.Fault
		}
	}
	return engine.Fault{}
}
