package execute

import (
	"io"
	"os"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/datarace"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// detectorSettings takes the environment that the test binary would have without vmreplay.
func detectorSettings(c *suite.Invocation, environment []string, j journal) (s wire.DetectorSettings) {
	for _, entry := range environment {
		if options, found := strings.CutPrefix(entry, wire.EnvDetector+"="); found {
			s.UserOptions = options
		}
	}
	if c.Plan != nil {
		s.Log = j.detectorLog()
	}
	return s
}

func (j journal) detectorLog() string { return j.Name() + "-races" }

// detectorVariable returns the entry of the environment for the settings. Of two values of an option, the later one counts.
func detectorVariable(s wire.DetectorSettings) string {
	// By default the detector gives other goroutines a real second before the exit, in which none would get the turn.
	entry := wire.EnvDetector + "=atexit_sleep_ms=0 " + s.UserOptions
	if s.Log != "" {
		entry += ` halt_on_error=0 exitcode=0 strip_path_prefix="" log_path="` + s.Log + `"`
	}
	return entry
}

// addDataRaces records the reports in some output of the detector. test may be nil.
func addDataRaces(r *suite.SuiteResult, output wire.DetectorOutput, test *suite.TestRun, at time.Duration, module suite.Module) {
	for _, report := range datarace.Parse(output.Text) {
		r.DataRaces = append(r.DataRaces, suite.DetectedRace{Test: test, At: at, Failure: module.DataRaceFailure(report)})
	}
	r.DetectorOffset = output.End
}

// closeDetectorLog removes the log of a binary that has ended. It first takes what the binary has not forwarded, such as a
// report just before a fatal error. ownPID is the process ID by which the binary knows itself.
func closeDetectorLog(c *suite.Invocation, r *suite.SuiteResult, ownPID int, j journal) {
	path := wire.DetectorSettings{Log: j.detectorLog()}.LogOf(ownPID)
	text, err := os.ReadFile(path)
	if err != nil { // the file exists only after a report
		return
	}
	os.Remove(path)
	end := int64(len(text))
	rest := wire.DetectorOutput{Text: string(text[min(r.DetectorOffset, end):]), End: end}
	if c.Stderr != nil {
		_, _ = io.WriteString(c.Stderr, rest.Text) // the result has the reports too
	}
	var test *suite.TestRun
	if len(r.Unfinished) > 0 {
		test = indexOf(r).testOf(&wire.JournalEntry{Test: r.Unfinished[0], At: r.Elapsed})
	}
	addDataRaces(r, rest, test, r.Elapsed, c.Module)
}
