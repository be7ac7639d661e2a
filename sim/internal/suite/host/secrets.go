package host

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runPlain makes a plain run that leaves no secret from the seed in the user's folders. A run that could store one stops before
// it has changed any file or started any program, and starts again with real secrets.
func runPlain(ctx context.Context, t *testing.T, c suite.Invocation, tempDir string) (*suite.SuiteResult, error) {
	c.HasRealSecrets = c.Args.GinkgoProcess() != nil // the ginkgo command hands out each spec once, so no process can start again
	first, hasStopped, err := runOnce(ctx, t, c, tempDir)
	if err != nil || !hasStopped {
		return first, err
	}
	fmt.Fprintln(c.Stderr, "\nvmreplay: the suite starts again with real randomness, because it is about to change a file or start a program, "+
		"and anyone can compute the keys and passwords that it has drawn from the seed")
	c.HasRealSecrets = true
	r, _, err := runOnce(ctx, t, c, tempDir)
	if err == nil && r.Passed() && len(first.Failures) > 0 {
		r.Ending = suite.Abandoned
		r.Detail = "a test has failed with the random numbers of this seed, and has passed with other ones"
	}
	return r, err
}

// runOnce also reports whether the run has ended with wire.StoppedWithSecret.
func runOnce(ctx context.Context, t *testing.T, c suite.Invocation, tempDir string) (_ *suite.SuiteResult, hasStopped bool, _ error) {
	report, err := os.CreateTemp(tempDir, "secrets")
	if err != nil {
		return nil, false, err
	}
	defer os.Remove(report.Name())
	defer report.Close()
	c.SecretsReport = report.Name()
	r, err := execute.Run(ctx, t, c)
	if err != nil {
		return nil, false, err
	}
	event, err := os.ReadFile(report.Name())
	if string(event) == wire.DrewRealSecret {
		r.Remarks = append(r.Remarks, wire.Remark{Kind: wire.RealDraws})
	}
	return r, string(event) == wire.StoppedWithSecret, err
}
