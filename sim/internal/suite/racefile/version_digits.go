package racefile

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// scheduledOf returns an entry as a file holds it.
func scheduledOf(e races.FaultedTest) scheduled {
	writes, others := e.DivideFaults()
	return scheduled{Test: text(e.Name), Schedule: others, Digits: writes}
}

// digits declares the field scheduled.Digits.
func (r reader) digits(e *races.FaultedTest) syntax.Field {
	return r.list(r.scalar("versionGainsDigitBefore", `the point of a write, such as "test: update Pod #1"`, func(point string) bool {
		isValid := isPointOfWrite(point)
		if isValid {
			e.Faults = append(e.Faults, suite.DigitBefore(point))
		}
		return isValid
	}))
}

func isPointOfWrite(point string) bool {
	write := engine.Fault{Point: point}
	return requestPoint.MatchString(point) && engine.IsWrite(write.Verb())
}

// digitRows returns the rows of a test's faults of the resource version.
func digitRows(t *suite.TestRun) (rows []*Row) {
	for i, d := range t.Digits {
		point := engine.Point{Process: suite.VersionProcess, Verb: suite.VerbGainsDigit, Object: d.Write.Point.Action(), N: i + 1}
		step := engine.Step{Point: point, Raised: d.Write.Raised, At: d.Write.Raised, Outcome: d.String()}
		rows = append(rows, &Row{Test: t, Step: step})
	}
	return rows
}
