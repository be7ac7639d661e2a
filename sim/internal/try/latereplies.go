package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// maxLateReplies is how many writes with the same name get a late reply. A loop may have thousands.
const maxLateReplies = 4

// suspectLateReplies examines the run of a scenario with the latency freshCache. If it fails, the operator
// relies on getting the response to a write before its watch event. The search of the scenario then begins with
// the same order as faults, which it can shrink, explain and save. r may be nil.
func (c *collector) suspectLateReplies(scenario string, r *sim.Result) {
	if r == nil || r.Status != sim.Judged || !r.Red() {
		return
	}
	var late fault.Schedule
	for i := range r.Trace.Steps {
		s := &r.Trace.Steps[i]
		underTest := slices.ContainsFunc(r.Story.Controllers, func(c story.Controller) bool { return c.Name == s.Point.Process })
		if underTest && engine.IsWrite(s.Point.Verb) && s.Point.N <= maxLateReplies && len(s.Changes) > 0 && !rootcause.IsHeartbeat(s.Changes[0]) {
			late = append(late, engine.Fault{Point: s.Point.String(), Effect: fault.LateReply(freshCache.Answer)})
		}
	}
	if len(late) == 0 {
		return
	}
	if c.suspects == nil {
		c.suspects = map[string][]fault.Schedule{}
	}
	c.suspects[scenario] = []fault.Schedule{late}
}
