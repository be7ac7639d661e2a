package doubt

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// A SampleFailure is a check that fails in a run of a sample.
type SampleFailure struct {
	// Run has the call stacks of its requests. Check is the name of the check.
	Run   *run.Result
	Check string
	// Faulted reports that the failure needs an injected fault.
	Faulted bool
	// Mark is the code at fault. Its File is empty if the code is not known.
	Mark    cause.Mark
	Healing consequence.Healing
	// NeedsTiming reports that the check passes with other latencies and seeds.
	NeedsTiming bool
	// Excuse is set if only words speak against the failure, or if the failure needs one generated value.
	Excuse oracle.Excuse
}

// An inquiry examines one failure.
type inquiry struct {
	*SampleFailure
	ref *Reference
	run *sampleRun
	// violation is nil unless the check is an oracle.
	violation *run.OracleFailure
}

// Judge returns the doubt about a failure of the reference's sample, or the zero value if the failure is not doubtful.
func (ref *Reference) Judge(f *SampleFailure) Doubt {
	q := &inquiry{SampleFailure: f, ref: ref, run: ref.setting.run(f.Run)}
	if i := slices.IndexFunc(f.Run.Violations, func(v run.OracleFailure) bool { return v.Check == f.Check }); i >= 0 {
		q.violation = &f.Run.Violations[i]
	}
	return cmp.Or(q.missingInput(), q.exactTiming(), Doubt{Needs: f.Excuse.Needs, Remedy: f.Excuse.Remedy})
}

// JudgeUnfinished is like Judge for a failure that a stopped search has neither shrunk nor repeated. Nothing then shows that
// the failure is independent of what the sample lacks, or that it needs only one of the faults in its schedule.
func (ref *Reference) JudgeUnfinished(faults int) Doubt {
	switch {
	case ref.Obstacle != nil:
		return ref.Obstacle.Doubt
	case faults > 1:
		return Doubt{Needs: finding.NeedsShrinking, Remedy: finding.RemedyOfTime}
	}
	return Doubt{}
}

// missingInput doubts a failure that may be due to what the simulation lacks or guesses.
func (q *inquiry) missingInput() Doubt {
	switch {
	case q.Check == check.NoForbidden, q.is(oracle.CleansUp) && q.violation.Differences[0].Change == state.Recreated:
		return Doubt{} // the operator has sent a wrong request, whatever it was told
	case q.violation != nil && oracle.BreachOf(q.violation.Oracle, q.violation.Differences[0]).Evident:
		return Doubt{}
	case q.Check == check.NoPanic:
		return cmp.Or(q.guessBeforePanic(), q.statusBeforePanic())
	}
	return cmp.Or(q.missingAnswer(), q.unhealthyReference(), q.unscheduledPod(), q.waitsForReadiness())
}

// BackOff returns the doubt about a failure that heals by itself while some system does not answer the operator's
// reconciles. The errors from that system have then probably lengthened the back-off.
func BackOff(processes []string, f *SampleFailure) Doubt {
	for _, a := range f.Run.Advice {
		if f.Healing.Way == consequence.ByItself && diagnose.Called(processes, f.Run.Trace, a) {
			return (&target{advice: a}).obstacle().Doubt
		}
	}
	return Doubt{}
}

// is reports whether the check is one of the named oracles.
func (q *inquiry) is(oracles ...string) bool {
	return q.violation != nil && slices.Contains(oracles, q.violation.Oracle)
}

func (q *inquiry) isUnrest() bool { return triage.IsUnrest(q.Run.Scenario, q.Check) }

// isLeftOver reports whether an object stays after its owner has been deleted.
func (q *inquiry) isLeftOver() bool {
	return q.is(oracle.CleansUp) && q.violation.Differences[0].Change == state.Extra
}

// failedAt returns the time at which the check fails.
func (q *inquiry) failedAt() time.Duration {
	if i := slices.IndexFunc(q.Run.Checks, func(c check.Result) bool { return c.Name == q.Check && !c.OK }); i >= 0 {
		return q.Run.Checks[i].At
	}
	return q.Run.Trace.End
}

// panickedAt returns the time of the first panic.
func (q *inquiry) panickedAt() time.Duration {
	if recovered := q.Run.Trace.Recovered; len(recovered) > 0 {
		return recovered[0].At
	}
	return q.failedAt()
}

// guessBeforePanic doubts a panic that directly follows a guessed answer, which may lack a field that real answers
// always have. A call that nothing answers is no excuse, because real systems fail too.
func (q *inquiry) guessBeforePanic() Doubt {
	at := q.panickedAt()
	for _, c := range q.run.calls() {
		if c.guessed && c.At <= at && at-c.At < time.Second && !q.ref.harmless[c.request()] {
			return c.obstacle().Doubt
		}
	}
	return Doubt{}
}

// statusBeforePanic doubts a panic that follows a status which the history has written for a custom object. The status may
// lack a field that the object's real controller always writes.
func (q *inquiry) statusBeforePanic() Doubt {
	for i := 0; i < len(q.Run.Trace.Steps) && q.Run.Trace.Steps[i].At <= q.panickedAt(); i++ {
		step := &q.Run.Trace.Steps[i]
		if p := step.Point; p.Process == engine.User && p.Detail == "status" && len(step.Changes) > 0 && state.IsCustom(step.Changes[0].After.Content()) {
			return Doubt{
				Needs:  "a status of the " + p.Kind + " as its own controller writes it",
				Remedy: "compare the status in the saved scenario with that of a real " + p.Kind,
			}
		}
	}
	return Doubt{}
}

// missingAnswer doubts a failure that follows a call without a real answer, unless the code at fault comes first.
func (q *inquiry) missingAnswer() Doubt {
	calls := q.ref.blockingCalls(q.run, q.Faulted)
	if q.isUnrest() { // a sample may be ready at one point of a cycle that a guess drives
		calls = q.run.calls()
		calls = slices.DeleteFunc(calls, func(c call) bool { return !c.guessed && q.ref.harmless[c.request()] })
	}
	if len(calls) == 0 || q.failedAt() < calls[0].At {
		return Doubt{}
	}
	if q.isLeftOver() && calls[len(calls)-1].index < q.run.lastAction() { // the clean-up has made no call
		return Doubt{}
	}
	if q.is(oracle.RestartChangesNothing) && q.run.onlyOthersCall(q.Mark, calls) { // the restart has needed no answer to get further
		return Doubt{}
	}
	if q.violation != nil {
		if d := q.violation.Differences[0]; !state.NeedsHealth(d) && q.run.ranBefore(q.Mark, calls) && !q.run.writesOthers(q.Mark, d.Object) {
			return Doubt{}
		}
	}
	return calls[len(calls)-1].obstacle().Doubt
}

// unhealthyReference doubts a failure of a sample that does not converge even without faults. Two runs then differ
// just because they end at different points of the cycle.
func (q *inquiry) unhealthyReference() Doubt {
	o := q.ref.Obstacle
	if o == nil || o.isCall || q.isLeftOver() || o.isOwn && q.isUnrest() {
		return Doubt{}
	}
	return o.Doubt
}

// unscheduledPod doubts that an operator should converge while the cluster has no place for its pods. Some
// operators replace such pods on purpose.
func (q *inquiry) unscheduledPod() Doubt {
	if o := q.run.unschedulable(); o != nil && (q.isUnrest() || q.is(oracle.RestartChangesNothing)) {
		return o.Doubt
	}
	return Doubt{}
}

// waitsForReadiness doubts that an edit is ignored if the sample never becomes ready, and the reconcile does not get as
// far as the code at fault. The operator may rightly hold the edit back.
func (q *inquiry) waitsForReadiness() Doubt {
	if !q.ref.NeverReady || !q.is(oracle.PathIndependent) || q.Healing.Way == consequence.AtRestart || q.run.ranBefore(q.Mark, nil) {
		return Doubt{}
	}
	return Doubt{
		Needs:  "a " + q.run.Sample.GetKind() + " that becomes ready",
		Remedy: "provide what the sample waits for, which the summary names under blocked",

		LacksInput: true,
	}
}

// exactTiming doubts a failure that no control run has. A simulated watch event always takes longer than a request, for
// example, but a real one does not.
func (q *inquiry) exactTiming() Doubt {
	const remedy = "replay it on real servers with vmreplay confirm"
	switch {
	case !q.NeedsTiming:
		return Doubt{}
	case q.isUnrest():
		return Doubt{Needs: "a cache that lags behind every write of the operator", Remedy: remedy}
	}
	return Doubt{Needs: "the exact latencies of its run", Remedy: remedy}
}
