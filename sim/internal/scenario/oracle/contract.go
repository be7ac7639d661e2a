package oracle

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The first five oracles compare the operator with itself, and so miss a mistake that every run has. The oracles of
// contracts hold the operator against what its API and Kubernetes' conventions promise. This file has what they share.

// breach returns a difference in an object of the run.
func breach(o *state.Object, field string, change state.Change, expected, found any) state.Diff {
	return state.Diff{Difference: state.Difference{Object: o.Ref, Field: field, Change: change, Expected: expected, Found: found}, FoundObject: o}
}

// nameOf names an object in a title, without its group and its namespace.
func nameOf(ref engine.Ref) string { return kindOf(ref) + " " + ref.Name }

func kindOf(ref engine.Ref) string { return state.BareKind(ref.Kind) }

// lasting returns the diffs that find returns both at the end of the run and after more time.
func (j *judge) lasting(find func(*state.Ledger) []state.Diff) ([]state.Diff, run.Reason) {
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
func descendants(s state.Snapshot, root *state.Object) []*state.Object {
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
