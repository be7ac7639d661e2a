package crd

import (
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// subschema returns the parts of a schema that lead to a wanted node, or nil if there is none. Few fields have a default,
// for example, and defaulting with such a schema skips the rest of an object.
func subschema(s *structuralschema.Structural, wanted func(*structuralschema.Structural) bool) *structuralschema.Structural {
	if s == nil {
		return nil
	}
	if s.AdditionalProperties != nil && subschema(s.AdditionalProperties.Structural, wanted) != nil {
		return s // a property that is left out would count as an additional one
	}
	properties := map[string]structuralschema.Structural{}
	for name, property := range s.Properties {
		if part := subschema(&property, wanted); part != nil {
			properties[name] = *part
		}
	}
	items := subschema(s.Items, wanted)
	if len(properties) == 0 && items == nil && !wanted(s) {
		return nil
	}
	return &structuralschema.Structural{Generic: s.Generic, Extensions: s.Extensions, Properties: properties, Items: items}
}

func hasDefault(s *structuralschema.Structural) bool { return s.Default.Object != nil }

func isEmbeddedResource(s *structuralschema.Structural) bool { return s.XEmbeddedResource }
