package narrate

import "github.com/vmreplay/vmreplay/sim/engine"

// ChangedFields names the first few fields that an update has changed. It returns "" for a create or a delete.
func ChangedFields(c engine.Change) string { return enumerate(changedFields(c)) }
