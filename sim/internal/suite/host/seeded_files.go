package host

import (
	"context"
	"io"
	"os"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/seededfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// replaceSeededFiles undoes a plain run that may have left a secret from the seed in the user's folders, and repeats it with real
// randomness. The verdict stays that of the first run. The result is nil if the run has left no such file.
func replaceSeededFiles(ctx context.Context, t *testing.T, first suite.Invocation, r *suite.SuiteResult, userTempDir string) *session.SeededFiles {
	run := seededfiles.EndedRun{Originals: first.Originals, Dir: userfile.RealPath("."), Began: time.Now().Add(-r.Took), StartedPrograms: r.StartedPrograms()}
	changes := run.Changes()
	if !changes.MayLeaveSecret() {
		return nil
	}
	files := &session.SeededFiles{Left: changes.Left}
	var err error
	if r.StartedPrograms() || !changes.CanUndoAll() { // a file of the first run may be the only copy of one of the user's
		files.Aside, err = os.MkdirTemp(userTempDir, "vmreplay-first-run-")
		if err == nil {
			err = changes.SetAside(files.Aside)
		}
	}
	if err == nil {
		err = changes.Undo()
	}
	if err != nil {
		files.Failure = err.Error()
		return files
	}
	if r.HasVerdict() {
		if second, err := execute.Run(ctx, t, withRealRandomness(first)); err != nil || !endsAlike(r, second) {
			files.Failure = "a second run with real randomness has ended in another way"
			if err := changes.Undo(); err != nil { // that run may not have restored a file
				files.Failure += ": " + err.Error()
			}
			return files
		}
	}
	files.Missing = changes.Missing()
	if len(files.Missing) == 0 && changes.CanUndoAll() && files.Aside != "" {
		os.RemoveAll(files.Aside)
		files.Aside = ""
	}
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
	return suite.Invocation{Options: options, Binary: first.Binary, Args: args, Stdout: io.Discard, Stderr: io.Discard, HasRealRandomness: true}
}
