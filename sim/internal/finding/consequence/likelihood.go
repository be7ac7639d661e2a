package consequence

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Circumstances are what is known about a failure beyond its run.
type Circumstances struct {
	Faults  []engine.Fault
	Healing Healing
	Rank    HealingRank
	// NeverReady reports that the sample does not become ready even without any fault or action.
	NeverReady bool
}

// A weighing examines how likely a failure is, and how much of its effect matters.
type weighing struct {
	*failure
	Circumstances
	check string
}

// discounts are the reasons for which a maintainer would put a failure aside. Each reason continues "because".
var discounts = []struct {
	reason  string
	applies func(*weighing) bool
}{
	{"another client has to corrupt the data of a child", (*weighing).needsSabotage},
	{"only annotations differ", (*weighing).touchesOnlyAnnotations},
	{"a child only has another of its possible owners", (*weighing).hasOnlyOtherOwner},
	{"the status only lacks a condition that is not about readiness", (*weighing).lacksOnlyConditions},
	{"the effect ends with the fault", (*weighing).endsWithFault},
	{"the sample has never worked in the simulation", (*weighing).needsBrokenSample},
	{"two rare events have to coincide", (*weighing).needsCoincidence},
}

// Weigh returns the level of the named check's failure, given the harm that its run shows. If the level is lower than the
// harm, reason says why. An outage that lasts stays above Minor, however unlikely it is.
func Weigh(harm Level, run *run.Result, name string, c Circumstances) (_ Level, reason string) {
	if harm <= Minor {
		return harm, ""
	}
	w := &weighing{newFailure(run), c, name}
	for _, d := range discounts {
		if !d.applies(w) {
			continue
		}
		lasts := c.Rank == DataLoss || c.Healing.Way == Never || c.Healing.Way == AtRestart
		if harm == Outage && lasts && !w.needsSabotage() {
			return Drift, d.reason
		}
		return Minor, d.reason
	}
	return harm, ""
}

// changesOfChildren returns the changes that the timeline makes to the operator's objects, pods aside.
func (w *weighing) changesOfChildren() (all []engine.Change) {
	for i := range w.run.Trace.Steps {
		step := &w.run.Trace.Steps[i]
		for _, c := range step.Changes {
			if !state.IsUserAction(step) || step.Point.Detail == "status" || c.Ref.Kind != step.Point.Kind || c.Ref.Kind == jsonobj.KindPod {
				continue
			}
			if o := w.ledger.Find(c.Ref, i); o != nil && o.Creator() == state.ByOperator {
				all = append(all, c)
			}
		}
	}
	return all
}

// needsSabotage reports whether the timeline changes the data of a child, and something else than that data is then wrong.
// Users do edit a ConfigMap by hand, and expect the operator to revert that.
func (w *weighing) needsSabotage() bool {
	return slices.ContainsFunc(w.changesOfChildren(), func(c engine.Change) bool {
		differences := w.differences(w.check)
		isOnlyKept := len(differences) > 0 && !slices.ContainsFunc(differences, func(d oracle.Difference) bool { return d.Object != c.Ref })
		return c.After != nil && !isOnlyKept && !jsonobj.Equal(c.Before.Content()["data"], c.After.Content()["data"])
	})
}

// onlyDiffers reports whether the check is about differences, all of which satisfy is.
func (w *weighing) onlyDiffers(is func(oracle.Difference) bool) bool {
	all := w.differences(w.check)
	return len(all) > 0 && !slices.ContainsFunc(all, func(d oracle.Difference) bool { return !is(d) })
}

// IsAboutAnnotations reports whether the named check objects to nothing but annotations.
func IsAboutAnnotations(run *run.Result, name string) bool {
	return (&weighing{failure: newFailure(run), check: name}).touchesOnlyAnnotations()
}

// touchesOnlyAnnotations does not count those of a pod template, because they configure the pods, and a change restarts them.
func (w *weighing) touchesOnlyAnnotations() bool {
	return w.onlyDiffers(func(d oracle.Difference) bool { return d.Path() == "metadata.annotations" })
}

// hasOnlyOtherOwner reports whether only owners differ, and each child has one. Of two objects that need the same child, the
// first usually becomes its owner.
func (w *weighing) hasOnlyOtherOwner() bool {
	return w.check == oracle.PathIndependent && w.onlyDiffers(func(d oracle.Difference) bool {
		return strings.HasPrefix(d.Field, "metadata.ownerReferences") && len(jsonobj.Items(w.end.Content(d.Object), "metadata", "ownerReferences")) > 0
	})
}

func (w *weighing) lacksOnlyConditions() bool {
	return len(w.Faults) > 0 && w.onlyDiffers(func(d oracle.Difference) bool {
		content := w.end.Content(d.Object)
		isOtherwiseSilent := len(jsonobj.Items(content, "status", "conditions")) == 0
		isReadiness := slices.ContainsFunc(state.ReadyConditions, func(name string) bool { return state.HasWord(d.Field, name, nil) })
		return strings.HasPrefix(d.Field, "status.conditions") && d.Found == nil && !isReadiness && !isOtherwiseSilent
	})
}

// longestBackoff is above the longest delay of a work queue's default rate limiter.
const longestBackoff = 17 * time.Minute

// hasFault reports whether the run has a fault, or a timeline that restarts the operator.
func (w *weighing) hasFault() bool {
	return len(w.Faults) > 0 || slices.ContainsFunc(w.run.Scenario.Timeline, func(e scenario.Event) bool {
		restart, is := e.Do.(*event.Restart)
		return is && w.ledger.ActorOf(restart.Process) == state.ByOperator
	})
}

// endsWithFault reports whether the operator gets over a fault unaided: a retry corrects the state, the process stays up
// after an exit, or a loop lasts only while a watch event is late.
func (w *weighing) endsWithFault() bool {
	switch {
	case !w.hasFault():
		return false
	case w.check == check.NoExit:
		return !slices.ContainsFunc(w.run.Exits, func(e run.Exit) bool { return e.Count >= run.CrashLoopExits })
	case w.check == check.HotLoop:
		return slices.ContainsFunc(w.Faults, func(f engine.Fault) bool {
			isDelivered := slices.ContainsFunc(w.run.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == f.Point })
			return f.Effect == nil && f.Verb() == engine.VerbDeliver && !isDelivered && f.Delay >= longLag
		})
	}
	return w.Healing.Way == ByItself && w.Healing.After.Duration <= longestBackoff
}

// longLag is the delay of a watch event from which a loop that waits for the event is rare.
const longLag = 5 * time.Second

// needsBrokenSample reports whether a general check fails for a sample that has never worked. Package doubt has decided
// whether the violation of an oracle depends on that, except for a deletion that hangs: the clean-up of such a sample
// usually needs what its creation lacks. A crash or a denial does not depend on the sample's health, and without a fault
// the sample's state is the very finding.
func (w *weighing) needsBrokenSample() bool {
	isOracle := slices.ContainsFunc(w.run.Violations, func(v run.OracleFailure) bool { return v.Check == w.check })
	hangs := w.check == oracle.CleansUp && w.onlyDiffers(func(d oracle.Difference) bool { return d.Change == oracle.Stuck })
	isEvident := w.check == check.NoPanic || w.check == check.NoForbidden || w.check == oracle.SameEnd && !w.hasFault()
	return w.NeverReady && (!isOracle || hangs) && !isEvident
}

// needsCoincidence reports whether the failure needs two faults, or a fault beside another client's change of a child. The
// late events of one process count once. What a user does at another time, or Go's own randomness, is no fault.
func (w *weighing) needsCoincidence() bool {
	events, lagging := 0, map[string]bool{}
	for _, f := range w.Faults {
		switch e := f.Effect.(type) {
		case nil:
			if f.Process() != engine.User && (f.Verb() != engine.VerbDeliver || !lagging[f.Process()]) {
				events++
			}
			lagging[f.Process()] = lagging[f.Process()] || f.Verb() == engine.VerbDeliver
		case fault.Chance, fault.Repeat:
		case fault.Rewind: // a crash, and a replica of the API server that lags
			events += 2
		case fault.Crash:
			if events++; e.Stale > 0 {
				events++
			}
		default:
			events++
		}
	}
	return events > 1 || events == 1 && len(w.changesOfChildren()) > 0
}
