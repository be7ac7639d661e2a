package latestart

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/request"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// Judge implements kinds.FaultKind. A controller that acts on the present state does the same whether it has collected the
// events or has listed the objects. So a test that fails in both cases only objects to the delay.
func (LateStartKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	withEvents := a.TestIn(a.RunChanged(a.Schedule, func(c *suite.Invocation) { c.Plan.KeepsEarlyEvents = true }))
	if a.FailsAgain(withEvents) {
		return analysis.ControlVerdict{Class: races.TestRace, Excuse: "it needs a controller that starts late, and also fails if that controller is merely slow"}
	}
	v := request.RequestKind{}.Judge(a)
	if withEvents.LateStart == nil || !a.GetsFurther(withEvents) {
		return v
	}
	// Those control runs leave open whether the test may write before the controller does, which it also does in withEvents.
	if v.Class == races.Undecided && !v.EndsRight {
		v = judgeLastingState(a, v)
	}
	if v.Class == races.ControllerBug {
		v.NeedsEveryEvent = true
		v.Evidence = append(v.Evidence, "the test passes if the controller is as late and gets every event, so the controller relies on seeing each change, although a restart loses changes too")
	}
	return v
}

// judgeLastingState blames the controller if the cluster stays wrong, and otherwise returns the verdict so far.
func judgeLastingState(a *analysis.FailureAnalysis, soFar analysis.ControlVerdict) analysis.ControlVerdict {
	stuck := a.ScenarioIn(a.Run(a.Paused(a.Schedule, analysis.Patience)))
	passing := a.ScenarioIn(a.Run(a.Plain(a.Schedule)))
	if !a.FailsAgain(stuck) || !a.GetsFurther(passing) {
		return soFar
	}
	wrong := runquery.StateDifference(stuck, passing)
	if wrong == "" {
		return soFar
	}
	stays := fmt.Sprintf("the state is still wrong %v after the fault: %s", runquery.Rounded(stuck.End-runquery.QuietSince(stuck)), wrong)
	return analysis.ControlVerdict{Class: races.ControllerBug, IsOfState: true, Evidence: []string{stays}}
}
