package self

import (
	"os"
	_ "unsafe" // for go:linkname
)

// EnvChild is set in a process that was started as a child.
const EnvChild = "VMREPLAY_CHILD"

// IsChild reports whether this process was started to call Serve.
func IsChild() bool { return os.Getenv(EnvChild) != "" }

// EnvReplica holds the number of this process among the replicas of a main function.
const EnvReplica = "VMREPLAY_REPLICA"

// IsReplica reports whether this process runs a main function that competes for a Lease.
func IsReplica() bool { return os.Getenv(EnvReplica) != "" }

// ServesSuite is true in a process that has called bubble.ServeSuite.
var ServesSuite bool

// MainStarted is true once this process has run a main function. Its goroutines cannot be stopped,
// so the process serves no further run.
var MainStarted bool

// AfterFork gives a copy of this process, which has its own variables by then, what it must not share with the original. It may be nil.
var AfterFork func() error

// PodEnv is the pod's environment as NAME=value pairs. The child reports it to the parent.
var PodEnv []string

// MissingCapabilities names what this binary lacks because a patch of a library was left out. Package build sets the
// variable in a file that it adds to the binary. The link gives it one name, in whichever module this package is.
//
//go:linkname MissingCapabilities github.com/vmreplay/vmreplay/sim/lockstep.missingCapabilities
var MissingCapabilities []string
