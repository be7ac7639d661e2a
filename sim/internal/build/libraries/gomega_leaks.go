package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var gomegaLeaks = &patch.Patch{
	Name:       "gomega-leaks",
	Purpose:    "keeps Gomega's gleak from reporting the goroutines of the simulation",
	Necessity:  patch.AddsCapability,
	Capability: capability.LeakChecks,
	Audience:   patch.OnlySuites,
	Module:     gomega,
	Package:    "gleak/goroutine",
	Edits: []patch.SourceEdit{
		patch.Func("gleak/goroutine/goroutine.go", "Goroutines").Prepend(`
			if vmreplayOwns != nil {
				return vmreplayOfSuite(goroutines(true))
			}`),
	},
	Adds: map[string]string{
		"gleak/goroutine/vmreplay_goroutine.go": `package goroutine

var vmreplayOwns func(stack string) bool

// vmreplayOfSuite keeps the first goroutine in any case, because that is the caller.
func vmreplayOfSuite(all []Goroutine) (kept []Goroutine) {
	for i, g := range all {
		if i == 0 || !vmreplayOwns(g.Backtrace) {
			kept = append(kept, g)
		}
	}
	return kept
}
`,
	},
}
