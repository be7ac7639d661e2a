package request

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// requestRules judge a failure with late or failed requests, or without any fault. The first rule that holds decides.
var requestRules = []analysis.NamedRule[*controls]{
	{Name: "fails without faults", Judge: (*controls).failsUnprovoked},
	{Name: "parallel tests", Judge: (*controls).ControlParallel},
	{Name: "left-out test", Judge: (*controls).needsLeftOutTest},
	{Name: "order of the tests", Judge: (*controls).needsOrderOfTests},
	{Name: "chance", Judge: (*controls).needsOnlyChance},
	{Name: "rejected write", Judge: (*controls).failsAtOwnWrite},
	{Name: "test looks too early", Judge: (*controls).isCuredByPause},
	{Name: "transient state", Judge: (*controls).expectsTransientState},
	{Name: "step outside the cluster", Judge: (*controls).isLateOutsideCluster},
	{Name: "lasting state", Judge: (*controls).staysWrong},
	{Name: "no passing control run", Judge: func(*controls) (analysis.ControlVerdict, bool) {
		return analysis.Undecided("no control run passes"), true
	}},
}

// controls holds what requestRules share.
type controls struct {
	*analysis.FailureAnalysis
	// plain is the schedule without faults, and passing the test in its run.
	plain   races.Schedule
	passing *suite.TestRun
	// pause is the longest wait after which the test has failed in the same way, or 0. isCuredByPause sets it.
	pause time.Duration
}

// judgeRequests applies requestRules. A failed request is our doing, so it counts only if the cluster stays wrong.
func judgeRequests(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	v := analysis.FirstVerdict(requestRules, &controls{FailureAnalysis: a, plain: a.Plain(a.Schedule), passing: a.TestIn(a.Reference())})
	v.IsOfState = true
	if missing := a.Result.Missing.Among(capability.CacheReads, capability.QueueTracing); missing != nil {
		v.Evidence = append(v.Evidence, "the named operations may be the wrong ones: "+missing.Problem())
	}
	if v.Class == races.ControllerBug && passesWithGarbageCollector(a) {
		const rule, lack = "garbage collector", "it passes with the garbage collector that a real cluster has and envtest lacks"
		if a.Schedule.HasErrors() {
			return analysis.ControlVerdict{Excuse: lack, EndsRight: true, Rule: rule}
		}
		return analysis.Undecided(lack).By(rule)
	}
	if v.Class != races.ControllerBug && a.Schedule.HasErrors() {
		v.Excuse = analysis.NeedsError
	}
	return v
}

// failsUnprovoked needs a test that fails alone in the reference run.
func (c *controls) failsUnprovoked() (_ analysis.ControlVerdict, holds bool) {
	if !c.Seen.IsUnprovoked || !analysis.RunsAlone(c.FailureAnalysis) {
		return analysis.ControlVerdict{}, false
	}
	return controlUnprovoked(c.FailureAnalysis), true
}

// needsLeftOutTest needs the same failure without faults, in a round that has left out some tests.
func (c *controls) needsLeftOutTest() (_ analysis.ControlVerdict, holds bool) {
	const excuse = "it builds on a test that its schedule has left out"
	return analysis.ControlVerdict{Excuse: excuse}, c.FailsAgain(c.passing) && c.Seen.IsNarrowed
}

// needsOrderOfTests needs the same failure without faults.
func (c *controls) needsOrderOfTests() (_ analysis.ControlVerdict, holds bool) {
	const evidence = "it needs no delay, and passes in another order of the tests"
	return analysis.ControlVerdict{Class: races.TestRace, Evidence: []string{evidence}}, c.FailsAgain(c.passing)
}

// needsOnlyChance needs a test without requests that passes with the usual seed.
func (c *controls) needsOnlyChance() (_ analysis.ControlVerdict, holds bool) {
	return analysis.Undecided(analysis.NeedsOnlyChance), len(c.Operations()) == 0 && c.GetsFurther(c.passing)
}

// failsAtOwnWrite needs a rejection of the test's last write that the passing run lacks.
func (c *controls) failsAtOwnWrite() (_ analysis.ControlVerdict, holds bool) {
	w := runquery.UnexpectedRejection(c.Failing, c.passing)
	if w == nil {
		return analysis.ControlVerdict{}, false
	}
	return c.BlameTest(w, c.passing, analysis.RejectsOwnWrite), true
}

// isCuredByPause needs a run in which the test waits after its last write, and passes.
func (c *controls) isCuredByPause() (_ analysis.ControlVerdict, holds bool) {
	for _, wait := range []time.Duration{c.ShortPause(), analysis.Patience} {
		patient := c.TestIn(c.Run(c.Paused(c.Schedule, wait)))
		if c.GetsFurther(patient) {
			return c.BlameHaste(patient, analysis.CuredBy(wait), wait), true
		}
		if c.FailsAgain(patient) {
			c.pause = wait
			if patient.End-runquery.QuietSince(patient) > analysis.Patience/3 { // the assertion is patient by itself
				break
			}
		}
	}
	return analysis.ControlVerdict{}, false
}

// expectsTransientState needs a run without faults in which the test waits, and fails.
func (c *controls) expectsTransientState() (_ analysis.ControlVerdict, holds bool) {
	if c.pause == 0 || !c.FailsAgain(c.TestIn(c.Run(c.Paused(c.plain, c.ShortPause())))) {
		return analysis.ControlVerdict{}, false
	}
	return c.BlameTest(runquery.FailedRead(c.Failing), c.passing, analysis.ExpectsTransient), true
}

// isLateOutsideCluster needs the run of racesOutsideCluster.
func (c *controls) isLateOutsideCluster() (_ analysis.ControlVerdict, holds bool) {
	w := racesOutsideCluster(c.FailureAnalysis)
	if w == nil {
		return analysis.ControlVerdict{}, false
	}
	return c.BlameTest(w, c.passing, "the controller reacts to the test's write before the test has done its next step outside the cluster, such as setting up a fake"), true
}

// staysWrong needs a pause with which the test passes without faults. lastingRules then compare the two runs with that pause.
func (c *controls) staysWrong() (_ analysis.ControlVerdict, holds bool) {
	for _, pause := range []time.Duration{c.pause, min(c.pause, c.ShortPause()), 0} { // a long pause may exceed a timeout of the test
		if settled := c.Run(c.Paused(c.plain, pause)); c.GetsFurther(c.TestIn(settled)) {
			return analysis.FirstVerdict(lastingRules, newLastingFailure(c.FailureAnalysis, c.Paused(c.Schedule, pause), c.ScenarioIn(settled))), true
		}
	}
	return analysis.ControlVerdict{}, false
}
