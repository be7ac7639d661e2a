package kubevirt_test

import "github.com/vmreplay/vmreplay/sim/internal/engine"

type change = engine.Change
