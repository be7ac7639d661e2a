package state

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// AwaitedFinalizers returns the sorted finalizers of a terminating object, and nil for any other object.
func AwaitedFinalizers(r engine.Revision) []string {
	metadata := jsonobj.Map(r.Content(), "metadata")
	if metadata["deletionTimestamp"] == nil {
		return nil
	}
	return slices.Sorted(slices.Values(jsonobj.Texts(metadata["finalizers"])))
}
