package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var gomegaLeaks = &patch.Patch{
	Name:       "gomega-leaks",
	Purpose:    "keeps Gomega's gleak from reporting the goroutines of the simulation, and lets it see those of connections",
	Necessity:  patch.AddsCapability,
	Capability: capability.LeakChecks,
	Audience:   patch.OnlySuites,
	Module:     gomega,
	Package:    "gleak/goroutine",
	Edits: []patch.SourceEdit{
		patch.Func("gleak/goroutine/goroutine.go", "goroutines").Replace(`stacks(all)`, `vmreplayEdited(stacks(all))`),
	},
	Adds: map[string]string{
		"gleak/goroutine/vmreplay_goroutine.go": "package goroutine\n" + leakCheckHooks,
	},
}
