package realrun

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/inject"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// FaultsOf returns RealCase.Faults for a schedule. The error names a fault that only the simulation can impose, such as a relist.
func FaultsOf(s races.Schedule) (all []wire.Fault, _ error) {
	for _, e := range s.Entries {
		for _, f := range e.Faults {
			to := wire.Fault{Test: e.Name, Point: f.Point, Delay: f.Delay}
			switch effect := f.Effect.(type) {
			case nil:
			case fault.LateReply:
				to.LateReply = effect.Lasts()
			case fault.Status:
				to.Status = int(effect)
			case fault.Lost:
				to.Lost = true
			case fault.ConcurrentWrite:
				to.ConcurrentWrite = true
			default:
				return nil, fmt.Errorf("%s: expected delay, lateReply, status, lost or concurrentWrite, found a fault that cannot be imposed on real envtest", f.Point)
			}
			all = append(all, to)
		}
	}
	return all, nil
}

// KindsOf returns RealCase.Kinds for the requests of simulated runs that have kept their traces. A trace lacks a request that
// is still delayed at the failure, so one of the runs should have no faults.
func KindsOf(simulated ...*suite.SuiteResult) map[string]string {
	kinds := map[string]string{}
	for _, r := range simulated {
		for _, t := range r.Tests {
			if t.Trace == nil {
				continue
			}
			for i := range t.Trace.Steps {
				if step := &t.Trace.Steps[i]; step.Exchange != nil && step.Point.Kind != "" {
					kinds[inject.ResourceOf(step.Exchange.Path)] = step.Point.Kind
				}
			}
		}
	}
	delete(kinds, "")
	return kinds
}
