package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// This file has the part of leaves-others-alone that is about the objects of other clients.

// takenOver is the change of a field that the operator manages without having changed it.
const takenOver Change = "taken-over"

// minTakenOver is the number of unchanged fields from which their values are no coincidence.
const minTakenOver = 2

// takeovers returns the objects of others that the operator reads and then applies as a whole. The operator then
// manages every field, so a field stays when its author removes it, and the author's next apply meets a conflict. An
// operator that adopts an object means to manage it.
func (j *judge) takeovers() (all []state.Diff) {
	for _, o := range j.end.Sorted() {
		if o.Creator() == state.ByOperator {
			continue
		}
		i := slices.IndexFunc(o.Revisions, func(r *state.Revision) bool {
			return r.By == state.ByOperator && r.Step > j.ledger.FirstUser && appliesAll(r) != ""
		})
		if i < 1 || appliesAll(o.Revisions[i-1]) != "" || len(o.Owners()) > len(jsonobj.Items(o.Revisions[0].Content, "metadata", "ownerReferences")) {
			continue
		}
		before, after := jsonobj.Map(o.Revisions[i-1].Content, "spec"), jsonobj.Map(o.Revisions[i].Content, "spec")
		unchanged := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(key string) bool { return !jsonobj.Equal(before[key], after[key]) })
		if len(unchanged) >= minTakenOver && appliesAll(o.Last()) != "" {
			all = append(all, breach(o, "spec", takenOver, appliesAll(o.Last()), strings.Join(unchanged, ", ")))
		}
	}
	return all
}

// appliesAll returns the field manager that has applied every field of a revision's spec, or "".
func appliesAll(r *state.Revision) string {
	keys := slices.Collect(maps.Keys(jsonobj.Map(r.Content, "spec")))
	for _, entry := range jsonobj.Items(r.Content, "metadata", "managedFields") {
		owned := jsonobj.Map(entry, "fieldsV1", "f:spec")
		if entry["operation"] == "Apply" && len(owned) > 0 && !slices.ContainsFunc(keys, func(key string) bool { return owned["f:"+key] == nil }) {
			return jsonobj.String(entry, "manager")
		}
	}
	return ""
}

func describeTakeover(d Difference) Breach {
	return Breach{
		Mistake: string(takenOver) + " " + d.Object.Kind,
		Title:   "the operator takes over the fields of " + nameOf(d.Object) + " that it does not change",
		Effect:  fmt.Sprintf("the field manager %v manages these fields of the spec of %s, which another client has set: %v", d.Expected, nameOf(d.Object), d.Found),
		Remedy:  "apply a new object that has only the operator's own fields, instead of the one that was read",
		Evident: true,
	}
}
