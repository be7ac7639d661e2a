package synthesis

import (
	"encoding/json"
	"maps"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// storageVersion returns the stored version of a custom kind, or nil if there is none with a schema.
func storageVersion(crds []objects.RepositoryObject, kind apischema.GroupKind) *apiextensionsv1.CustomResourceDefinitionVersion {
	d, custom := objects.FindCRD(crds, kind)
	if !custom {
		return nil
	}
	return objects.FindVersion(d, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Storage })
}

// StatusEnum returns the strings to which the schema of a custom kind restricts a field of its status.
func StatusEnum(crds []objects.RepositoryObject, kind apischema.GroupKind, field string) []string {
	version := storageVersion(crds, kind)
	if version == nil {
		return nil
	}
	property := version.Schema.OpenAPIV3Schema.Properties["status"].Properties[field]
	return enumStrings(&property)
}

func enumStrings(s *schema) (all []string) {
	for _, value := range s.Enum {
		var text string
		if json.Unmarshal(value.Raw, &text) == nil {
			all = append(all, text)
		}
	}
	return all
}

// ReadyStatus returns a status that says that an object of a custom kind is ready, as far as the schema
// shows how. It returns nil if the kind has no status.
func ReadyStatus(crds []objects.RepositoryObject, kind apischema.GroupKind) (status map[string]any) {
	version := storageVersion(crds, kind)
	if version == nil {
		return nil
	}
	s, described := version.Schema.OpenAPIV3Schema.Properties["status"]
	if !described && (version.Subresources == nil || version.Subresources.Status == nil) {
		return nil
	}
	if len(s.Properties) > 0 {
		status = readyFields(&s)
	} else if s.XPreserveUnknownFields != nil || !described && version.Schema.OpenAPIV3Schema.XPreserveUnknownFields != nil {
		status = map[string]any{"observedGeneration": 1, "conditions": trueConditions(&conventionalCondition)}
	}
	if len(status) == 0 {
		return nil
	}
	text, _ := json.Marshal(status) // cannot fail, here or below: the values come from JSON
	status = nil
	_ = utiljson.Unmarshal(text, &status) // gives each number the type that unstructured objects have
	return status
}

// readyFields returns the required fields of a status, and those that report readiness or describe a result.
func readyFields(s *schema) map[string]any {
	fields := synthesizer(0).object(s)
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		switch field := s.Properties[name]; {
		case state.NamesProblem(name):
		case name == "conditions" && field.Items != nil && field.Items.Schema != nil:
			fields[name] = trueConditions(field.Items.Schema)
		case name == "observedGeneration" && field.Type == "integer":
			fields[name] = 1
		case field.Type == "boolean" && state.IsReadyFlag(name):
			fields[name] = true
		case field.Type == "string" && (name == "phase" || name == "state"):
			if phase := readyPhase(&field); phase != "" {
				fields[name] = phase
			}
		case field.Type == "object" && (len(field.Required) > 0 || name == "initialization"): // such as an artifact or an endpoint
			fields[name] = readyFields(&field)
		}
	}
	return fields
}

// readyPhase returns the value of a phase that reports success, or "" if its enum has none.
func readyPhase(s *schema) string {
	if len(s.Enum) == 0 {
		return "Ready"
	}
	return state.Healthiest(enumStrings(s))
}

// conventionalCondition is the schema of metav1.Condition, for CRDs that do not describe their status.
var conventionalCondition = schema{Properties: map[string]schema{"type": {}, "status": {}, "reason": {}, "message": {}, "lastTransitionTime": {}, "observedGeneration": {}}}

// trueConditions returns those of the state.ReadyConditions that a condition's schema allows.
func trueConditions(s *schema) []any {
	all := []any{}
	for _, name := range state.ReadyConditions {
		if allowed := s.Properties["type"].Enum; len(allowed) > 0 && !slices.ContainsFunc(allowed, func(v apiextensionsv1.JSON) bool { return string(v.Raw) == `"`+name+`"` }) {
			continue
		}
		condition := synthesizer(0).object(s)
		for field, value := range map[string]any{"type": name, "status": "True", "reason": name, "message": name, "lastTransitionTime": formatExamples["date-time"], "observedGeneration": 1} {
			if _, has := s.Properties[field]; has {
				condition[field] = value
			}
		}
		all = append(all, condition)
	}
	return all
}
