package consequence

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A failure is a run that fails a check.
type failure struct {
	run    *run.Result
	ledger *state.Ledger
	end    state.Snapshot
}

func newFailure(run *run.Result) *failure {
	var processes []string
	for _, c := range run.Scenario.Controllers {
		processes = append(processes, c.Name)
	}
	ledger := state.NewLedger(run.Trace, processes)
	return &failure{run, ledger, ledger.End()}
}

// Of returns the consequence of the named check's failure in a run. rank is that of the diagnosis, and heals may be
// zero. Only built-in and generated checks can be Minor, because nobody writes a check for what does not matter.
func Of(result *run.Result, name string, rank HealingRank, heals Healing) Level {
	if rank == DataLoss {
		return Outage
	}
	f := newFailure(result)
	if i := slices.IndexFunc(result.Violations, func(v run.OracleFailure) bool { return v.Check == name }); i >= 0 {
		return f.ofViolation(&result.Violations[i], heals)
	}
	switch name {
	case check.NoPanic, check.NoExit:
		return Outage
	case check.NoForbidden:
		return f.ofDenials()
	case check.NoLeak, oracle.RetriesBackOff:
		return Minor
	case check.HotLoop, oracle.LoopsEnd:
		return f.ofLoop(Minor)
	case oracle.FlappingEnds:
		return f.ofLoop(WrongStatus)
	case oracle.NoMoreThanNeeded:
		return f.ofSurplus()
	}
	if i := slices.IndexFunc(result.Scenario.Expect, func(c check.Check) bool { return c.Name == name }); i >= 0 {
		switch result.Scenario.Expect[i].Demand.(type) {
		case *check.ComplaintsEnd:
			return WrongStatus
		case *check.Ends:
			return f.ofFinalState(name)
		}
	}
	return Drift
}

// Estimate returns the consequence of a finding that has none, such as one in the report of an earlier release. It
// has only the name of the check and the rank to go by.
func Estimate(name string, rank HealingRank) Level {
	switch {
	case rank == Unranked:
		return Unknown
	case rank == DataLoss || rank == Crashes:
		return Outage
	case declaredBy(name) != Unknown:
		return declaredBy(name)
	case name == oracle.ComplaintsEnd || name == check.NoForbidden && rank == Wasteful:
		return WrongStatus
	case rank == Wasteful && slices.Contains([]string{check.NoLeak, check.HotLoop, oracle.LoopsEnd, oracle.CleansUp, oracle.NoMoreThanNeeded}, name):
		return Minor
	}
	return Drift
}

// ofDenials ranks missing permissions. No object depends on Events, but without them the user misses what the operator
// reports.
func (f *failure) ofDenials() Level {
	if slices.ContainsFunc(f.run.Denials, func(d run.Denial) bool { return !d.Tolerated && d.Permission.Resource != "events" }) {
		return Drift
	}
	return WrongStatus
}

// churnLimit is the most deletions of one kind, and the most changes of one spec, that a history explains.
const churnLimit = 8

// ofLoop ranks an operator that keeps writing. The result is harmless if everything works, and if the loop neither
// replaces objects nor changes their specs.
func (f *failure) ofLoop(harmless Level) Level {
	deleted := map[string]int{}
	for _, o := range f.ledger.Objects {
		if o.Deleted != state.Never {
			deleted[o.Ref.Kind]++
		}
		if generation, _ := jsonobj.Int(o.Content(), "metadata", "generation"); generation > churnLimit || deleted[o.Ref.Kind] > churnLimit {
			return Drift
		}
	}
	if !f.end.Healthy() {
		return Drift
	}
	return harmless
}

// brief is how long an object too many may exist and still be transient.
const brief = time.Minute

// ofSurplus ranks an object too many. It is Minor if the operator soon deletes an object of that kind unprompted.
func (f *failure) ofSurplus() Level {
	failed := slices.IndexFunc(f.run.Checks, func(c check.Result) bool { return c.Name == oracle.NoMoreThanNeeded && !c.OK })
	steps := f.run.Trace.Steps
	broke := slices.IndexFunc(steps, func(s engine.Step) bool { return failed >= 0 && s.Point == f.run.Checks[failed].After })
	for i := broke + 1; broke >= 0 && i < len(steps) && steps[i].At-steps[broke].At <= brief; i++ {
		switch p := steps[i].Point; f.ledger.ActorOf(p.Process) {
		case state.ByUser:
			return Drift
		case state.ByOperator:
			if p.Verb == "delete" && p.Kind == steps[broke].Point.Kind && !steps[i].Failed() {
				return Minor
			}
		}
	}
	return Drift
}
