package version

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	comparesText = "the test passes if the longer version is also greater as text, so something compares resource versions as text"
	remedy       = "compare them as numbers, or only for equality"
)

// Judge implements kinds.FaultKind. The control run skips versions too, but keeps their order as text. It has the same timing
// as the failing run, so whoever first acts differently in the two has made the comparison.
func (VersionKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	result := a.RunChanged(a.Schedule, func(c *suite.Invocation) { c.Plan.KeepsVersionOrder = true })
	ordered := a.TestIn(result)
	if a.FailsAgain(ordered) {
		return analysis.ControlVerdict{Excuse: "it also fails if the longer resource version is greater as text, so it minds only that the search skips versions"}
	}
	if !a.GetsFurther(ordered) {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{"no control run passes"}}
	}
	if o := firstDifference(a.ScenarioIn(a.Result), a.ScenarioIn(result)); o != nil && !o.ByTest() {
		return judgeController(a, o)
	}
	const same = "until the failure, the controllers make the same requests in both runs"
	// A controller may also have acted outside the cluster, as by a call of a fake.
	if hasController(a.Failing) && !newSourceIndex(a.Suite().Module).isNamedByTest(a.Failing) {
		return analysis.ControlVerdict{Class: races.Undecided, Evidence: []string{comparesText, same, remedy}}
	}
	return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{comparesText, same, remedy}}
}

// judgeController judges a failure in which a controller's operation o is the first difference. The rules of package classify
// let the blame stand only if the controllers are at rest.
func judgeController(a *analysis.FailureAnalysis, o *suite.Operation) analysis.ControlVerdict {
	v := analysis.ControlVerdict{Class: races.Undecided, RacingWrite: o}
	v.Evidence = []string{comparesText, "a controller is the first to act differently in the two runs"}
	patient := a.TestIn(a.Run(a.Paused(a.Schedule, analysis.Patience)))
	staysWrong := a.FailsAgain(patient) && runquery.WaitsInFull(patient, a.Failing)
	if staysWrong && runquery.InCodeUnderTest(o.Stack) {
		v.Class = races.ControllerBug
		v.IsOfState = true
		v.Evidence = append(v.Evidence, "the test also fails if it waits "+analysis.Patience.String())
	}
	v.Evidence = append(v.Evidence, remedy)
	return v
}

func hasController(t *suite.TestRun) bool {
	return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return o.Point.Process != wire.ActorTest })
}

// firstDifference returns the earliest request or read before the failure that only one of two runs has, or nil.
func firstDifference(failing, passing *suite.TestRun) *suite.Operation {
	counts := func(o *suite.Operation) bool { return !o.IsEvent() && o.Raised < failing.End }
	own := runquery.Filter(failing.Operations, counts)
	other := runquery.Filter(passing.Operations, counts)
	common := 0
	for common < min(len(own), len(other)) && own[common].Point == other[common].Point && own[common].Raised == other[common].Raised {
		common++
	}
	rest := slices.Concat(own[common:], other[common:])
	if len(rest) == 0 {
		return nil
	}
	earliest := slices.MinFunc(rest, func(a, b *suite.Operation) int { return cmp.Compare(a.Raised, b.Raised) })
	// If both act differently at that time, the test alone cannot be blamed.
	ofController := runquery.First(rest, func(o *suite.Operation) bool { return o.Raised == earliest.Raised && !o.ByTest() })
	return cmp.Or(ofController, earliest)
}
