package run

// BuiltinSimulator returns the simulator that the deprecated functions of package sim use. Package sim cannot import the
// built-in packs, because they import it. So package sim/scenario replaces this function during initialization.
var BuiltinSimulator = func() *Simulator {
	panic(`sim: Catalog, Compile, Conditions and Subjects need the built-in packs: ` +
		`use the methods of packs.Simulator(), or import _ "github.com/vmreplay/vmreplay/sim/scenario"`)
}
