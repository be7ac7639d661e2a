package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var goleakFilter = &patch.Patch{
	Name:       "goleak-filter",
	Purpose:    "keeps goleak from reporting the goroutines of the simulation",
	Necessity:  patch.AddsCapability,
	Capability: capability.LeakChecks,
	Audience:   patch.OnlySuites,
	Module:     "go.uber.org/goleak",
	Edits: []patch.SourceEdit{
		patch.Func("options.go", "opts.filter").Prepend(`
			if vmreplayOwns != nil && vmreplayOwns(s.Full()) {
				return true
			}`),
	},
	Adds: map[string]string{
		"vmreplay_options.go": `package goleak

var vmreplayOwns func(stack string) bool
`,
	},
}
