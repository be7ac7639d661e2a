package runquery

import (
	"regexp"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// polledAssertion matches the sentence in which Gomega names the assertion that has failed inside a polled function. Gomega
// keeps that line only as text.
var polledAssertion = regexp.MustCompile(`The function passed to Eventually failed at (.+):(\d+) with:`)

// polledLine returns the line inside the polled function at which a failed Eventually has last stopped, or no line.
func polledLine(f *wire.FailedAssertion) wire.StackLine {
	match := polledAssertion.FindStringSubmatch(f.Message)
	if match == nil {
		return wire.StackLine{}
	}
	line, _ := strconv.Atoi(match[2]) // the pattern admits only digits
	return wire.StackLine{File: match[1], Line: line}
}

// PollsFurther takes two failures of one Eventually. It reports whether the polled function of the first has passed the
// assertion that stops the second.
func PollsFurther(first, second *wire.FailedAssertion) bool {
	reached := polledLine(first)
	stopping := polledLine(second)
	return reached.File == stopping.File && reached.Line > stopping.Line
}

// EndsPollInTime takes a test whose poll has timed out, and a control run with a pause in which that poll succeeds. It reports
// whether the success comes before the time of that timeout. Otherwise the pause may only have moved the limit.
func EndsPollInTime(control, failing *suite.TestRun) bool {
	success := Last(control.Operations, FromSameLines(Last(failing.Operations, ByTest)))
	return success != nil && success.Raised < failing.End
}
