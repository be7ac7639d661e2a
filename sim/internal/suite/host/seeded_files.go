package host

import (
	"context"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/seededfiles"
)

// runWithoutSeededFiles makes a plain run, and keeps its secrets from the seed out of the user's folders. The SeededFiles are nil
// unless the run has left files that may hold such a secret.
func runWithoutSeededFiles(ctx context.Context, t *testing.T, c suite.Invocation, tempDir string) (*suite.SuiteResult, *session.SeededFiles, error) {
	if c.Args.GinkgoProcess() != nil { // the other processes use the same files, and the ginkgo command hands out each spec once
		c.Randomness = wire.RealSecrets
		r, err := execute.Run(ctx, t, c)
		return r, nil, err
	}
	originals, err := os.MkdirTemp(tempDir, "originals")
	if err != nil {
		return nil, nil, err
	}
	defer os.RemoveAll(originals)
	first := c
	first.Originals = originals
	began := time.Now()
	r, err := execute.Run(ctx, t, first)
	if err != nil {
		return nil, nil, err
	}
	changes := seededfiles.EndedRun{Originals: originals, Began: began}.Changes()
	switch {
	case changes.HasStopped:
		r, err = startAgain(ctx, t, c, r, changes)
		return r, nil, err
	case changes.MayLeaveSecret() && !r.StartedPrograms():
		return r, replaceSeededFiles(ctx, t, c, r, changes), nil
	}
	return r, nil, nil
}

// startAgain undoes a run that has stopped before its first program, and returns the result of a run with real secrets.
func startAgain(ctx context.Context, t *testing.T, c suite.Invocation, stopped *suite.SuiteResult, changes *seededfiles.RunChanges) (*suite.SuiteResult, error) {
	const reason = "a program could store keys and passwords that anyone can compute from the seed"
	if err := changes.Undo(); err != nil {
		stopped.Ending = suite.Abandoned
		stopped.Detail = reason + ", and the suite cannot start again with real ones: " + err.Error()
		return stopped, nil //nolint:nilerr // the result names the error
	}
	fmt.Fprintln(c.Stderr, "\nvmreplay: the suite starts again with real randomness, because "+reason)
	c.Randomness = wire.RealSecrets
	r, err := execute.Run(ctx, t, c)
	if err == nil && r.Passed() && len(stopped.Failures) > 0 {
		r.Ending = suite.Abandoned
		r.Detail = "a test has failed with the numbers that crypto/rand gives for this seed, and has passed with other ones"
	}
	return r, err
}

// replaceSeededFiles undoes a plain run, and repeats it with real randomness. The verdict stays that of the first run.
func replaceSeededFiles(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult, changes *seededfiles.RunChanges) *session.SeededFiles {
	files := &session.SeededFiles{Left: changes.Left}
	if err := changes.Undo(); err != nil {
		files.Failure = err.Error()
		return files
	}
	if r.HasVerdict() {
		if second, err := execute.Run(ctx, t, withRealRandomness(c)); err != nil || !endsAlike(r, second) {
			files.Failure = "a second run with real randomness has ended in another way"
			if err := changes.Undo(); err != nil { // that run may not have restored a file
				files.Failure += ": " + err.Error()
			}
			return files
		}
	}
	files.Missing = changes.Missing()
	return files
}

// endsAlike reports whether a second run has come as far as the first, which has a verdict.
func endsAlike(first, second *suite.SuiteResult) bool {
	return second.Ending == first.Ending && second.Passed() == first.Passed()
}

// withRealRandomness returns a silent plain run that leaves the reports and profiles of the first one alone.
func withRealRandomness(first suite.Invocation) suite.Invocation {
	args := (&suite.BuiltSuite{Args: first.Args}).SearchArgs()
	for _, name := range []string{"test.count", "test.parallel", "test.timeout", "ginkgo.timeout"} {
		if value := first.Args.Value(name); value != "" {
			args = args.With(name, value)
		}
	}
	options := first.Options
	options.Stuck *= 10 // the search for primes takes a hundred times as long as a key from the pool
	return suite.Invocation{Options: options, Binary: first.Binary, Args: args, Stdout: io.Discard, Stderr: io.Discard, Randomness: wire.AllReal}
}
