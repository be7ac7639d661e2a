package summary

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// capabilityNotes names the capabilities that a run's binary lacks, and says which of them may have caused its failure.
func capabilityNotes(r *session.SuiteRecord) (notes []string) {
	suspects := suspectedCapabilities(r)
	for _, c := range r.Missing {
		note := capability.MissingSet{c}.Explain()
		if suspects.Contains(c) {
			note = mayComeFromVmreplay + note
		}
		notes = append(notes, note)
	}
	return notes
}

// suspectedCapabilities returns the missing capabilities that can make a sound suite end as the run has.
func suspectedCapabilities(r *session.SuiteRecord) capability.MissingSet {
	if r.Passed() || r.Ending == suite.Interrupted {
		return nil
	}
	suspects := r.MissingToPass()
	if !r.HasVerdict() { // only a traced queue lets time pass when a key enqueues itself without a request
		suspects = append(suspects, capability.Profilers, capability.QueueTracing)
	}
	return r.Missing.Among(suspects...)
}
