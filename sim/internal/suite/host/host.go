package host

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/ending"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/silence"
	"github.com/vmreplay/vmreplay/sim/internal/suite/realclock"
	"github.com/vmreplay/vmreplay/sim/internal/suite/startdate"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Binary runs a test binary in the simulation, in place of that binary, and returns the exit code that go test expects of it.
// env is the environment with which the binary was started.
func Binary(ctx context.Context, t *testing.T, binary string, args suite.Args, env []string, streams console.Streams) (int, error) {
	s, ctx, err := session.Join(ctx)
	if err != nil {
		return 0, err
	}
	session.LeaveShim(nil)
	session.SilenceLibraries()
	if err := cmp.Or(s.ProvideAssets(), s.ForgetCluster()); err != nil {
		return 0, err
	}
	s.NoCluster = takeSwitch(wire.EnvNoCluster)
	if s.StartsToday {
		s.Start = startdate.AfterCertificates(s.Start, time.Now(), suite.ModuleOf(userfile.Absolute(".")).Dir, env)
	}
	cache, args := openCache(args)
	isOnlyForReplays := takeSwitch(session.EnvOnlyForReplays)
	if isOnlyForReplays {
		return 0, s.Keep(session.ReplayBuilds, binary, args)
	}
	hasPassed := takeSwitch(session.EnvHasPassed)
	if hasPassed || s.Mode == session.BuildsOnly {
		return 0, s.Keep(session.Suites, binary, args)
	}
	record := session.SuiteRecord{Invocation: os.Getenv(session.EnvInvocation), NoCluster: s.NoCluster}
	record.Ending = suite.Abandoned
	record.Detail = "its process has left no result, perhaps because it was killed"
	var undescribed error
	record.BinaryStart, undescribed = s.DescribeStart(binary, args, env)
	attempts := s.AttemptsOf(record.BinaryStart, env)
	record.EarlierPasses = attempts.Passes()
	s.Seed += record.EarlierPasses
	file, err := s.Begin(session.Runs, record)
	if err := cmp.Or(undescribed, err); err != nil {
		return 0, err
	}
	if err := runBinary(ctx, t, s, binary, cache.inputLog(), streams, &record); err != nil {
		return 0, err
	}
	cache.update(s, binary, &record)
	return exitCodeOfBinary(&record.SuiteResult), cmp.Or(file.Replace(record), attempts.Count(&record))
}

// runBinary makes the run and explains its failures. It completes the record unless it returns an error.
func runBinary(ctx context.Context, t *testing.T, s *session.TestSession, binary, inputLog string, streams console.Streams, record *session.SuiteRecord) error {
	args := record.Args
	undivided := *s // a saved finding may need the tests of any shard
	share, err := s.ShareOf(binary, args)
	if err != nil {
		return err
	}
	s.Share = share
	traced, err := s.TraceSuite(binary, args)
	if err != nil {
		return err
	}
	limited := ctx
	if timeout, _ := time.ParseDuration(args.Value("test.timeout")); timeout > 0 { // the binary counts only virtual time
		var cancel func()
		limited, cancel = context.WithTimeout(ctx, timeout+realTimeGrace)
		defer cancel()
	}
	c := suite.Invocation{Options: s.Options, Binary: binary, Args: args, Stdout: streams.Stdout, Stderr: streams.Stderr}
	c.TempLog = newTempLog(s)
	c.Module = traced.Module
	first := c
	first.Computing = wire.WatchesComputing
	first.InputLog = inputLog
	sampleFile, endSamples := silence.Announce(s.Path(""), record.Package)
	first.SampleFile = sampleFile
	endSingleRun := singlerun.Begin()
	r, err := runPlain(limited, t, first, s.Path(""))
	endSingleRun() // the control runs can share their work
	endSamples()
	if err != nil {
		return err
	}
	mask.PublicWithin(suite.NamesOf(slices.Concat(r.Begun, r.Skips))...) // shards and replays match tests by their names
	if session.MayHaveFindings(".") && !r.OnlyListed() && s.ReplaysFindingsOf(".") {
		if err := undivided.Keep(session.Suites, binary, args); err != nil {
			return err
		}
	}
	if r.Ending == suite.Interrupted && ctx.Err() == nil {
		r.Ending = suite.Abandoned
		r.Detail = "-timeout has passed in real time, because the simulation of this suite is slower than its clock"
	}
	if r.HasVerdict() && len(r.Failures) > 0 && !s.NoCluster { // the control runs delay requests
		record.Explanations = repeat.Failures(limited, t, c, r, r.Took)
	}
	if r.HasVerdict() {
		checkClock(limited, t, c, r)
	} else { // the binary itself has printed nothing about its end
		ending.Print(streams.Stderr, r, s.WorkDir, s.UserTempDir)
	}
	record.SuiteResult = *r
	record.Traced = traced
	record.HasEnded = true
	return nil
}

// checkClock denies a verdict to the tests of a plain run whose results depend on the simulated clock.
func checkClock(ctx context.Context, t *testing.T, c suite.Invocation, r *suite.SuiteResult) {
	run := controlRunner(t, r)
	realclock.Check(ctx, run, c, r, time.Now())
	realclock.CheckDate(ctx, run, c, r, time.Now())
}

// controlRunner makes the control runs for a plain run. It refuses to repeat a suite whose programs would run on the host, where
// their effects last.
func controlRunner(t *testing.T, plain *suite.SuiteResult) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if plain.StartedPrograms() && isolation.HasConsent() {
			return nil, errors.New(plain.WhyNotRepeated())
		}
		return execute.Run(ctx, t, c)
	}
}

// exitCodeOfBinary returns the binary's own exit code, unless that would hide an early end.
func exitCodeOfBinary(r *suite.SuiteResult) int {
	switch {
	case !r.HasVerdict():
		return verdict.Unreliable.Code().Int()
	case r.ExitCode == 0 && !r.Passed():
		return verdict.Failed.Code().Int()
	}
	return r.ExitCode
}

// takeSwitch reports whether a variable is set, and unsets it, so that no other test binary inherits it.
func takeSwitch(name string) bool {
	_, isSet := os.LookupEnv(name)
	os.Unsetenv(name)
	return isSet
}

// realTimeGrace keeps a short -timeout from depending on the machine's load. go test kills a binary a minute after its timeout.
const realTimeGrace = 45 * time.Second
