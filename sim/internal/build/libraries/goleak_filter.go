package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var goleakFilter = &patch.Patch{
	Name:       "goleak-filter",
	Purpose:    "keeps goleak from reporting the goroutines of the simulation, and lets it see those of connections",
	Necessity:  patch.AddsCapability,
	Capability: capability.LeakChecks,
	Audience:   patch.OnlySuites,
	Module:     "go.uber.org/goleak",
	Edits: []patch.SourceEdit{
		patch.Func("internal/stack/stacks.go", "getStacks").Replace(`getStackBuffer(all)`, `vmreplayEdited(getStackBuffer(all))`),
	},
	Adds: map[string]string{
		"internal/stack/vmreplay_stacks.go": "package stack\n" + leakCheckHooks,
	},
}

// leakCheckHooks is the code that each checker of leaked goroutines gets.
const leakCheckHooks = `
var vmreplayLinked = true

var vmreplayEdit func(dump []byte) []byte

func vmreplayEdited(dump []byte) []byte {
	if vmreplayEdit == nil {
		return dump
	}
	return vmreplayEdit(dump)
}
`
