package classify

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Depth says how much evidence a caller pays for. Each depth has the rules of the lower ones too.
type Depth int

// The values of Depth.
const (
	// Suspected is what the control runs suggest. IDs and the replays of saved findings rest on it, and so stay as they were released.
	Suspected Depth = iota
	// Reviewed lets a controller keep the blame only if no run speaks against that.
	Reviewed
	// Pinpointed also looks for a single read, loop or object that decides the failure. A search pays that once for each finding.
	Pinpointed
)

// A Verdict is the class of a failure with its evidence.
type Verdict struct {
	analysis.ControlVerdict
	// At most one of these is set, by a rule of the depth Pinpointed.
	StaleRead *StaleRead
	MapOrder  *MapOrder
	Leftover  *Leftover
	EarlyRead *EarlyRead
}

// A rule gives a verdict if the runs have the evidence that its function names.
type rule struct {
	name  string
	depth Depth
	judge func(*analysis.FailureAnalysis) (_ Verdict, holds bool)
}

// rules is a function, because a rule may ask for the verdict of a lower depth.
func rules() []rule {
	return []rule{
		{"deadlock", Suspected, plain(judgeDeadlock)},
		{"time limit of the suite", Suspected, plain(judgeSuiteLimit)},

		// One thing decides the failure.
		{"stale read of the test", Pinpointed, ofOpenCause(judgeStaleRead)},
		{"order of a map", Pinpointed, ofOpenCause(judgeMapOrder)},
		{"leftover", Pinpointed, ofOpenCause(judgeLeftover)},
		{"early read of the test", Pinpointed, ofOpenCause(judgeEarlyRead)},

		// A test that avoids a panic does not repair the code.
		{"process dies", Suspected, plain(judgeDeath)},
		{"library crashes", Suspected, plain(judgeCrashOfLibrary)},
		{"provoked panic", Suspected, plain(judgePanic)},

		// A suspected controller is not at rest.
		{"test double ends a reconcile", Reviewed, inDefence(doubtInterference)},
		{"unknown queues", Reviewed, inDefence(doubtUnknownQueues)},
		{"test passes after a longer wait", Reviewed, inDefence(doubtHaste)},
		{"unfinished control run", Reviewed, inDefence(doubtUnfinishedRun)},
		{"controller stops", Reviewed, inDefence(doubtStoppedController)},
		{"controller polls", Reviewed, inDefence(doubtPolling)},
		{"test holds a worker", Reviewed, inDefence(doubtHeldWorker)},
		{"pending key", Reviewed, inDefence(doubtPendingKeys)},

		// The state may not be wrong, or not through the controller's doing.
		{"test expects a transient state", Reviewed, inDefence(doubtExpectation)},
		{"order of the test's writes", Reviewed, inDefence(doubtTestOrder)},
		{"no visible difference", Reviewed, inDefence(ofLastingState(doubtDifference))},
		{"value of a mock", Reviewed, inDefence(ofLastingState(doubtMockedValue))},
		{"controller waits through errors", Reviewed, inDefence(ofLastingState(doubtRetries))},
		{"controller waits for a pod", Reviewed, inDefence(ofLastingState(doubtWithoutPods))},

		{"controller waits for its own timer", Reviewed, plain(judgeOwnTimer)},
		{"deletion before the start", Suspected, plain(judgeLostDeletion)},
		{"control runs", Suspected, plain(func(a *analysis.FailureAnalysis) (analysis.ControlVerdict, bool) { return verdictOfKind(a), true })},
	}
}

// Decide returns the verdict of the first rule that holds, among those up to a depth. No run is repeated by a second call.
func Decide(a *analysis.FailureAnalysis, depth Depth) Verdict {
	type ruleName string
	for _, r := range rules() {
		if r.depth > depth {
			continue
		}
		verdict := analysis.Once(a, ruleName(r.name), func() *Verdict {
			v, holds := r.judge(a)
			if !holds {
				return nil
			}
			v.ControlVerdict = v.By(r.name)
			return &v
		})
		if verdict != nil {
			v := *verdict
			v.Evidence = slices.Clone(v.Evidence)
			return v
		}
	}
	panic("no rule holds, although the last one must")
}

// plain takes a rule that singles out no culprit.
func plain(judge func(*analysis.FailureAnalysis) (analysis.ControlVerdict, bool)) func(*analysis.FailureAnalysis) (Verdict, bool) {
	return func(a *analysis.FailureAnalysis) (Verdict, bool) {
		v, holds := judge(a)
		return Verdict{ControlVerdict: v}, holds
	}
}

// verdictOfKind returns what the control runs of the failure's kind of fault show.
func verdictOfKind(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	type question struct{}
	return analysis.Once(a, question{}, func() analysis.ControlVerdict { return kinds.Of(a.Schedule).Judge(a) })
}

// ofOpenCause limits a rule to the failures whose cause is not plain already. The rule gets the verdict of the depth Reviewed.
func ofOpenCause(judge func(*analysis.FailureAnalysis, analysis.ControlVerdict) (Verdict, bool)) func(*analysis.FailureAnalysis) (Verdict, bool) {
	return func(a *analysis.FailureAnalysis) (Verdict, bool) {
		reviewed := Decide(a, Reviewed).ControlVerdict
		_, isOfDouble := TestDoubleOf(a, reviewed)
		diesOfFault := reviewed.Class != races.TestRace && len(a.Schedule.Faults()) > 0 && hasProvokedPanic(a)
		exits := a.Result.Ending == suite.Exited && reviewed.FatalLine.File != ""
		if kinds.Of(a.Schedule).NamesCause() || len(a.Failing.Failure.Deadlock.Clauses()) > 0 || isOfDouble || diesOfFault || exits {
			return Verdict{}, false
		}
		return judge(a, reviewed)
	}
}

// VerdictSoFar judges a failure whose analysis was cut short. A conflict on the test's own write needs no control run.
func VerdictSoFar(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	passing := a.TestIn(a.Reference()) // empty, unless the run was made in time
	w := runquery.UnexpectedRejection(a.Failing, passing)
	if w == nil || w.Status != http.StatusConflict || a.Schedule.HasErrors() {
		return analysis.Undecided()
	}
	return a.BlameTest(w, passing, analysis.RejectsOwnWrite)
}

// OfDataRace returns the class of a report of the race detector, which needs no control run.
func OfDataRace(race *wire.DataRace) races.RaceClass {
	if race.Accesses[0].Line().InTestFile() || race.Accesses[1].Line().InTestFile() {
		return races.TestRace
	}
	return races.ControllerBug
}
