package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var envtestPorts = &patch.Patch{
	Name:       "envtest-ports",
	Purpose:    "skips the lock files with which envtest shares ports among processes, because a simulated suite has its own ports",
	Necessity:  patch.AddsCapability,
	Capability: capability.OwnPorts,
	Audience:   patch.OnlySuites,
	Module:     controllerRuntime,
	Package:    "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/internal/testing/addr/manager.go", "portCache.add").Prepend(`
			if vmreplayPortsAreFree {
				return true, nil
			}`),
	},
	Adds: map[string]string{
		"pkg/internal/testing/addr/vmreplay_manager.go": `package addr

var vmreplayPortsAreFree bool
`,
	},
}
