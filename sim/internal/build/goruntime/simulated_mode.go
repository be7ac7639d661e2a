package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var simulatedMode = &patch.Patch{
	Name:      "simulated-mode",
	Purpose:   "turns the other patches on, only in a simulated process",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/rand.go", "randinit").Statement("globalRand.state.Init(").Before(`chooseMode(seed)`),
	},
	Adds: added("runtime/vmreplay_mode.go"),
}
