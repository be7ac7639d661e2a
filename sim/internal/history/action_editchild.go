package history

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// EditChild is another client's change of an object that the operator created.
type EditChild struct{ Child, Edited map[string]any }

var _ = register(func(s *Subject) (all []Proposal) {
	kinds := map[string]bool{}
	for _, child := range s.Children {
		if edited := drift(child); edited != nil && !kinds[jsonobj.KindOf(child)] {
			kinds[jsonobj.KindOf(child)] = true
			all = append(all, Proposal{History: Sequence(EditChild{child, edited}), Priority: Environment})
		}
	}
	return all
})

func (e EditChild) perform(s *Script) {
	if s.exists() {
		s.emit("child-edited", patchOf(e.Child, delta.MergePatch(e.Child, e.Edited)))
		s.say("edit-child-"+jsonobj.KindOf(e.Child), "another client %s in the %s %s", describeEdit(changedFields("", e.Child, e.Edited)), jsonobj.KindOf(e.Child), jsonobj.KeyOf(e.Child))
	}
}

// drift returns a copy of a child with one mutable field changed, or nil if it knows of none.
func drift(child map[string]any) map[string]any {
	edited := runtime.DeepCopyJSON(child)
	spec, _ := edited["spec"].(map[string]any)
	for _, name := range []string{"replicas", "maxUnavailable", "minAvailable", "maxReplicas"} {
		if n, ok := spec[name].(int64); ok {
			spec[name] = n + 1
			return edited
		}
	}
	if ports, _ := spec["ports"].([]any); jsonobj.KindOf(child) == "Service" && len(ports) > 0 {
		if port, ok := ports[0].(map[string]any); ok {
			port["targetPort"] = int64(4242)
			return edited
		}
	}
	if data, _ := edited["data"].(map[string]any); jsonobj.KindOf(child) == "ConfigMap" && len(data) > 0 {
		data[slices.Min(slices.Collect(maps.Keys(data)))] = "edited"
		return edited
	}
	if rules, _ := edited["rules"].([]any); len(rules) > 0 {
		unstructured.RemoveNestedField(edited, "rules")
		return edited
	}
	return nil
}
