package generate

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A symptom is one way in which a run fails: a failed check, or one difference that an oracle found.
type symptom struct {
	check string
	// cause tells the failures of a built-in check apart.
	cause cause.Cause
	// oracle is "" unless the other fields describe a difference. field has no indexes, item names or free keys.
	oracle, kind, field string
	change              oracle.Change
	object              engine.Ref
	// derived reports that the difference usually follows from another, as a status does.
	derived bool
}

// fatalChecks keep the other checks from passing.
var fatalChecks = []string{check.HotLoop, check.NoPanic, check.NoExit, check.NoForbidden}

// derivedKinds are written by Kubernetes' controllers, after the operator's children.
var derivedKinds = []string{"Pod", "ReplicaSet", "ControllerRevision", "Endpoints", "EndpointSlice"}

// symptomsOf returns what is wrong with a run, without what follows from the rest.
func (s *SampleSearch) symptomsOf(r *run.Result) (all []symptom) {
	if r != nil && s.campaign.passesOver(r) {
		return nil
	}
	if r != nil && Recreates(r) { // which often ends in a hot loop
		return []symptom{{check: oracle.CleansUp, oracle: oracle.CleansUp, change: oracle.Recreated}}
	}
	why := skipReason(r)
	if why != "" && why != Rejected {
		return nil
	}
	for _, name := range fatalChecks {
		if c := FailedCheck(r, name); c != nil {
			return []symptom{{check: name, cause: cause.FaultFreeCause(c)}}
		}
	}
	if why == Rejected {
		return nil
	}
	for _, name := range r.Failed() {
		if !slices.Contains(s.creation.failed, name) && !slices.ContainsFunc(r.Violations, func(v run.OracleFailure) bool { return v.Check == name }) {
			all = append(all, symptom{check: name, cause: cause.FaultFreeCause(FailedCheck(r, name))})
		}
	}
	differences := s.observer().differencesOf(r.Violations...)
	// An object that keeps changing or never goes has no end state to compare.
	if len(all) > 0 {
		return all[:1]
	}
	if slices.ContainsFunc(differences, func(d symptom) bool { return d.change == oracle.Stuck && d.oracle == oracle.Recovers }) {
		// An operator may wait for its pods before it creates the other children.
		differences = slices.DeleteFunc(differences, func(d symptom) bool {
			return d.field == "" && d.change == oracle.Missing && d.oracle == oracle.Recovers
		})
	}
	if slices.ContainsFunc(differences, func(d symptom) bool { return !d.derived }) {
		return slices.DeleteFunc(differences, func(d symptom) bool { return d.derived })
	}
	return differences[:min(len(differences), 1)]
}

// differencesOf returns one symptom for each difference of the violations.
func (ob observer) differencesOf(violations ...run.OracleFailure) (all []symptom) {
	for _, v := range violations {
		if oracle.IsContract(v.Oracle) {
			continue
		}
		for _, d := range v.Differences {
			all = append(all, symptom{
				check: v.Check, oracle: v.Oracle, kind: d.Object.Kind, field: d.Path(), change: d.Change, object: d.Object,
				derived: d.Change == oracle.Stuck || slices.Contains(derivedKinds, d.Object.Kind) || ob.isOwnKind(d.Object.Kind) && d.Field != "" || strings.HasPrefix(d.Field, "status"),
			})
		}
	}
	return all
}

// Recreates reports whether the operator creates children again while their owner is being deleted.
func Recreates(r *run.Result) bool {
	return slices.ContainsFunc(r.Violations, func(v run.OracleFailure) bool {
		return v.Oracle == oracle.CleansUp && v.Differences[0].Change == oracle.Recreated
	})
}

// like reports whether two symptoms are the same failed check, or differences in the same place.
func (a symptom) like(b symptom) bool {
	switch {
	case a.oracle == "" || b.oracle == "":
		return a.check == b.check && (a.cause == b.cause || a.check == check.HotLoop) // its cause names a count
	case a.change == oracle.Recreated || b.change == oracle.Recreated:
		return a.change == b.change
	case a.field == "" || b.field == "":
		return a.kind == b.kind && a.field == b.field && a.change == b.change
	}
	return a.kind == b.kind && (strings.HasPrefix(a.field+".", b.field+".") || strings.HasPrefix(b.field+".", a.field+"."))
}

// explains reports whether a mistake with the symptom a also causes b.
func (a symptom) explains(b symptom) bool {
	afterEdit := func(name string) bool { return name != oracle.CleansUp && name != oracle.Repairs }
	return a.like(b) && (a.oracle == b.oracle || afterEdit(a.oracle) && afterEdit(b.oracle))
}

// inputWasInvalid reports whether the oracles declined to compare a run because of the values in its spec.
func inputWasInvalid(r *run.Result) bool {
	reasons := []run.Reason{oracle.InvalidInput, oracle.ImmutableField, oracle.DeclinedEdit, oracle.KeptOnPurpose, oracle.StuckRollout}
	return slices.ContainsFunc(r.NotCompared, func(e run.Exemption) bool { return slices.Contains(reasons, e.Reason) })
}

// FailedCheck returns the named check if it fails in a run that has a verdict, or else nil.
func FailedCheck(r *run.Result, name string) *check.Result {
	if i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return !c.OK && c.Name == name }); i >= 0 && r.Status == run.Judged {
		return &r.Checks[i]
	}
	return nil
}
