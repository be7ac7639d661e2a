package doubt

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// The rules of this file doubt a failure whose generated input is admitted, but makes no sense in a real cluster.

// unknownResource doubts the denial of a resource that the cluster does not serve and that the spec names. A generated
// reference may pair the group of one resource with the name of another, and no role needs a rule for that.
func (q *inquiry) unknownResource() Doubt {
	d := simrun.FirstDenial(q.Run)
	if d == nil || d.Point.Kind != "" || d.Permission.Resource == "" {
		return Doubt{}
	}
	spec, group := state.AsJSON(diagnose.LastSample(q.run.Sample, q.Run.Trace)["spec"]), d.Permission.Group
	if !strings.Contains(spec, state.AsJSON(d.Permission.Resource)) && (group == "" || !strings.Contains(spec, group)) {
		return Doubt{}
	}
	return Doubt{
		Needs:  "a cluster that serves " + strings.TrimSuffix(d.Permission.Resource+"."+group, "."),
		Remedy: "check whether that resource exists; if so, add its CRD to the installation",
	}
}

// expects reports whether the check is an oracle, and one of its differences satisfies is.
func (q *inquiry) expects(is func(state.Difference) bool) bool {
	return q.violation != nil && slices.ContainsFunc(q.violation.Differences, is)
}

// worseReference doubts a comparison with a reference run in which a Service has no selector, and thus no endpoints. An
// operator that keeps the selector after such an edit keeps the application reachable.
func (q *inquiry) worseReference() Doubt {
	losesSelector := q.expects(func(d state.Difference) bool {
		return d.Object.Kind == "Service" && d.Field == "spec.selector" && d.Expected == nil
	})
	becomesAlias := q.expects(func(d state.Difference) bool { return d.Object.Kind == "Service" && d.Expected == "ExternalName" })
	if !losesSelector || becomesAlias {
		return Doubt{}
	}
	return Doubt{
		Needs:  "a reference run whose Service has a selector",
		Remedy: "check whether a fresh object with the final manifest works",
	}
}

// inventedPast doubts that an object should keep a label with the sample's name, if the object had that label from its
// start. An operator that lists objects by such a label usually sets the label itself, so the supplied object claims a past
// that it never had.
func (q *inquiry) inventedPast() Doubt {
	name := q.run.Sample.GetName()
	if !q.expects(func(d state.Difference) bool {
		label, isLabel := strings.CutPrefix(d.Field, "metadata.labels.")
		return isLabel && d.Expected == name && q.run.labelsAtStart(d.Object)[label] == name
	}) {
		return Doubt{}
	}
	return Doubt{
		Needs:  "an object that has a label with the sample's name before the operator sets it",
		Remedy: "check whether users set that label",
	}
}

// labelsAtStart returns the labels with which an object begins, or nil if the operator or a controller creates the object.
func (r *run) labelsAtStart(ref engine.Ref) map[string]string {
	for _, o := range state.NewLedger(r.Trace, r.processes).Objects {
		if o.Ref == ref && (o.Created() == state.BeforeStart || o.Creator() == state.ByUser) {
			return jsonobj.LabelsOf(o.Revisions[0].Content)
		}
	}
	return nil
}
