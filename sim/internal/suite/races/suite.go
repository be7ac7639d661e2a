package races

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A BuiltSuite is a built test binary, with all that its runs have in common.
type BuiltSuite struct {
	suite.Options
	// Binary, Args, Dir, Env and Module are as in suite.Invocation. The binary has a temporary folder of its own.
	Binary string
	Args   suite.Args
	Dir    string
	Env    []string
	Module suite.Module
	// BuildFlags are the user's flags of go test that decide what is built, such as -tags.
	BuildFlags []string
}

// Package returns the suite's folder relative to its module, as the go command takes it: "./internal/controller".
func (s *BuiltSuite) Package() string {
	return strings.TrimSuffix("./"+s.Module.Relative(s.Dir+"/"), "/")
}

// The flags of a test binary that take a value, and that the runs of a search do not pass on.
var (
	// filterFlags give way to the tests of a Schedule.
	filterFlags = strings.Fields("test.run test.skip ginkgo.focus ginkgo.skip ginkgo.focus-file ginkgo.skip-file ginkgo.label-filter")
	// runFlags are about the user's own run: its files, its time limits and its processes.
	runFlags = strings.Fields(`test.count test.parallel test.timeout test.testlogfile test.outputdir test.coverprofile test.gocoverdir
		test.cpuprofile test.memprofile test.blockprofile test.mutexprofile ginkgo.timeout ginkgo.json-report
		ginkgo.gojson-report ginkgo.junit-report ginkgo.teamcity-report ginkgo.parallel.process ginkgo.parallel.total ginkgo.parallel.host`)
	// runSwitches take no value. They only print more, or end a run at its first failure.
	runSwitches = strings.Fields("test.v test.paniconexit0 test.failfast ginkgo.v ginkgo.vv ginkgo.no-color ginkgo.fail-fast")
)

// SearchArgs returns the arguments that decide which tests a round runs, and what those do.
func (s *BuiltSuite) SearchArgs() suite.Args {
	return slices.DeleteFunc(slices.Clone(s.Args.Without(runFlags...)), func(arg string) bool {
		name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		return slices.Contains(runSwitches, name)
	})
}

// ReplayArgs returns the arguments that the run of a Schedule needs.
func (s *BuiltSuite) ReplayArgs() suite.Args { return s.SearchArgs().Without(filterFlags...) }

// Case returns the run of a plan. Its output is discarded.
func (s *BuiltSuite) Case(seed uint64, p *suite.FaultPlan) suite.Invocation {
	args := s.SearchArgs()
	if p.Tests != nil {
		args = s.ReplayArgs()
	} else if seed != s.Seed { // the seed is meant to shuffle the specs too
		args = args.Without("ginkgo.seed")
	}
	c := suite.Invocation{Options: s.Options, Binary: s.Binary, Dir: s.Dir, Env: s.Env, Module: s.Module, Plan: p, Stdout: io.Discard, Stderr: io.Discard}
	c.Seed, c.Args, p.Folder = seed, args, filepath.Dir(s.Binary)
	p.Timeout = s.timeout()
	p.Parallel = s.ParallelLimit()
	return c
}

// A CaseRunner makes one run.
type CaseRunner func(context.Context, suite.Invocation) (*suite.SuiteResult, error)

// Simulate returns the CaseRunner that calls execute.Run. If the binary crashes or exits during a test, that test has failed.
func Simulate(t *testing.T) CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		var last suite.Tail
		c.Stderr = io.MultiWriter(c.Stderr, &last)
		r, err := execute.Run(ctx, t, c)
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
