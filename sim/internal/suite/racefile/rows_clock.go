package racefile

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/clock"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// clockRows returns the rows of a test's faults of the clock, each between those of its two readings.
func clockRows(t *suite.TestRun) (rows []*Row) {
	for _, f := range t.Clock {
		at := t.Start
		if f.Before != nil {
			rows = append(rows, visitRow(t, f.Before, "reads the clock"))
			at = f.Before.At
		}
		point := engine.Point{Process: wire.ClockProcess, Verb: string(f.Event), Object: f.Reading.Name, N: f.Reading.N}
		rows = append(rows, &Row{Test: t, Step: engine.Step{Point: point, Raised: at, At: at, Outcome: clock.DescribeFault(f)}})
		if f.After != nil {
			rows = append(rows, visitRow(t, f.After, "reads the clock"))
		}
	}
	return rows
}
