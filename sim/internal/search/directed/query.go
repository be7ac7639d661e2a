package directed

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// DefaultBudget is the number of runs after which a search gives up.
const DefaultBudget = 1000

// symptomCheck is the name of the check that LogQuery.Symptom adds to every scenario.
const symptomCheck = "symptom"

// A LogQuery is what the user asks for.
type LogQuery struct {
	Report *bugreport.BugReport
	// Symptom, if set, is a CEL condition that is true at the end of a run that shows the bug.
	Symptom string
	// FromDump makes the report's live objects the state to start from, instead of the end state to reach.
	FromDump bool
	// All continues the search after a finding, because several bugs may log the same lines.
	All bool
	// Budget is the number of histories and schedules to run.
	Budget int
	// Command is the command line that repeats the search.
	Command string
	// OnSection receives what the user should know before the search ends, and OnProgress is called after each run.
	OnSection  func(render.Section)
	OnProgress func(faults.SearchProgress)
}

// Manifests returns the objects that the reporter has applied: the manifests, and the live objects that no
// other object owns, without what the cluster has added to them.
func (r *LogQuery) Manifests() (all []unstructured.Unstructured) {
	first, second := r.Report.Manifests, r.Report.Dump
	if r.FromDump { // applying a manifest would change the state
		first, second = second, first
	}
	for _, o := range slices.Concat(first, second) {
		object := unstructured.Unstructured{Object: without(o, "uid", "generation", "finalizers", "deletionTimestamp", "deletionGracePeriodSeconds")}
		delete(object.Object, "status")
		if len(object.GetOwnerReferences()) == 0 && object.GetKind() != "Event" && !slices.ContainsFunc(all, func(other unstructured.Unstructured) bool { return same(&object, &other) }) {
			all = append(all, object)
		}
	}
	return all
}

// without returns a copy of an object without some of its metadata, and without what only the reporter's API
// server can have written.
func without(content map[string]any, fields ...string) map[string]any {
	copied := maps.Clone(content)
	if metadata, is := content["metadata"].(map[string]any); is {
		metadata = maps.Clone(metadata)
		for _, field := range append(fields, "resourceVersion", "creationTimestamp", "managedFields", "selfLink") {
			delete(metadata, field)
		}
		copied["metadata"] = metadata
	}
	return copied
}

func same(a, b *unstructured.Unstructured) bool {
	return a.GetKind() == b.GetKind() && a.GetNamespace() == b.GetNamespace() && a.GetName() == b.GetName()
}

// Amendment returns the symptom and the state to start from, as entries for every scenario.
func (r *LogQuery) Amendment() (a yamledit.Amendment) {
	if r.Symptom != "" {
		a.Checks = []any{map[string]any{"name": symptomCheck, "notAtEnd": r.Symptom}}
	}
	if r.FromDump {
		for _, o := range r.Report.Dump {
			a.Objects = append(a.Objects, without(o))
		}
	}
	return a
}

// CheckSymptom fails if the symptom is not a valid condition on the kinds of a scenario.
func (r *LogQuery) CheckSymptom(scenario *run.LoadedScenario) error {
	if r.Symptom == "" {
		return nil
	}
	if _, err := scenario.Simulator().Catalog().Env.Compile(r.Symptom); err != nil {
		return fmt.Errorf("--symptom: %w (see: vmreplay explain expressions)", err)
	}
	return nil
}
