package try

import (
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// reached returns how much of the operator's reconcile code a run reached. r may be nil.
func (s *session) reached(r *sim.Result) int {
	if r == nil {
		return 0
	}
	distinct := map[int]bool{}
	for _, b := range r.Branches {
		distinct[b.Number] = true
	}
	return len(distinct)
}

// ready reports whether a sample became ready in a run, or if its status does not say, whether the operator
// acted on it and its workloads became ready. run may be nil.
func (s *session) ready(sample *discover.Sample, run *engine.Trace) bool {
	return run != nil && diagnose.Readiness(sample, run).State.Exercised()
}

// coverageReport returns what the session has exercised.
func (s *session) coverageReport() *coverage.Report { return &coverage.Report{} }
