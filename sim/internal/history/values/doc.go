// Package values generates values for the fields of a Kubernetes object: good ones, edge cases, and
// ones that are valid but cannot work (docs/reference/oracles.md#histories). Results depend only on the arguments.
// Objects are decoded JSON whose whole numbers are int64.
//
// Generated values are harmless: hosts are under example.com, paths are under /dev/null/, and commands never come from
// the repository.
//
// To add values for a type, add an entry to shapes_types.go or shapes_fields.go. TestBuiltinKindsAcceptEmbeddedValues
// validates each value in a built-in object.
package values
