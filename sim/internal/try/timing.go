package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// endDependsOnTiming reports whether a history deletes a referenced object for good. The operator may rightly
// stop there, so the final state depends on how far it had come.
func endDependsOnTiming(h workload.History) bool {
	return slices.ContainsFunc(h.Steps, func(step workload.Step) bool {
		deletion, is := step.Action.(workload.DeleteReference)
		return is && !deletion.Restored
	})
}
