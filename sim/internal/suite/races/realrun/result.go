package realrun

import (
	"encoding/json"
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A RealResult is what has become of the last test of a RealCase. Its files are relative to the suite's module.
type RealResult struct {
	// State is empty if the test has not begun. Failure is set if the state is wire.Failed.
	State   wire.TestState
	Failure *wire.FailedAssertion
	// Crashed reports that the binary has ended during the test.
	Crashed bool
	// Reports are those of all tests, until the verdict.
	Reports []wire.RealEvent
	// Output is the end of what the binary has printed.
	Output string
}

// Applied reports whether a fault has taken effect.
func (r *RealResult) Applied(f wire.Fault) bool {
	return slices.ContainsFunc(r.Reports, func(report wire.RealEvent) bool { return report.Test == f.Test && report.Applied == f.Point })
}

func (r *RealResult) hasVerdict() bool {
	return r.State == wire.Passed || r.State == wire.Failed || r.State == wire.Skipped
}

// read takes reports until a test of some name has failed, or all of them, their probe or the binary have ended.
func (r *RealResult) read(reports io.Reader, test string, namesakes int, module suite.Module) {
	var ended wire.TestState
	for decoder := json.NewDecoder(reports); !r.hasVerdict(); {
		var report wire.RealEvent
		if err := decoder.Decode(&report); err != nil {
			return
		}
		if f := report.Failure; f != nil {
			module.Locate(f)
		}
		if report.Panic != nil {
			module.Locate(report.Panic)
		}
		r.Reports = append(r.Reports, report)
		switch {
		case report.Test != test:
		case report.Probe != nil && report.Probe.IsOver:
			r.State = wire.Passed
		case report.Failure != nil:
			r.State, r.Failure = wire.Failed, report.Failure
		case report.State == wire.Failed:
			r.State, r.Failure = wire.Failed, &wire.FailedAssertion{Message: "no assertion has failed, as when the test exceeds its own timeout"}
		case report.State == wire.Running || report.State == wire.Paused:
			r.State = report.State
		case report.State != "":
			if ended != wire.Passed {
				ended = report.State
			}
			r.State = ""
			namesakes--
			if namesakes <= 0 {
				r.State = ended
			}
		}
	}
}
