// Package syntax reads YAML files, reports errors with their positions, and provides the value types of the scenario
// language.
//
// Each part of the language declares its Fields once. That declaration drives parsing, the JSON
// schema, the reference documentation and serialization.
package syntax
