package suite

import "fmt"

// maxRecordedSteps bounds the memory of a repetition, which keeps every revision of every object.
const maxRecordedSteps = 200_000

func (r *recorder) countOperation() {
	r.operations++
	if r.Shown != nil && r.shownLeft > 0 {
		r.shownOperations++
	}
}

// excess says which limit of steps the run has exceeded, or returns "". A plain run has no recorder, and no limit.
func (r *recorder) excess() string {
	switch {
	case r == nil:
		return ""
	case r.MaxOperations > 0 && r.operations > r.MaxOperations:
		return fmt.Sprintf("the run has taken more than %d steps", r.MaxOperations)
	case r.shownOperations > maxRecordedSteps:
		return fmt.Sprintf("the recorded tests have taken more than %d steps", maxRecordedSteps)
	}
	return ""
}
