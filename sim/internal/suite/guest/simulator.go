package guest

import _ "unsafe" // for go:linkname

// Between a call of enterSimulator and one of leaveSimulator, a goroutine runs vmreplay's code and not the suite's.

//go:linkname enterSimulator runtime.vmreplayEnterSimulator
var enterSimulator func()

//go:linkname leaveSimulator runtime.vmreplayLeaveSimulator
var leaveSimulator func()
