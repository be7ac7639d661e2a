package racefile

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/latestart"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func checkLateStart(f engine.Fault) error {
	if _, isValid := wire.ParseStartPoint(f.Point); !isValid {
		return fmt.Errorf(`point: expected one such as "start: controller #1", with one of %q, found %q: a new search writes such points`, wire.Listeners, f.Point)
	}
	if f.Effect != nil || f.Delay <= 0 {
		return fmt.Errorf(`expected only a delay at %q, found %q: a start can only be late, as with "delay: 2s"`, f.Point, fault.Text(f))
	}
	return nil
}

// lateStartRows returns the row of a test's late start, if it has one. end is the last time of the test.
func lateStartRows(t *suite.TestRun, end time.Duration) []*Row {
	if t.LateStart == nil {
		return nil
	}
	at := min(t.LateStart.At, end)
	point := engine.Point{Process: wire.StartProcess, Verb: string(t.LateStart.Listener), N: t.LateStart.N}
	return []*Row{{Test: t, Step: engine.Step{Point: point, Raised: at, At: at, Outcome: latestart.DescribeStart(t.LateStart)}}}
}
