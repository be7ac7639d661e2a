package suite

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// addLastFailure records the crash or the hang with which a test has ended the run. The test keeps an earlier failure.
func (r *SuiteResult) addLastFailure(test *TestRun, e *wire.JournalEntry, module Module) {
	if r.Ending != Crashed && r.Ending != TimedOut { // the plan had ended the run already
		return
	}
	r.EndedBy = append(r.EndedBy, test)
	if test.Failure == nil {
		module.Locate(e.LastFailure)
		test.Failure = e.LastFailure
		test.End = e.At
	}
}
