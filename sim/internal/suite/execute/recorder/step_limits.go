package recorder

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func (r *RunRecorder) countOperation() {
	r.operations++
	if r.Shown != nil && r.shownLeft > 0 {
		r.shownOperations++
	}
}

// Excess says which limit of steps the run has exceeded, or returns "".
func (r *RunRecorder) Excess() string {
	switch {
	case r.MaxOperations > 0 && r.operations > r.MaxOperations:
		return fmt.Sprintf("the run has taken more than %d steps", r.MaxOperations)
	case r.shownOperations > suite.MaxRecordedSteps:
		return fmt.Sprintf("the recorded tests have taken more than %d steps", suite.MaxRecordedSteps)
	}
	return ""
}
