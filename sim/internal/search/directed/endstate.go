package directed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxEndStates bounds the objects of a dump that a run has to match.
const maxEndStates = 12

// An endState is what a live object of the report says about the end of a run: some object of its kind has these facts.
type endState struct {
	kind, name string
	facts      map[string]string
}

const deletionFact = "being deleted"

// endStates returns the distinct end states of a dump. Most objects, such as a ConfigMap, say nothing.
func endStates(dump []bugreport.ReportedObject) (all []endState) {
	for _, o := range dump {
		object := unstructured.Unstructured{Object: o}
		e := endState{object.GetKind(), object.GetName(), factsOf(o)}
		repeats := slices.ContainsFunc(all, func(other endState) bool { return other.kind == e.kind && maps.Equal(other.facts, e.facts) })
		if len(e.facts) > 0 && e.kind != "Node" && !repeats && len(all) < maxEndStates { // a node's conditions come from its kubelet
			all = append(all, e)
		}
	}
	return all
}

// factsOf returns the parts of an object's state that do not depend on names, times or sizes.
func factsOf(content map[string]any) map[string]string {
	facts := map[string]string{}
	if _, deleted, _ := unstructured.NestedFieldNoCopy(content, "metadata", "deletionTimestamp"); deleted {
		facts[deletionFact] = "true"
	}
	status, _ := content["status"].(map[string]any)
	for _, field := range slices.Concat(state.PhaseFields, []string{"ready"}) {
		switch value := status[field].(type) {
		case string, bool:
			facts["status."+field] = fmt.Sprint(value)
		}
	}
	conditions, _ := status["conditions"].([]any)
	for _, item := range conditions {
		if c, is := item.(map[string]any); is && content["kind"] != "Pod" { // a pod's phase says enough, and its conditions vary by release
			facts[fmt.Sprint("the condition ", c["type"])] = fmt.Sprint(c["status"])
		}
	}
	return facts
}

// differences describes the facts of e that an object lacks.
func (e *endState) differences(content map[string]any) (all []string) {
	found := factsOf(content)
	for _, fact := range slices.Sorted(maps.Keys(e.facts)) {
		switch {
		case found[fact] == e.facts[fact]:
		case fact == deletionFact:
			all = append(all, "it is not being deleted")
		default:
			all = append(all, fmt.Sprintf("%s is %s, not %s", fact, cmp.Or(found[fact], "missing"), e.facts[fact]))
		}
	}
	return all
}

// compareEnds fills in how the end of a run differs from each end state.
func (g *Goal) compareEnds(r *run.Result, p *Nearness) {
	if len(g.ends) == 0 {
		return
	}
	final := map[engine.Ref]engine.Revision{}
	for _, c := range r.Trace.Given {
		final[c.Ref] = c.After
	}
	for i := range r.Trace.Steps {
		for _, c := range r.Trace.Steps[i].Changes {
			final[c.Ref] = c.After
		}
	}
	refs := slices.SortedFunc(maps.Keys(final), func(a, b engine.Ref) int { return cmp.Compare(a.Key(), b.Key()) })
	for _, e := range g.ends {
		fewest, share := []string{"no " + e.kind + " exists"}, -1.0
		for _, ref := range refs {
			if final[ref] == nil || final[ref].Content()["kind"] != e.kind {
				continue
			}
			differences := e.differences(final[ref].Content())
			if equal := 1 - float64(len(differences))/float64(len(e.facts)); equal > share {
				fewest, share = differences, equal
			}
		}
		p.differences, p.similarity = append(p.differences, fewest), p.similarity+max(share, 0)
	}
}
