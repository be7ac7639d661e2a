package supply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// maxOutcomes is how many conditions, and how many phases, an input gets besides ready and not ready.
const maxOutcomes = 4

// Statuses returns what the controller of a custom input may report: that the object is ready or is not, and each
// condition and phase with which the operator's code compares a status. The caller knows that no such controller runs.
func (s *Vicinity) Statuses(in action.Input) (all []action.InputStatus) {
	object := objectOf(in.Manifest)
	kind := object.GroupVersionKind().GroupKind()
	ready, generation := s.readyStatus(in), max(object.GetGeneration(), 1)
	if ready == nil {
		return nil
	}
	unready := action.InputStatus{Name: "not ready", Fields: notReady(ready)}

	if _, hasConditions := ready["conditions"]; hasConditions {
		for _, name := range s.outcomes(kind.Kind, coverage.ConditionTypes, "type") {
			condition := map[string]any{
				"type": name, "status": "True", "reason": name, "message": name, "lastTransitionTime": "2030-01-01T00:00:00Z", "observedGeneration": generation,
			}
			all = append(all, action.InputStatus{Name: name, Fields: jsonobj.WithKey(unready.Fields, "conditions", []any{condition})})
		}
	}
	for _, field := range state.PhaseFields {
		if _, has := ready[field].(string); !has {
			continue
		}
		phases := s.outcomes(kind.Kind, field)
		if allowed := synthesis.StatusEnum(s.Operator.CRDs, kind, field); len(allowed) > 0 {
			phases = slices.DeleteFunc(append(phases, allowed...), func(phase string) bool { return !slices.Contains(allowed, phase) })
		}
		for _, phase := range firstDistinct(slices.DeleteFunc(phases, func(phase string) bool { return phase == ready[field] })) {
			all = append(all, action.InputStatus{Name: phase, Fields: jsonobj.WithKey(unready.Fields, field, phase)})
		}
	}
	if in.Manifest["status"] != nil { // preparation has made the object ready
		return append(all, unready)
	}
	return append(all, action.InputStatus{Name: "ready", Fields: ready, Regress: &unready})
}

// readyStatus returns the smallest status that says that an input is ready, or nil if no controller can write one.
func (s *Vicinity) readyStatus(in action.Input) map[string]any {
	object := objectOf(in.Manifest)
	ready := synthesis.ReadyStatus(s.Operator.CRDs, object.GroupVersionKind().GroupKind())
	if ready == nil || !s.hasStatusSubresource(in.Manifest) {
		return nil
	}
	observe(ready, max(object.GetGeneration(), 1))
	return ready
}

// outcomes returns the constants with which the code compares some fields of a status, except the conditions for
// readiness. Go's convention names such a constant after its kind and its value, as in JobFailed. That gives the value of a
// dependency's constant too. A constant that names no kind counts only if its value ends the work or reports an error.
func (s *Vicinity) outcomes(kind string, fields ...string) []string {
	var own, general []string
	for _, field := range fields {
		for _, c := range s.fieldUses().Compared[field] {
			rest, isOwn := strings.CutPrefix(c.Name, kind)
			for _, word := range []string{"Condition", "Type", "Status", "Phase", "State"} {
				rest = strings.TrimSuffix(strings.TrimPrefix(rest, word), word)
			}
			switch value := cmp.Or(c.Value, rest); {
			case value == "" || slices.Contains(state.ReadyConditions, value):
			case isOwn:
				own = append(own, value)
			case c.Value != "" && state.EndsWork(value):
				general = append(general, value)
			}
		}
	}
	if len(own) > 0 {
		return firstDistinct(own)
	}
	return firstDistinct(general)
}

// firstDistinct returns the first maxOutcomes distinct names.
func firstDistinct(names []string) (all []string) {
	for _, name := range names {
		if len(all) < maxOutcomes && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// notReady returns a ready status with its conditions and flags turned off, and without its phase.
func notReady(ready map[string]any) map[string]any {
	status := jsonobj.Clone(ready).(map[string]any)
	for _, condition := range jsonobj.Items(status, "conditions") {
		condition["status"] = "False"
	}
	for name, value := range status {
		if value == true {
			status[name] = false
		} else if _, isText := value.(string); isText && slices.Contains(state.PhaseFields, name) {
			status[name] = nil
		}
	}
	return status
}

// observe sets the observedGeneration of a status and of its conditions, where they have that field.
func observe(status map[string]any, generation int64) {
	for _, fields := range append(jsonobj.Items(status, "conditions"), status) {
		if _, has := fields["observedGeneration"]; has {
			fields["observedGeneration"] = generation
		}
	}
}

// hasStatusSubresource reports whether the CRD of an object lets a controller write the status apart from the spec.
func (s *Vicinity) hasStatusSubresource(manifest map[string]any) bool {
	return slices.ContainsFunc(jsonobj.Items(s.crdOf(manifest), "spec", "versions"), func(version map[string]any) bool {
		return jsonobj.Field(version, "subresources", "status") != nil
	})
}
