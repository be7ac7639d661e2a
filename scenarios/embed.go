// Package scenarios (an implementation detail of vmreplay) holds the built-in scenarios, one YAML file each, with one
// directory per controller. docs/guides/scenarios.md introduces the scenario language by example.
package scenarios

import "embed"

// FS holds all built-in scenarios, such as "ovn/<name>.yaml".
//
//go:embed */*.yaml
var FS embed.FS
