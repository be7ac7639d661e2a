// Package source is the index of the operator's Go files: it lists and parses them for every stage that reads
// the operator's code.
//
// One file of a controller is read by many stages. Discovery looks for flags and finalizers in it, the generator of
// histories for annotations, coverage for blocks, logmatch for log calls, and a finding quotes one of its lines.
// Each stage asks this package, and all get the same syntax tree:
//
//	for _, file := range source.Containing(source.Package(dir), "Finalizer") {
//		for _, function := range file.Functions() {
//			fmt.Println(source.FunctionName(function), source.Line(function.Pos())) // (*Reconciler).ensure 88
//		}
//	}
//
// The index belongs to the process, and compares a file's text at every request. An edited file, as under
// "vmreplay watch", is therefore parsed again. Syntax trees are shared between stages and goroutines, so no
// caller may modify one.
//
// The index has no type information, because loading the types of an operator's dependencies takes about as long
// as building them. The functions of syntax.go identify things by their names instead.
//
// The package also serves the build of an instrumented operator. SplitBlocks and Waypoints say where the code records that
// it ran, and CompileWithDebugInfo prepares the build for a debugger.
package source
