package stall

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxStaggered bounds the goroutines that a control run starts one after another.
const maxStaggered = 1000

// judgeOverlap recognizes a test that starts goroutines in a loop, and expects a result that needs them to overlap. Such a test
// also fails if the goroutines begin one after another, with no stall in the code under test. passing is the surveyed test
// without faults.
func judgeOverlap(a *analysis.FailureAnalysis, passing *suite.TestRun) (_ analysis.ControlVerdict, ok bool) {
	if f := a.Failing.Failure; f.IsCrash || f.Deadlock != nil || passing.Sync == nil {
		return analysis.ControlVerdict{}, false
	}
	for _, place := range passing.Sync.Places {
		starts := staggeredStarts(place)
		if starts == nil {
			continue
		}
		serial := a.TestIn(a.Run(a.Schedule.WithoutFaults().WithFaults(len(a.Schedule.Entries)-1, starts)))
		if a.FailsAgain(serial) && awaitsStalls(serial, passing) {
			evidence := "the test also fails if the goroutines of " + place.Site.String() + " merely begin one after another: it relies on their overlap"
			return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{evidence}}, true
		}
	}
	return analysis.ControlVerdict{}, false
}

// staggeredStarts returns the stalls with which each goroutine of a test's go statement begins later than the one before. It
// returns nil for any other place, and for a single goroutine.
func staggeredStarts(p wire.SurveyedPlace) (stalls fault.Schedule) {
	isGoStatementOfTest := p.Verb == wire.SyncStart && p.OnTest && p.IsOwn && p.Site.InTestFile()
	if !isGoStatementOfTest || p.Count < 2 || p.Count > maxStaggered {
		return nil
	}
	earliest := p.Visits[0].N
	for n := earliest + 1; n <= p.Visits[len(p.Visits)-1].N; n++ {
		point := wire.SyncPoint{Name: p.Name, N: n}
		stalls = append(stalls, engine.Fault{Point: point.String(), Delay: time.Duration(n-earliest) * planning.ShortDelay})
	}
	return stalls
}

// awaitsStalls reports whether a test has failed after all its stalls, and not for lack of time.
func awaitsStalls(failing, passing *suite.TestRun) bool {
	isOver := func(s wire.AppliedStall) bool { return s.At+s.Delay <= failing.End }
	return runquery.HoldsForAll(failing.Stalls, isOver) && expiredLimit(failing, passing).Length == 0
}
