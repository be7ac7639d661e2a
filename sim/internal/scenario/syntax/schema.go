package syntax

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// A Schema is a JSON schema.
type Schema map[string]any

const durationPattern = `[0-9.]+(ns|us|µs|ms|s|m|h)([0-9.]+(ns|us|µs|ms|s|m|h))*$`

func textSchema() Schema { return Schema{"type": "string", "minLength": 1} }

// ListOf returns the schema of a list.
func ListOf(item Schema) Schema { return Schema{"type": "array", "items": item} }

// Words returns the schema of a string enumeration.
func Words(all []string) Schema {
	return Schema{"type": "string", "enum": slices.Compact(slices.Sorted(slices.Values(all)))}
}

// MapOf returns the schema of a mapping whose allowed keys share one value schema.
func MapOf(keys []string, value Schema) Schema {
	properties := map[string]Schema{}
	for _, key := range keys {
		properties[key] = value
	}
	return Schema{"type": "object", "additionalProperties": false, "properties": properties}
}

// Schema returns the schema of the mapping. It allows no undeclared fields.
func (m Mapping) Schema() Schema {
	properties := map[string]Schema{}
	var needed []string
	var rules []Schema
	for _, f := range m.Fields {
		properties[f.Name] = f.described()
		former := migrate.FormerKeywords(f.Name)
		for _, alias := range former {
			properties[alias] = f.aliasSchema()
		}
		switch {
		case f.needed && len(former) > 0:
			rules = append(rules, m.oneOf([]string{f.Name}))
		case f.needed:
			needed = append(needed, f.Name)
		}
	}
	s := Schema{"type": "object", "additionalProperties": false, "properties": properties}
	if len(needed) > 0 {
		s["required"] = needed
	}
	for _, r := range m.Rules {
		if r.oneOf != nil {
			rules = append(rules, m.oneOf(r.oneOf))
		}
	}
	if len(rules) > 0 {
		s["allOf"] = rules
	}
	return s
}

// oneOf returns a schema that requires exactly one of the named fields or their former names.
func (m Mapping) oneOf(names []string) Schema {
	var alternatives []Schema
	for _, name := range names {
		for _, spelling := range append([]string{name}, migrate.FormerKeywords(name)...) {
			alternatives = append(alternatives, Schema{"required": []string{spelling}})
		}
	}
	return Schema{"oneOf": alternatives}
}

// aliasSchema returns the schema for a former name of the field: editors accept the name but do not
// offer it. doNotSuggest is an extension that the YAML language server understands.
func (f Field) aliasSchema() Schema {
	s := maps.Clone(f.Schema())
	s["description"], s["deprecated"], s["doNotSuggest"] = "the former name of "+f.Name, true, true
	return s
}

// described returns the schema of the field with its description.
func (f Field) described() Schema {
	s := maps.Clone(f.Schema())
	if f.About != "" {
		s["description"] = f.About
		if f.Type != "" {
			s["description"] = f.About + " (" + f.Type + ")"
		}
	}
	return s
}
