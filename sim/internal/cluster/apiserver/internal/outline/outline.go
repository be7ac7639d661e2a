// Package outline separates a CRD from its schemas. Validating the schemas can take seconds, and many
// writes of a CRD leave them unchanged: an operator patches its CA bundle into the CRD at every start.
package outline

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// SchemaKey returns a hash of everything in a CRD on which the validity of its schemas depends: the
// whole spec except for the conversion.
func SchemaKey(definition map[string]any) memo.Hash {
	spec, _ := definition["spec"].(map[string]any)
	spec = maps.Clone(spec)
	delete(spec, "conversion")
	return memo.Content(spec)
}

// Of returns a copy of a CRD in which every version has an empty schema. The CRD must have the
// SchemaKey of a valid one. It is then valid exactly if the result is.
func Of(definition map[string]any) map[string]any {
	var versions []any
	for _, v := range Versions(definition) {
		version := maps.Clone(v.(map[string]any))
		version["schema"] = map[string]any{"openAPIV3Schema": map[string]any{"type": "object"}}
		delete(version, "selectableFields") // they must name fields of the schema
		versions = append(versions, version)
	}
	return WithVersions(definition, versions)
}

// Versions returns spec.versions of a valid CRD.
func Versions(definition map[string]any) []any {
	return definition["spec"].(map[string]any)["versions"].([]any)
}

// WithVersions returns a copy of a valid CRD with spec.versions replaced.
func WithVersions(definition map[string]any, versions []any) map[string]any {
	spec := maps.Clone(definition["spec"].(map[string]any))
	spec["versions"] = versions
	definition = maps.Clone(definition)
	definition["spec"] = spec
	return definition
}
