package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// A suite may pass its own configuration to RunSpecs, and no flag overrides that.
var ginkgoTimeout = &patch.Patch{
	Name:       "ginkgo-timeout",
	Purpose:    "lets a search extend the timeout of a whole suite, which its faults would use up",
	Necessity:  patch.AddsCapability,
	Capability: capability.SuiteTimeout,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/suite.go", "Suite.Run").Prepend(`
			if vmreplayOnTimeout != nil {
				suiteConfig.Timeout = vmreplayOnTimeout(suiteConfig.Timeout)
			}`),
	},
	Adds: map[string]string{
		"internal/vmreplay_timeout.go": `package internal

import "time"

var vmreplayOnTimeout func(own time.Duration) time.Duration
`,
	},
}
