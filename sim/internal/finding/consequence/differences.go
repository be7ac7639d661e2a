package consequence

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var levelOfHarm = map[oracle.Harm]Level{oracle.Minor: Minor, oracle.WrongStatus: WrongStatus, oracle.Drift: Drift, oracle.Outage: Outage}

// declaredBy returns the level that the named oracle declares for its violations, or Unknown.
func declaredBy(name string) Level { return levelOfHarm[oracle.TraitsOf(name).Harm] }

// ofViolation ranks the differences that an oracle has found.
func (f *failure) ofViolation(v *run.OracleFailure, heals Healing) Level {
	level := f.ofDifferences(v.Differences)
	switch first := v.Differences[0]; {
	case oracle.BreachOf(v.Oracle, first).Harm != oracle.AsObserved:
		return levelOfHarm[oracle.BreachOf(v.Oracle, first).Harm]
	case declaredBy(v.Oracle) != Unknown && level != Outage:
		level = declaredBy(v.Oracle)
	case v.Oracle == oracle.CleansUp && first.Change == oracle.Recreated && first.Field == "":
		level = Minor
		if slices.Contains(f.run.Failed(), check.HotLoop) || slices.ContainsFunc(f.end.Specs(), (*state.Object).Terminating) {
			level = Drift // the new children keep the deletion from ending
		}
	case v.Oracle == oracle.Repairs && level == Drift && first.Object.Kind != jsonobj.KindPod:
		// Somebody else has damaged a child. A restart also heals a lost wake-up, but that leaves the user's own
		// change undone, and other oracles report it.
		switch heals.Way {
		case AtRestart, ByItself:
			level = Minor
		case "":
			return Unknown
		}
	}
	if level == Minor && (v.Check != v.Oracle || v.Oracle == oracle.RestartChangesNothing) { // the user has named the check, or work hangs
		return Drift
	}
	return level
}

// ofFinalState ranks the ways in which a run ends unlike the objects that the named check lists.
func (f *failure) ofFinalState(name string) Level {
	return cmp.Or(f.ofDifferences(f.differences(name)), Drift)
}

// differences returns what the named check finds wrong, if it is an oracle or lists a final state.
func (f *failure) differences(name string) (all []oracle.Difference) {
	if i := slices.IndexFunc(f.run.Violations, func(v run.OracleFailure) bool { return v.Check == name }); i >= 0 {
		return f.run.Violations[i].Differences
	}
	for _, c := range f.run.Scenario.Expect {
		if ends, is := c.Demand.(*check.Ends); is && c.Name == name {
			for _, m := range ends.Mismatches(func(kind, key string) map[string]any { return f.end.Content(engine.ParseKey(kind, key)) }) {
				all = append(all, oracle.Difference{Object: m.Object, Field: m.Field, Change: oracle.Changed, Expected: m.Expected, Found: m.Found})
			}
		}
	}
	return all
}

// WorstFirst sorts the ways in which the end of a run is wrong by their consequence, so that a title can name the worst.
func WorstFirst(run *run.Result, all []oracle.Difference) {
	f := newFailure(run)
	slices.SortStableFunc(all, func(a, b oracle.Difference) int {
		return cmp.Compare(f.ofDifferences([]oracle.Difference{b}), f.ofDifferences([]oracle.Difference{a}))
	})
}

// OfLeftover returns the consequence of an object that should not exist at the end of a run.
func OfLeftover(run *run.Result, object engine.Ref) Level {
	return newFailure(run).ofDifferences([]oracle.Difference{{Object: object, Change: oracle.Extra}})
}

// ofDifferences returns the worst consequence of the ways in which the end of the run is wrong.
func (f *failure) ofDifferences(all []oracle.Difference) (worst Level) {
	for _, d := range all {
		level := Drift
		switch o := f.end.Objects[d.Object]; {
		case f.isOutage(d):
			level = Outage
		case o == nil:
		case o.Custom && state.IsStatus(d.Field):
			level = WrongStatus
		case d.Field == "" && d.Change == oracle.Extra && f.ownerOf(o) != nil && isInert(o):
			level = Minor
		}
		worst = max(worst, level)
	}
	return worst
}

// ownerOf returns an owner of an object that exists at the end of the run, or nil.
func (f *failure) ownerOf(o *state.Object) *state.Object {
	for _, owner := range f.end.Sorted() {
		if o.OwnedBy(owner.UID()) {
			return owner
		}
	}
	return nil
}

// isInert reports whether an object does nothing unless another one refers to it: it runs nothing, exposes nothing,
// grants nothing and restricts nothing. Only the conventions of Kubernetes tell that of a custom resource.
func isInert(o *state.Object) bool {
	spec := jsonobj.Map(o.Content(), "spec")
	switch o.Ref.Kind {
	case "ConfigMap", "Secret", "ServiceAccount", "Role", "ClusterRole":
		return true
	case "Service":
		return spec["type"] != "LoadBalancer" && spec["type"] != "NodePort" && spec["externalIPs"] == nil
	}
	runs, scales, routes := spec["template"] != nil || spec["replicas"] != nil, spec["scaleTargetRef"] != nil, spec["parentRefs"] != nil
	return o.Custom && !runs && !scales && !routes
}
