package oracle

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// The first five oracles compare the operator with itself, and so miss a mistake that every run has. The oracles of
// contracts hold the operator against what its API and Kubernetes' conventions promise. This file has what they share.

// A Breach describes one difference that the oracle of a contract has found.
type Breach struct {
	// Mistake tells the mistakes of one oracle and one kind apart. The IDs of findings digest it.
	Mistake string
	// Kind, if set, is the kind that the mistake belongs to, in place of the subject's. The wrong object may only
	// accompany the subject, for example.
	Kind string
	// Affects, if set, is the field that a finding lists if the same mistake has shown in another field before.
	Affects string
	// Title names the mistake, Effect says what is wrong in the cluster, and Remedy how that is usually fixed.
	Title, Effect, Remedy string
	// RejectingFixes reports that a schema or a webhook which rejects the user's edit is a fix too.
	RejectingFixes bool
	// Evident reports that the operator's requests prove the breach, whatever other systems would have answered.
	Evident bool
	// Harm, if set, replaces that of the oracle's Traits.
	Harm Harm
	// Culprit says which line of the operator a diagnosis marks.
	Culprit Culprit
	// Unconfirmable, if set, says why no run on real servers can show the breach.
	Unconfirmable string
}

// A Culprit is the place in the operator's code at which a breach arises.
type Culprit int

// The culprits. Each is about the object and the field of the breach's difference.
const (
	// LastWrite is the last write of the object, which leaves it wrong.
	LastWrite Culprit = iota
	// LastAssignment is the assignment of the field in the reconcile of that write.
	LastAssignment
	// SpecWrite is the last write of the object that is not for its status.
	SpecWrite
	// FieldWrite is the last write that changes the field.
	FieldWrite
	// Creator is the code that creates the object. Without a field, it is the branch that keeps that code from running again.
	Creator
	// Webhook is the assignment of the field during admission.
	Webhook
	// ErrorOrigin is where the error arises with which the last reconcile fails.
	ErrorOrigin
	// RejectedWrite is the first write of the object that the API server rejects as invalid.
	RejectedWrite
	// NoCulprit means that no line of a run is at fault. The oracle's plan may know one: see Evidence.
	NoCulprit
)

// IsContract reports whether the named oracle is that of a contract.
func IsContract(name string) bool { return named(name).describe != nil }

// BreachOf describes a difference that the named oracle has found. The result is zero unless the oracle is that of a contract.
func BreachOf(name string, d Difference) Breach {
	if describe := named(name).describe; describe != nil {
		return describe(d)
	}
	return Breach{}
}

// breach returns a difference in an object of the run.
func breach(o *state.Object, field string, change Change, expected, found any) state.Diff {
	return state.Diff{Difference: Difference{Object: o.Ref, Field: field, Change: change, Expected: expected, Found: found}, FoundObject: o}
}

// nameOf names an object in a title, without its group and its namespace.
func nameOf(ref engine.Ref) string { return kindOf(ref) + " " + ref.Name }

func kindOf(ref engine.Ref) string {
	kind, _, _ := strings.Cut(ref.Kind, ".")
	return kind
}

// lasting returns the diffs that find returns both at the end of the run and after more time.
func (j *judge) lasting(find func(*state.Ledger) []state.Diff) ([]state.Diff, simrun.Reason) {
	diffs := find(j.ledger)
	if len(diffs) == 0 {
		return nil, ""
	}
	if j.waited() == nil {
		return nil, Unfinished
	}
	return alsoIn(diffs, find(j.waited())), ""
}

// alsoIn returns the diffs that others has too, with any values.
func alsoIn(diffs, others []state.Diff) []state.Diff {
	return state.Where(diffs, func(d state.Diff) bool {
		return slices.ContainsFunc(others, func(other state.Diff) bool { return other.Key() == d.Key() })
	})
}

// descendants returns the objects that an object owns, directly or through others, and the claims that their pods
// mount. A StatefulSet's claims have no owner.
func descendants(s State, root *state.Object) []*state.Object {
	all, family := s.Sorted(), []*state.Object{root}
	for i := 0; i < len(family); i++ {
		for _, o := range all {
			if (o.OwnedBy(family[i].UID()) || mounts(family[i], o)) && !slices.Contains(family, o) {
				family = append(family, o)
			}
		}
	}
	return family[1:]
}

func mounts(pod, claim *state.Object) bool {
	return pod.Ref.Kind == "Pod" && claim.Ref.Kind == "PersistentVolumeClaim" && claim.Ref.Namespace == pod.Ref.Namespace &&
		claim.Creator() != state.ByUser && slices.ContainsFunc(jsonobj.Items(pod.Content(), "spec", "volumes"), func(volume map[string]any) bool {
		return jsonobj.String(volume, "persistentVolumeClaim", "claimName") == claim.Ref.Name
	})
}

// specs returns the manifests of the user's custom resources that exist at the end of the run, and that the user has
// not paused.
func (j *judge) specs() []*manifest {
	return slices.DeleteFunc(j.history.live(), func(m *manifest) bool {
		o := j.end.Objects[m.ref]
		return o == nil || !o.IsSpec() || o.Terminating() || j.isPaused(o)
	})
}

// schemaOf returns the schema of a manifest's kind and version, or nil.
func (j *judge) schemaOf(manifest map[string]any) map[string]any {
	if j.Definition == nil {
		return nil
	}
	apiVersion := jsonobj.String(manifest, "apiVersion")
	for _, version := range jsonobj.Items(j.Definition(apiVersion, jsonobj.String(manifest, "kind")), "spec", "versions") {
		if strings.HasSuffix(apiVersion, "/"+jsonobj.String(version, "name")) {
			return jsonobj.Map(version, "schema", "openAPIV3Schema")
		}
	}
	return nil
}
