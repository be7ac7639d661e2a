package suite

import "github.com/vmreplay/vmreplay/sim/internal/engine/capability"

// MissingToPass returns the missing capabilities without which a sound test may have failed in this run. No failure of the
// run is a verdict then, unless a fault has provoked it.
func (r *SuiteResult) MissingToPass() capability.MissingSet {
	if r.FailsForDataRaces() {
		return nil
	}
	needed := []capability.Capability{capability.FileWatchers, capability.LeakChecks, capability.OwnPorts, capability.OwnAssets, capability.SharedSetUp}
	if r.StartedPrograms() {
		needed = append(needed, capability.Certificates)
	}
	return r.Missing.Among(needed...)
}
