package relist

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/request"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// RelistKind implements kinds.FaultKind.
type RelistKind struct{}

// Name implements kinds.FaultKind.
func (RelistKind) Name() races.KindName { return "relists" }

// Decides implements kinds.FaultKind.
func (RelistKind) Decides(s races.Schedule) bool { return slices.ContainsFunc(s.Faults(), isRelist) }

// NewPlanner implements kinds.FaultKind.
func (RelistKind) NewPlanner(of *planning.SearchedSuite) planning.Planner {
	return &relistPlanner{searched: of, tests: map[relistAim]int{}}
}

// RandomFaults implements kinds.FaultKind. All tests share the informers, so a test beside the searched one gets no such fault.
func (RelistKind) RandomFaults(*suite.TestRun, *suite.SuiteResult) planning.RandomFaults { return nil }

// Simplify implements kinds.FaultKind. The cache is also stale until the relist, and a failure that needs only that is an
// ordinary race.
func (RelistKind) Simplify(a *analysis.FailureAnalysis) {
	usual := planning.LimitsOf(a.Failing.Waits).Long
	a.AdoptIfFails(onlyLate(a.Schedule, func(time.Duration) time.Duration { return usual }))
}

// onlyLate replaces each relist with a delay of its event, so that the watch loses nothing. length gets the relist's own delay.
func onlyLate(s races.Schedule, length func(hold time.Duration) time.Duration) races.Schedule {
	all := s.PlacedFaults()
	for i, f := range all {
		if isRelist(f.Fault) {
			all[i].Fault = engine.Fault{Point: f.Point, Delay: length(f.Delay)}
		}
	}
	return s.WithOnly(all)
}

// Judge implements kinds.FaultKind. The control runs for a failed request say whether the cluster stays wrong.
func (RelistKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	v := request.RequestKind{}.Judge(a)
	if v.Class != races.ControllerBug {
		return v
	}
	asLate := onlyLate(a.Schedule, func(hold time.Duration) time.Duration { return hold + longestBackOff })
	if a.GetsFurther(a.TestIn(a.Run(asLate))) {
		v.NeedsEveryEvent = true
		v.Evidence = append(v.Evidence, "the test passes if the watch is as late and loses no event, so the controller relies on seeing each change, although a restart loses changes too")
	}
	return v
}

// Describe implements kinds.FaultKind. The kind for requests describes every fault at a watch event.
func (RelistKind) Describe(*suite.TestRun, bool) []string { return nil }

// Explain implements kinds.FaultKind.
func (RelistKind) Explain(a *analysis.FailureAnalysis, r *races.Race, v analysis.ControlVerdict) {
	all := a.Operations()
	event := runquery.First(all, func(o *suite.Operation) bool { return isRelist(o.Fault) })
	if event == nil {
		request.RequestKind{}.Explain(a, r, v)
		return
	}
	lost := a.SidesOf(event)[0]
	lost.Text = "a relist replaces the event that " + runquery.ObjectOf(event) + " is " + strings.ToLower(event.Point.Detail)
	r.Sides = []races.RaceSide{lost, races.FailedAssertion(r)}
	BlameLostEvent(a, r, event.Point.Kind)
}

// BlameLostEvent sets the cause and the ID of a race in which a controller has lost an event of some kind. No line shows a
// lost event, so the cause is the write that the controller then omits, or else the assertion.
func BlameLostEvent(a *analysis.FailureAnalysis, r *races.Race, kind string) {
	blamed := races.BlamedCode{Lines: []wire.StackLine{a.Failing.Failure.Place}, IsController: true, Detail: "relist of " + kind}
	failing, passing := a.ScenarioIn(a.Result), a.ScenarioIn(a.Run(a.Plain(a.Schedule)))
	if omitted := runquery.OmittedWrite(failing, passing); omitted != nil {
		blamed.Lines = suite.LineAndCaller(omitted.Stack)
		r.Evidence = append(r.Evidence, "only in a passing run, "+runquery.SideOf(failing.Operations, omitted).String())
	}
	r.Cause = blamed.Lines[0]
	r.ID, r.OtherIDs = races.Identify(a.Suite(), r, blamed)
}

// NamesCause implements kinds.FaultKind. Simplify has ruled out a stale read.
func (RelistKind) NamesCause() bool { return true }

// Similar implements kinds.FaultKind. An edit moves the events, so the relists are aimed anew, as in a search.
func (RelistKind) Similar(saved *analysis.FailureAnalysis, _ bool) (similar []races.Schedule, ok bool) {
	plain := saved.Schedule.WithoutFaults()
	result := saved.Run(plain)
	if !races.IsConclusive(result, plain) {
		return nil, false
	}
	for i, e := range saved.Schedule.Entries {
		test := result.Test(e.Name)
		if test == nil || !slices.ContainsFunc(e.Faults, isRelist) {
			continue
		}
		for _, t := range trialsOf(test) {
			similar = append(similar, saved.Schedule.WithFaults(i, fault.Schedule{t.fault}))
		}
	}
	return similar, true
}
