package rootcause_test

import _ "github.com/vmreplay/vmreplay/sim/internal/oracle/judge" // registers the oracles
