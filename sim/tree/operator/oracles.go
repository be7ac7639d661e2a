package operator

// hack/testbundle leaves this file out, so that only the tests that import the oracles depend on them.
import _ "github.com/vmreplay/vmreplay/sim/internal/oracle/judge" // registers the oracles
