package gotest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// envInvocation tells a test binary which call of goTest has started it.
const envInvocation = "VMREPLAY_TEST_INVOCATION"

// goTest does the work of one go test command, and returns its exit code.
func (p *process) goTest(ctx context.Context, args []string) (code int, err error) {
	var record invocation
	defer func() {
		record.Broken = record.Broken || err != nil
		if unsaved := p.session.save(invocations, record); err == nil {
			err = unsaved
		}
	}()
	g := parseGoArgs(args).withDefaults(goEnv(ctx, "GOFLAGS"))
	if p.session.NeedsDetector {
		g.flags = append(g.flags, goFlag{"race", "true"})
	}
	all, err := p.listWithDeps(ctx, slices.Concat(g.only(loadFlags...), g.only("race")), g.packages)
	if err != nil {
		return 0, err
	}
	s := classify(all, p.session.Scope, g.tags())
	record.Omissions = p.omissions(ctx, g, all, s)
	if p.session.Scope.SkipsOthers && g.hasAny("c") {
		for _, name := range slices.Concat(s.ordinary, s.onRealEnvtest, s.untested) {
			// Without the words in brackets, the ginkgo command takes the missing binary for a build error, and stops.
			fmt.Fprintf(p.Stdout, "?   \t%s\t[no test files] for the simulation\n", name)
		}
	}
	code, err = p.testSelection(ctx, g, s, len(all) == 0, &record)
	if err == nil && !record.Broken && p.session.ReplaysSaved {
		record.Omissions.BuiltForReplays = p.buildForReplays(ctx, g, all, s)
	}
	return code, err
}

// testSelection tests the packages of a command. Suites need other build flags than ordinary tests, so it may run go test
// twice. matchesNothing reports that go list has found no package.
func (p *process) testSelection(ctx context.Context, g goArgs, s selection, matchesNothing bool, record *invocation) (code int, err error) {
	if p.session.OnlySuites {
		record.LeftOut = len(s.ordinary) + len(s.onRealEnvtest)
		s = selection{suites: s.suites, suiteImports: s.suiteImports, broken: s.broken}
		if g.packages = slices.Concat(s.suites, s.broken); len(g.packages) == 0 {
			record.Broken = matchesNothing
			return 0, nil
		}
	}
	record.Ordinary, record.OnRealEnvtest, record.RunsNothing = len(s.ordinary), s.onRealEnvtest, g.hasAny("c", "n", "list") || g.value("run") == "^$"
	record.OtherSpecs = s.otherSpecs
	plain, simulated := g, g
	others := slices.Concat(s.ordinary, s.onRealEnvtest, s.broken)
	if len(s.suites) > 0 && len(others) > 0 { // otherwise the patterns stay, because they decide how go test prints
		plain.packages, simulated.packages = others, slices.Concat(s.suites, s.untested)
	}
	if len(s.suites) > 0 {
		if err := checkSuiteFlags(g, s.suites[0]); err != nil {
			return 0, err
		}
	}
	if p.session.Mode == buildsOnly && len(s.broken) == 0 {
		if len(s.suites) == 0 {
			return 0, nil
		}
		return p.testSuites(ctx, simulated, s, record)
	}
	if p.session.Mode == buildsOnly && len(others) > len(s.broken) { // go test explains those, and must run no other
		plain.packages = s.broken
	}
	var coverage []byte
	if len(others) > 0 || len(s.suites) == 0 {
		if code, err = p.testOrdinary(ctx, plain, record); err != nil {
			return 0, err
		}
		record.Broken = code > 1 || code == 1 && (matchesNothing || !p.compiles(ctx, plain))
		coverage, _ = os.ReadFile(coverProfile(g)) // there is none without the flag
	}
	if len(s.suites) > 0 && code < 2 && (code == 0 || !g.hasAny("failfast")) {
		second, err := p.testSuites(ctx, simulated, s, record)
		if err != nil {
			return 0, err
		}
		if code = max(code, second); coverage != nil {
			if err := appendCoverage(coverProfile(g), coverage); err != nil {
				return 0, err
			}
		}
	}
	if code == 0 && !record.RunsNothing && !g.hasAny("bench", "fuzz") && g.hasAny("run", "skip") &&
		!slices.ContainsFunc(p.ownRuns(), func(r binaryRun) bool { return r.Counts.SelectedTests > 0 }) && (len(others) == 0 || !p.selectsAny(ctx, plain)) {
		record.EmptyFilter = g.inEffect("run", "skip")
	}
	return code, nil
}

func checkSuiteFlags(g goArgs, example string) error {
	for _, f := range []struct{ name, why string }{
		{"bench", "would measure virtual time"}, {"fuzz", "needs processes that share a real clock"}, {"trace", "needs a goroutine outside the simulation"},
		{"overlay", "would replace the overlay with which vmreplay builds it"},
	} {
		if g.hasAny(f.name) {
			return fmt.Errorf("%s runs in the simulation, where -%s %s: remove the flag from the command or from GOFLAGS, or use go test", example, f.name, f.why)
		}
	}
	return nil
}

// testSuites runs go test with the build flags of the simulation.
func (p *process) testSuites(ctx context.Context, g goArgs, s selection, record *invocation) (code int, err error) {
	flags := g.except(append([]string{"vet"}, loadFlags...)...)
	if !g.hasAny("count") { // go test's cache of results knows neither the seed nor the simulator
		flags = append(flags, "-count=1")
	}
	out := os.DevNull
	if !g.hasAny("c", "o", "cpuprofile", "memprofile", "blockprofile", "mutexprofile") {
		if dir, release := binariesFolder(g, slices.Concat(s.suites, s.untested)); dir != "" {
			defer release()
			out = dir + "/"
			flags = append(flags, "-o="+out)
		}
	}
	builder, err := build.Open(gocmd.Options{Dir: ".", Package: ".", Flags: g.only(loadFlags...), Progress: cmp.Or(p.BuildProgress, p.Stderr), Context: ctx})
	if err != nil {
		return 0, cmp.Or(ctx.Err(), err)
	}
	built, done, err := suiteCommand(builder, g, s, out)
	if err != nil {
		return 0, cmp.Or(ctx.Err(), err)
	}
	defer done()
	cmd := p.command(built.Path, slices.Concat(built.Args[1:], flags, g.packages, g.rest)...)
	toolchain := slices.DeleteFunc(built.Env, func(variable string) bool { return slices.Contains(os.Environ(), variable) })
	cmd.Env = slices.Concat(p.env, toolchain, []string{envInvocation + "=" + strconv.Itoa(os.Getpid())})
	if value, isSet := os.LookupEnv("GOGC"); isSet { // the toolchain's value is only a default
		cmd.Env = append(cmd.Env, "GOGC="+value)
	}
	if code, err = p.wait(ctx, cmd); err != nil {
		return 0, err
	}
	runs := p.ownRuns()
	anyFailed := slices.ContainsFunc(runs, func(r binaryRun) bool { return !r.Passed() })
	if code != 0 && (!anyFailed || len(runs) < len(s.suites) && !g.hasAny("failfast")) {
		record.Broken = true
		builder.DistrustRecord()
	}
	return code, nil
}

// ownRuns returns the runs of the binaries that this process has started.
func (p *process) ownRuns() []binaryRun {
	all, _ := load[binaryRun](p.session, runs) // the summary meets the same error
	return slices.DeleteFunc(all, func(r binaryRun) bool { return r.Invocation != strconv.Itoa(os.Getpid()) })
}

func coverProfile(g goArgs) string {
	path := g.value("coverprofile")
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(g.value("outputdir"), path)
}

// appendCoverage adds the blocks of an earlier profile to a file, as go test does for each package.
func appendCoverage(path string, earlier []byte) error {
	later, err := os.ReadFile(path)
	if err != nil || bytes.Equal(later, earlier) {
		return err
	}
	_, blocks, _ := bytes.Cut(later, []byte("\n"))
	return os.WriteFile(path, append(earlier, blocks...), 0o666)
}
