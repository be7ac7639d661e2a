package rootcause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// CodeOfViolation returns the code that last wrote the object that the named check finds wrong. The result
// is nil if the check is not a violated oracle, or if none of the processes wrote the object. The trace t
// must have call stacks.
func CodeOfViolation(t *engine.Trace, violations []simrun.Violation, check string, processes map[string]bool) (c Code) {
	at := slices.IndexFunc(violations, func(v simrun.Violation) bool { return v.Check == check })
	if at < 0 {
		return nil
	}
	object := violations[at].Differences[0].Object
	for i := range slices.Backward(t.Steps) {
		step := &t.Steps[i]
		if processes[step.Point.Process] && slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.Ref == object }) {
			c.add("The operator's last write of "+object.String()+" ("+step.Point.Verb+") came from", requestFrames(t, i), maxRequestFrames)
			break
		}
	}
	return c
}
