package doubt

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Doubt says why a failure proves nothing. The zero value means that the failure is not doubtful.
type Doubt struct {
	// Needs is a noun phrase that names what the simulation lacks, such as "an answer from db:5432".
	Needs string
	// Remedy tells the user how to settle the doubt.
	Remedy string
	// LacksInput reports that only an input which the user can provide is missing, such as a stub. The failure may then
	// well be a bug. With any other doubt, a control run or the operator's own words speak against the failure.
	LacksInput bool
}

// An Obstacle is what keeps a run from being healthy.
type Obstacle struct {
	// Doubt applies to the failures that depend on the obstacle.
	Doubt
	// Problem is a clause for a summary, such as "the operator never got an answer from db:5432".
	Problem string

	// isCall reports that the obstacle is a call without a real answer.
	isCall bool
	// isOwn reports that neither a guess nor the cluster has a part in the obstacle, so that it is the operator's own.
	isOwn bool
}

// A Reference is what the creation of a sample shows, without any fault or further action.
type Reference struct {
	// Obstacle is nil if the creation is healthy.
	Obstacle *Obstacle
	// Tolerated describes a call that goes unanswered without harm to the sample's health, or is "".
	Tolerated string
	// Stalled, if set, is the error with which every reconcile fails before the operator has done anything. No history and
	// no fault can take such a sample further.
	Stalled string
	// Restless holds the kinds of the objects that never come to a steady state.
	Restless []string

	setting SampleSetting
	// harmless holds the calls with which the sample is healthy, although they get no real answer.
	harmless map[request]bool
	// NeverReady reports that the sample does not become ready, whatever the reason.
	NeverReady bool
}

// Assess examines the run that only creates a sample. Whether the run comes to a steady state may show only later: see
// MayBeUnsteady.
func Assess(s SampleSetting, creation *run.Result) *Reference {
	r := s.run(creation)
	ref := &Reference{setting: s, harmless: map[request]bool{}, NeverReady: !diagnose.Readiness(s.Sample, r.Trace).State.Exercised()}
	ref.Stalled = diagnose.Stall(s.Sample, r.Trace)
	reached := r.progress()
	if ref.NeverReady {
		reached = waiting
	}
	calls, blocks := r.calls(), map[*target]bool{}
	for _, c := range calls {
		if _, known := blocks[c.target]; !known {
			blocks[c.target] = reached == waiting || !c.guessed && (reached == unreported && c.reconciling || r.failsAfter(calls, c.target))
		}
		ref.harmless[c.request()] = !blocks[c.target]
		if !blocks[c.target] && !c.guessed {
			ref.Tolerated = cmp.Or(ref.Tolerated, c.obstacle().Problem)
		}
	}
	// A call that nothing answers is a likelier reason than a guessed answer.
	for _, guessed := range []bool{false, true} {
		if i := slices.IndexFunc(calls, func(c call) bool { return blocks[c.target] && c.guessed == guessed }); i >= 0 {
			ref.Obstacle = calls[i].obstacle()
			return ref
		}
	}
	if ref.NeverReady {
		ref.Obstacle = r.unschedulable()
	}
	return ref
}

// blockingCalls returns the calls of a run after which a real answer might have taken the operator further. passesAlone
// reports that the run has faults, and that the same history is healthy without them.
func (ref *Reference) blockingCalls(r *sampleRun, passesAlone bool) []call {
	reached := r.progress()
	return slices.DeleteFunc(r.calls(), func(c call) bool {
		switch harmless, inCreation := ref.harmless[c.request()]; {
		case inCreation && !harmless:
			return false
		case !c.guessed:
			return harmless || reached == done && c.isRead() && !c.reconciling
		case reached == done: // the guess was good enough for the operator to finish
			return true
		case reached == waiting && !passesAlone: // a guess never changes, so the operator may be waiting for its effect
			return false
		default:
			return harmless || c.isRead()
		}
	})
}
