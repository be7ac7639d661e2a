package suite

import "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"

// The test binary calls OriginFunction of OriginPackage once for each request and each read from a cache, on the sender's
// goroutine. A debugger finds an operation with a breakpoint there.
const (
	OriginPackage  = "vmreplay/testbinary"
	OriginFunction = OriginPackage + ".(*origins).current"
)

// A Debugger prepares the run of a FaultPlan for Delve. It serves one run.
type Debugger struct {
	// Pause, if set, is called once, shortly before the binary makes Call. The run stands still until it returns.
	// With the zero Call, the pause precedes all of the suite's code.
	Pause func(pid int)
	Call  OriginCall

	// GoVersion is that of the binary, once the run has ended.
	GoVersion string
	// Calls holds the call of each operation's Origin, once the run has ended.
	Calls map[*wire.Origin]OriginCall
}

// An OriginCall identifies one call of OriginFunction in all equal runs.
type OriginCall struct {
	// Before counts the calls up to the pause.
	Before int
	// Skip counts the calls between the pause and this one whose stacks have its innermost line.
	Skip int
}

// CallOf returns the call of an operation of the run. The operation must have a stack.
func (d *Debugger) CallOf(o *Operation) OriginCall { return d.Calls[o.Origin] }
