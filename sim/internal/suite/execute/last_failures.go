package execute

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// addLastFailure records the crash or the hang with which a test has ended the run. The test keeps an earlier failure.
func addLastFailure(r *suite.SuiteResult, test *suite.TestRun, e *wire.JournalEntry, module suite.Module) {
	if r.Ending != suite.Crashed && r.Ending != suite.TimedOut { // the plan had ended the run already
		return
	}
	r.EndedBy = append(r.EndedBy, test)
	if test.Failure == nil {
		module.Locate(e.LastFailure)
		test.Failure = e.LastFailure
		test.End = e.At
	}
}
