package diagnose

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// CreatesTasks reports whether one of the processes creates a pod that is not restarted when it succeeds. Such a pod
// may be a server, or a task whose end the operator waits for, such as a check of a configuration.
func CreatesTasks(processes []string, run *engine.Trace) (creates bool) {
	eachChange(run, func(process string, c *engine.Change) {
		if c.Ref.Kind == "Pod" && c.Before == nil && c.After != nil && slices.Contains(processes, process) {
			policy := jsonobj.String(c.After.Content(), "spec", "restartPolicy")
			creates = creates || policy == "Never" || policy == "OnFailure"
		}
	})
	return creates
}
