// Package legacy connects the deprecated functions of package sim to the built-in packs. Package
// sim cannot import the packs, because they import it.
package run

// BuiltinSimulator returns the simulator that the deprecated functions use. Package scenario replaces
// it during initialization.
var BuiltinSimulator = func() *Simulator {
	panic(`sim: Catalog, Compile, Conditions and Subjects need the built-in packs: ` +
		`use the methods of packs.Simulator(), or import _ "github.com/vmreplay/vmreplay/sim/scenario"`)
}
