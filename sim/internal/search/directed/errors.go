package directed

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// Causes reports whether a fault at a step usually leads to a class of error.
func Causes(f engine.Fault, step *engine.Step, class logmatch.APIError) bool {
	status, _ := f.Effect.(fault.Status)
	_, lost := f.Effect.(fault.Lost)
	_, concurrent := f.Effect.(fault.ConcurrentWrite)
	late := f.Effect == nil && step.Point.Verb == engine.VerbDeliver
	switch class {
	case logmatch.Conflict:
		return concurrent || status == http.StatusConflict
	case logmatch.AlreadyExists: // the write after a create may fail too, which repeats the create
		return late && step.Point.Detail == engine.Added || step.Point.Verb == "create" && (lost || status >= http.StatusInternalServerError)
	case logmatch.NotFound:
		return late
	case "", logmatch.Forbidden:
		return false
	}
	return status >= http.StatusInternalServerError || lost
}
