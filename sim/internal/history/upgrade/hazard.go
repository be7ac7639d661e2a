package upgrade

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A HazardType classifies a hazard.
type HazardType string

// The types of hazards.
const (
	Restarts HazardType = ids.PodsRestart
	Refused  HazardType = ids.WriteRefused
	Denied   HazardType = ids.RequestDenied
	Crashes  HazardType = ids.OperatorCrashes
	Loops    HazardType = ids.HotLoop
	Rejected HazardType = ids.ObjectRejected
	Pruned   HazardType = ids.FieldPruned
	Orphaned HazardType = ids.ChildOrphaned
	Diverges HazardType = ids.UnlikeFreshInstall
)

// A Hazard is something that goes wrong in a running cluster when a release takes over.
type Hazard struct {
	Type HazardType
	// Object is the object concerned, and Field the part of it, if that is known.
	Object engine.Ref
	Field  string
	Rank   consequence.HealingRank
	// Title, Effect and Cause describe the hazard, as in a finding.
	Title         string
	Effect, Cause []string
	// Callers is the call stack of the request that went wrong, innermost first. It may be empty.
	Callers []callstack.Frame
	// Rollback reports that the old release was taking over again.
	Rollback bool
}

// ID identifies the hazard whatever the objects are called, and whichever releases show it.
func (h *Hazard) ID() string { return ids.OfHazard(string(h.Type), h.Object.Kind, h.Field, h.Rollback) }

// An UpgradeTrial is the run of an upgrade, with the runs to compare it with.
type UpgradeTrial struct {
	Result *run.Result
	// From is the time at which the last release starts to take over.
	From time.Duration
	// Converged reports that the previous release had finished its work by then.
	Converged bool
	// Rollback reports that the last release is the old one.
	Rollback bool
	// Fresh are runs with two seeds in which the last release handles the same input alone. They are nil
	// if it cannot.
	Fresh   []*behaviour.Observation
	Waivers []oracle.Waiver

	before, after oracle.State
}

// Hazards returns what goes wrong in a trial. The caller should also run a trial in which a release
// replaces itself: what goes wrong in that trial is a bug in the handling of restarts, and not a hazard of
// the upgrade.
func (t *UpgradeTrial) Hazards() []Hazard {
	run := behaviour.ObservationOf(t.Result)
	if run == nil {
		return nil
	}
	t.before, t.after = run.At(t.From-time.Nanosecond), run.End()
	all := slices.Concat(t.crashes(), t.loops(), t.denials(), t.refusals())
	if len(all) == 0 { // otherwise any difference from a fresh installation follows from these
		all = t.leftovers()
	}
	all = append(all, t.restarts()...)
	for i := range all {
		all[i].Rollback = t.Rollback
	}
	return all
}

// takesOver reports whether a process belongs to the last release.
func (t *UpgradeTrial) takesOver(process string) bool {
	return strings.HasPrefix(process, OldPrefix) == t.Rollback && slices.Contains(behaviour.ObservationOf(t.Result).Processes, process)
}

// steps returns the steps since the last release started to take over.
func (t *UpgradeTrial) steps() []engine.Step {
	steps := t.Result.Trace.Steps
	i := slices.IndexFunc(steps, func(s engine.Step) bool { return s.At >= t.From })
	if i < 0 {
		return nil
	}
	return steps[i:]
}

// event returns the word for the takeover, and actor that for the release that takes over.
func (t *UpgradeTrial) event() string {
	return map[bool]string{false: "upgrade", true: "rollback"}[t.Rollback]
}
func (t *UpgradeTrial) actor() string {
	return map[bool]string{false: "the new version", true: "the old version"}[t.Rollback]
}

func callersOf(step *engine.Step) []callstack.Frame {
	if step == nil || step.Exchange == nil {
		return nil
	}
	return callstack.ParseAll(step.Exchange.Callers)
}
