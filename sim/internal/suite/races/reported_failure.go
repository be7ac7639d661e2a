package races

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ReportedFailure is a reported failure. A search for it fails no request, because real envtest fails none, and ends when it has
// found that failure.
type ReportedFailure struct {
	// Tests names the Go tests around the test that has failed, outermost first, and then that test.
	Tests []string
	// Matches reports whether a failure of the test is the reported one.
	Matches func(*wire.FailedAssertion) bool
	// ShowsTimeout reports whether the report has the message of a matching failure in which the test has run out of time.
	// If it is nil, the search makes no operation slower than the test's limits.
	ShowsTimeout func(*wire.FailedAssertion) bool
	// IsAtLine, if set, reports whether a stack has the reported line.
	IsAtLine func([]wire.StackLine) bool
}

// TestName names the test that has failed.
func (g *ReportedFailure) TestName() string { return g.Tests[len(g.Tests)-1] }

// IsMetBy reports whether a test's failure is the reported one. g may be nil.
func (g *ReportedFailure) IsMetBy(t wire.Test, f *wire.FailedAssertion) bool {
	return g != nil && IsWithin(t, g.TestName()) && g.Matches(f)
}

// HasLine reports whether a stack has the reported line, if the report gives one.
func (g *ReportedFailure) HasLine(stack []wire.StackLine) bool {
	return g.IsAtLine != nil && g.IsAtLine(stack)
}

// IsWithin reports whether a test has a name, or is a subtest of the Go test with that name. A report may name only the parent.
func IsWithin(t wire.Test, name string) bool {
	isSubtest := t.Kind != wire.Spec && strings.HasPrefix(t.Name, name+"/")
	return t.Name == name || isSubtest
}
