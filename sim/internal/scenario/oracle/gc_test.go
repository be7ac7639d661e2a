package oracle_test

import _ "github.com/vmreplay/vmreplay/sim/internal/util/quietstart" // a run allocates much and retains little
