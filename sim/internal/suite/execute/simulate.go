package execute

import (
	"context"
	"io"
	"strconv"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Simulate returns the suite.CaseRunner that calls execute.Run. If the binary crashes or exits during a test, that test has failed.
func Simulate(t *testing.T) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		var last suite.Tail
		c.Stderr = io.MultiWriter(c.Stderr, &last)
		r, err := Run(ctx, t, c)
		if err != nil {
			return r, err
		}
		endsAbruptly := r.Ending == suite.Crashed || r.Ending == suite.Exited
		if !endsAbruptly {
			return r, nil
		}
		if len(r.EndedBy) > 0 { // the binary has named the test
			return r, nil
		}
		message := "the test binary ends with exit code " + strconv.Itoa(r.ExitCode)
		if last.String() != "" {
			message += ":\n" + last.String()
		}
		for _, unfinished := range r.Unfinished {
			if test := r.Test(unfinished.Name); test != nil && test.Failure == nil {
				test.End = r.Elapsed
				test.Failure = &wire.FailedAssertion{Message: message}
			}
		}
		return r, nil
	}
}
