package suite

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A BuiltSuite is a built test binary, with all that its runs have in common.
type BuiltSuite struct {
	Options
	// Binary has a temporary folder of its own. It runs with Args and Env in Dir, and its frames are relative to Module.
	Binary string
	Args   Args
	Dir    string
	Env    []string
	Module Module
	// BuildFlags are the user's flags of go test that decide what is built, such as -tags.
	BuildFlags []string
}

// The detector reports each data race once in a process, so the test that fails for it depends on which other tests run.
// A data race therefore belongs to a run. It fails a test only where it is being looked for.

// DetectsDataRaces reports whether the binary was built with the race detector.
func (s *BuiltSuite) DetectsDataRaces() bool { return slices.Contains(s.BuildFlags, "-race") }

const (
	// usualTimeout is the default of go test. A shorter one does not apply to a search, whose delays would use it up.
	usualTimeout = 10 * time.Minute
	// unlimitedTimeout replaces -timeout 0. It is the default of the ginkgo command, which passes that flag.
	unlimitedTimeout = time.Hour
	// timeForFaults is what a test gets on top, for delays and for the pauses of control runs, each of up to 30 seconds.
	timeForFaults = 2 * time.Minute
)

// timeout returns wire.SearchSettings.Timeout.
func (s *BuiltSuite) timeout() time.Duration {
	given, err := time.ParseDuration(s.Args.Value("test.timeout"))
	if err == nil && given <= 0 {
		given = unlimitedTimeout
	}
	return max(given, usualTimeout) + timeForFaults
}

// ParallelLimit returns the value of -test.parallel in the suite's runs.
func (s *BuiltSuite) ParallelLimit() int {
	text := s.Args.Value("test.parallel")
	if text == "" {
		return cmp.Or(s.Parallel, DefaultParallel)
	}
	limit, err := strconv.ParseInt(text, 0, 0)
	if err != nil || limit < 1 {
		return -1 // the binary rejects this, as it would the user's value
	}
	return int(limit)
}

// Package returns the suite's folder relative to its module, as the go command takes it: "./internal/controller".
func (s *BuiltSuite) Package() string {
	return strings.TrimSuffix("./"+s.Module.Relative(s.Dir+"/"), "/")
}

// The flags of a test binary that take a value, and that the runs of a search do not pass on.
var (
	// filterFlags give way to the tests of a Schedule.
	filterFlags = strings.Fields(`test.run test.skip ginkgo.focus ginkgo.skip ginkgo.focus-file ginkgo.skip-file ginkgo.label-filter
		ginkgo.sem-ver-filter ginkgo.focus-failures`)
	// runFlags are about the user's own run: its files, its time limits and its processes.
	runFlags = strings.Fields(`test.count test.parallel test.timeout test.testlogfile test.outputdir test.coverprofile test.gocoverdir
		test.cpuprofile test.memprofile test.blockprofile test.mutexprofile ginkgo.timeout ginkgo.json-report
		ginkgo.gojson-report ginkgo.junit-report ginkgo.teamcity-report ginkgo.parallel.process ginkgo.parallel.total ginkgo.parallel.host`)
	// runSwitches take no value. They only print more, or end a run at its first failure.
	runSwitches = strings.Fields("test.v test.paniconexit0 test.failfast ginkgo.v ginkgo.vv ginkgo.no-color ginkgo.fail-fast")
)

// SearchArgs returns the arguments that decide which tests a round runs, and what those do.
func (s *BuiltSuite) SearchArgs() Args {
	return slices.DeleteFunc(slices.Clone(s.Args.Without(runFlags...)), func(arg string) bool {
		name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		return slices.Contains(runSwitches, name)
	})
}

// ReplayArgs returns the arguments that the run of a Schedule needs.
func (s *BuiltSuite) ReplayArgs() Args { return s.SearchArgs().Without(filterFlags...) }

// Filters returns the flags that select tests, as a user passes them to go test.
func (s *BuiltSuite) Filters() (flags []string) {
	for _, name := range filterFlags {
		if value := s.Args.Value(name); value != "" {
			flags = append(flags, "-"+strings.TrimPrefix(name, "test.")+"='"+value+"'")
		}
	}
	return flags
}

// Case returns the run of a plan. Its output is discarded.
func (s *BuiltSuite) Case(seed uint64, p *FaultPlan) Invocation {
	args := s.SearchArgs()
	switch {
	case slices.ContainsFunc(p.Tests, mayBeSpec):
		args = s.ReplayArgs()
	case p.Tests != nil: // only Ginkgo's own filters select the specs of Ginkgo v1, whose suite is one Go test
		args = args.Without("test.run", "test.skip")
	case seed != s.Seed: // the seed is meant to shuffle the specs too
		args = args.Without("ginkgo.seed")
	}
	c := Invocation{Options: s.Options, Binary: s.Binary, Dir: s.Dir, Env: s.Env, Module: s.Module, Plan: p, Stdout: io.Discard, Stderr: io.Discard}
	c.Seed, c.Args, p.Folder = seed, args, filepath.Dir(s.Binary)
	p.Timeout = s.timeout()
	p.Parallel = s.ParallelLimit()
	return c
}

// mayBeSpec is false for the name of a Go test or subtest, which has no space.
func mayBeSpec(name string) bool {
	return !strings.HasPrefix(name, "Test") || strings.Contains(name, " ")
}

// A CaseRunner makes one run.
type CaseRunner func(context.Context, Invocation) (*SuiteResult, error)
