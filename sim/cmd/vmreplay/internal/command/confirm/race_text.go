package confirm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func failsAt(f *wire.FailedAssertion) string {
	switch {
	case f.Place.File == "":
		return "fails"
	case len(f.Stack) > 0 && f.Stack[0].String() != f.Place.String():
		return fmt.Sprintf("fails at %s, in %s", f.Place, f.Stack[0])
	}
	return "fails at " + f.Place.String()
}

func describeAttempt(faults, saved []wire.Fault) string {
	switch {
	case len(faults) == 0:
		return "with the finding's order of tests"
	case slices.Equal(faults, saved):
		return "with the saved faults"
	}
	return "with longer delays"
}

// describeRun returns the verdict of a run, with indented lines for its faults and its message.
func describeRun(r *realrun.RealResult, faults []wire.Fault, isExpected bool) string {
	lines := []string{"the test passes"}
	if isExpected {
		lines[0] = "the test " + failsAt(r.Failure) + ", as in the finding"
	} else if r.Failure != nil {
		lines[0] = "the test " + failsAt(r.Failure) + ", which is another failure than the finding's"
	}
	for _, f := range faults {
		verb := "applied"
		if !r.Applied(f) {
			verb = "never applied"
		}
		lines = append(lines, fmt.Sprintf("%s: %s at %s", verb, describeFault(f), f.Point))
	}
	for _, report := range r.Reports {
		if report.Obstacle != "" {
			lines = append(lines, report.Obstacle)
		} else if f := report.Failure; f != nil && f != r.Failure {
			lines = append(lines, fmt.Sprintf("before the test, %q %s", report.Test, failsAt(f)))
		}
	}
	if r.Failure != nil {
		lines = append(lines, excerpt(r.Failure.Message))
	}
	return strings.Join(lines, "\n  ")
}

func describeFault(f wire.Fault) string {
	var parts []string
	if f.Delay > 0 {
		parts = append(parts, fmt.Sprintf("a delay of %v", f.Delay))
	}
	switch {
	case f.LateReply > 0:
		parts = append(parts, fmt.Sprintf("a reply that is %v late", f.LateReply))
	case f.Status != 0:
		parts = append(parts, fmt.Sprintf("the status %d", f.Status))
	case f.Lost:
		parts = append(parts, "a lost reply")
	case f.ConcurrentWrite:
		parts = append(parts, "a concurrent write")
	}
	return strings.Join(parts, " and ")
}

// describeAbsence says why the test of a run has neither passed nor failed.
func describeAbsence(r *realrun.RealResult) string {
	const lead = "the test did not run on real envtest"
	for _, report := range r.Reports {
		if f := report.Failure; f != nil {
			return fmt.Sprintf("%s, where %q %s:\n  %s", lead, report.Test, failsAt(f), excerpt(f.Message))
		}
	}
	return lead + ", where the output ends with:\n" + r.Output
}

// excerpt quotes the beginning of a message, which may print whole objects.
func excerpt(message string) string {
	const maxLines, maxWidth = 6, 300
	lines := strings.SplitN(strings.TrimSpace(message), "\n", maxLines+1)
	if len(lines) > maxLines {
		lines[maxLines] = "..."
	}
	for i, line := range lines {
		lines[i] = fmt.Sprintf("| %.*s", maxWidth, line)
	}
	return strings.Join(lines, "\n  ")
}

// stepsOf returns a line for each report of a run, with the time since the start of its test.
func stepsOf(r *realrun.RealResult) (lines []string) {
	for _, report := range r.Reports {
		text := report.Obstacle
		switch {
		case report.State != "":
			text = fmt.Sprintf("%s: %q", report.State, report.Test)
		case report.Failure != nil:
			text = fmt.Sprintf("%q %s", report.Test, failsAt(report.Failure))
		case report.Step != nil:
			text = fmt.Sprintf("  %s  %s  %s", report.Step.Point, report.Step.Object, report.Step.Outcome)
		case report.Applied != "":
			text = "  fault at " + report.Applied
		case report.Probe != nil:
			text = describeProbeEvent(report.Probe)
		case report.Panic != nil:
			text = "  panic at " + report.Panic.Place.String()
		}
		lines = append(lines, fmt.Sprintf("%8.3fs  %s", report.At.Seconds(), text))
	}
	return lines
}
