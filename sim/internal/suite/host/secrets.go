package host

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/leftovers"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// runPlain makes a plain run that leaves no secret from the seed in the user's folders. A run that could store one stops before
// it has changed any of the user's files or started any program, and starts again with real secrets. Most suites remove their
// temporary files, so a new file in TMPDIR stops no run. If it is still there at the end, the host removes it before that restart.
func runPlain(ctx context.Context, t *testing.T, c suite.Invocation, tempDir string) (*suite.SuiteResult, error) {
	c.HasRealSecrets = c.Args.GinkgoProcess() != nil // the ginkgo command hands out each spec once, so no process can start again
	first, state, err := runOnce(ctx, t, c, tempDir)
	if err != nil {
		return nil, err
	}
	left := leftovers.Read(c.TempLog)
	reason := "it is about to change a file or start a program"
	if state != wire.StoppedWithSecret {
		if c.HasRealSecrets || !mayHoldSecret(left, state, c.NoCluster) {
			return first, nil
		}
		reason = "it has left files in TMPDIR"
		c.HasRealKeys = true
	}
	left.Remove()
	if state != wire.StoppedWithSecret && !first.HasVerdict() { // the user wants an end, or the run would hang again
		return first, nil
	}
	fmt.Fprintf(c.Stderr, "\nvmreplay: the suite starts again with real randomness, because %s, "+
		"and anyone can compute the keys and passwords that it has drawn from the seed; its results so far are discarded\n", reason)
	c.HasRealSecrets = true
	r, _, err := runOnce(ctx, t, c, tempDir)
	if err == nil && r.Passed() && len(first.Failures) > 0 {
		r.Ending = suite.Abandoned
		r.Detail = "a test has failed with the random numbers of this seed, and has passed with other ones"
	}
	return r, err
}

// mayHoldSecret reports whether the leftovers of a run without any other lasting effect may hold a secret from the seed. state is
// the text of wire.MachineSettings.SecretsReport. A suite that draws nothing itself may still copy the keys of envtest, for
// example to the folder in which a webhook server looks by default.
func mayHoldSecret(left leftovers.TempLeftovers, state string, noCluster bool) bool {
	switch state {
	case wire.DrewSeededSecret:
		return left.HasData() || left.HasChosenName() // the next run would draw the same name
	case "":
		return !noCluster && left.HasPrivateKey()
	}
	return false
}

// runOnce also returns the text of wire.MachineSettings.SecretsReport.
func runOnce(ctx context.Context, t *testing.T, c suite.Invocation, tempDir string) (_ *suite.SuiteResult, state string, _ error) {
	report, err := os.CreateTemp(tempDir, "secrets")
	if err != nil {
		return nil, "", err
	}
	defer os.Remove(report.Name())
	defer report.Close()
	c.SecretsReport = report.Name()
	r, err := execute.Run(ctx, t, c)
	if err != nil {
		return nil, "", err
	}
	text, err := os.ReadFile(report.Name())
	if string(text) == wire.DrewRealSecret {
		r.Remarks = append(r.Remarks, wire.Remark{Kind: wire.RealDraws})
	}
	if err == nil && c.InputLog != "" {
		addTempInputs(c.InputLog, leftovers.Read(c.TempLog))
	}
	return r, string(text), err
}
