package patched

import _ "unsafe" // for go:linkname

// CallerID is like Goroutine, but also works in a bubble of synctest.Test.
//
//go:linkname CallerID runtime.vmreplayCallerID
var CallerID func() uint64

// Goroutine returns the caller's ID, or 0 outside the suite's bubble.
//
//go:linkname Goroutine runtime.vmreplaySuiteGoroutine
var Goroutine func() uint64

// Unnested calls a function in the suite's bubble, if the caller is in a bubble of synctest.Test.
//
//go:linkname Unnested runtime.vmreplayUnnested
var Unnested func(func())

// IsOfSuite reports whether the caller is in the suite's bubble, or in one of synctest.Test inside it.
func IsOfSuite() bool { return CallerID() != 0 }

// Creator returns the goroutine that has started the caller, and the address of the go statement.
//
//go:linkname Creator runtime.vmreplayCreator
var Creator func() (goroutine uint64, pc uintptr)
