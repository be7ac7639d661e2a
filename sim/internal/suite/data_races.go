package suite

import (
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racereport"
)

// A DetectedRace is a report of the race detector in the run of a FaultPlan. A report does not change such a run.
type DetectedRace struct {
	// Test is the test, spec or node of Ginkgo's set-up for which the goroutine of the later access has worked. It is nil if
	// none was running, as in TestMain.
	Test    *TestRun
	At      time.Duration
	Failure *wire.FailedAssertion
}

// detectorSettings takes the environment that the test binary would have without vmreplay.
func (c *Invocation) detectorSettings(environment []string, j journal) (s wire.DetectorSettings) {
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
func (r *SuiteResult) addDataRaces(output wire.DetectorOutput, test *TestRun, at time.Duration, module Module) {
	for _, report := range racereport.Parse(output.Text) {
		r.DataRaces = append(r.DataRaces, DetectedRace{Test: test, At: at, Failure: module.DataRaceFailure(report)})
	}
	r.detectorOffset = output.End
}

// closeDetectorLog removes the log of a binary that has ended. It first takes what the binary has not forwarded, such as a
// report just before a fatal error.
func (c *Invocation) closeDetectorLog(r *SuiteResult, cmd *exec.Cmd, j journal) {
	if cmd.Process == nil {
		return
	}
	path := wire.DetectorSettings{Log: j.detectorLog()}.LogOf(cmd.Process.Pid)
	text, err := os.ReadFile(path)
	if err != nil { // the file exists only after a report
		return
	}
	os.Remove(path)
	end := int64(len(text))
	rest := wire.DetectorOutput{Text: string(text[min(r.detectorOffset, end):]), End: end}
	if c.Stderr != nil {
		_, _ = io.WriteString(c.Stderr, rest.Text) // the result has the reports too
	}
	var test *TestRun
	if len(r.Unfinished) > 0 {
		test = indexOf(r).testOf(&wire.JournalEntry{Test: r.Unfinished[0], At: r.Elapsed})
	}
	r.addDataRaces(rest, test, r.Elapsed, c.Module)
}

// HasDataRace reports whether the race detector has made a report while the test of a plain run was running.
func (f FailedTest) HasDataRace() bool { return Subjects(f.Remarks, wire.DetectorReport) != nil }

// FailsForDataRaces reports whether the race detector explains all that has failed in a plain run.
func (r *SuiteResult) FailsForDataRaces() bool {
	hasOtherFailure := slices.ContainsFunc(r.Failures, func(f FailedTest) bool { return !f.HasDataRace() })
	return r.Ending == Finished && !hasOtherFailure && Subjects(r.Remarks, wire.DetectorReport) != nil
}
