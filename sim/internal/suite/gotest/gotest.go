package gotest

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// envInvocation tells a test binary which call of goTest has started it.
const envInvocation = "VMREPLAY_TEST_INVOCATION"

// goTest does the work of one go test command, and returns its exit code.
func (p *process) goTest(ctx context.Context, args []string) (code int, err error) {
	closedPipe := make(chan os.Signal, 1) // "go test | head" must not end this process before it has saved its record
	signal.Notify(closedPipe, syscall.SIGPIPE)
	defer signal.Stop(closedPipe)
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
	if err := checkDashes(g, p.ownFlags, func() ([]listedPackage, error) { return p.listLinked(ctx, g) }); err != nil {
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

// testSelection tests the packages of a command. matchesNothing reports that go list has found no package.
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
	if len(s.suites) > 0 && len(others) > 0 {
		return p.testBoth(ctx, plain, simulated, s, record)
	}
	if len(s.suites) > 0 {
		code, err = p.testSuites(ctx, simulated, s, record)
		if err == nil && code == 0 && p.filterSelectsNoSuite(g, record) {
			record.EmptyFilter = g.inEffect("run", "skip")
		}
		return code, err
	}
	ordinary := p.ordinaryBuild(ctx, plain, s)
	defer ordinary.done()
	code, err = p.testOrdinary(ctx, ordinary, plain, record)
	record.Broken = record.Broken || code != 0 && matchesNothing
	if err == nil && code == 0 && p.filterSelectsNoSuite(g, record) && (len(others) == 0 || !p.selectsAny(ctx, ordinary, plain)) {
		record.EmptyFilter = g.inEffect("run", "skip")
	}
	return code, err
}

// filterSelectsNoSuite reports whether a command has -run or -skip, and has run no test of a suite.
func (p *process) filterSelectsNoSuite(g goArgs, record *invocation) bool {
	if record.RunsNothing || g.hasAny("bench", "fuzz") || !g.hasAny("run", "skip") {
		return false
	}
	return !slices.ContainsFunc(p.ownRuns(), func(r binaryRun) bool { return r.Counts.SelectedTests > 0 })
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
func (p *process) testSuites(ctx context.Context, g goArgs, s selection, record *invocation) (int, error) {
	prepared, err := p.prepareSuites(ctx, g, s)
	if err != nil {
		return 0, err
	}
	defer prepared.done()
	return p.runSuites(ctx, prepared, record)
}

// preparedSuites is a go test command of suites that is ready to run.
type preparedSuites struct {
	build *goBuild
	args  goArgs
	count int
	// releaseFolder releases the folder of the binaries.
	releaseFolder func()
}

func (s *preparedSuites) done() {
	s.build.done()
	s.releaseFolder()
}

// prepareSuites compiles the suites, unless Go's build cache has their libraries.
func (p *process) prepareSuites(ctx context.Context, g goArgs, s selection) (*preparedSuites, error) {
	library, err := suite.Library()
	if err != nil {
		return nil, err
	}
	tests := testsToBuild(g, s.suiteImports, "the suites with the patched Go runtime")
	tests.Library = library
	if p.session.Mode == buildsOnly { // vet belongs to the plain run, and must not stop a search
		g = g.with("vet", "off")
	} else {
		tests.VetFlag = g.vetFlag()
	}
	if !g.hasAny("count") { // go test's cache of results knows neither the seed nor the simulator
		g = g.with("count", "1")
	}
	prepared := &preparedSuites{args: g, count: len(s.suites), releaseFolder: func() {}}
	out := os.DevNull
	if !g.hasAny("c", "o") && !g.hasAny(profileFlags...) {
		if dir, release := binariesFolder(g, slices.Concat(s.suites, s.untested)); dir != "" {
			out = dir + "/"
			prepared.args = g.with("o", out)
			prepared.releaseFolder = release
		}
	}
	prepared.build, err = p.patchedBuild(ctx, g, tests, out)
	if err != nil {
		prepared.releaseFolder()
		return nil, err
	}
	return prepared, nil
}

func (p *process) runSuites(ctx context.Context, s *preparedSuites, record *invocation) (int, error) {
	g := s.args
	cmd := p.goCommand(s.build, "test", g.except(loadFlags...), g.packages, g.rest)
	cmd.Env = append(cmd.Env, envInvocation+"="+strconv.Itoa(os.Getpid()))
	code, err := p.wait(ctx, cmd)
	if err != nil {
		return 0, err
	}
	runs := p.ownRuns()
	anyFailed := slices.ContainsFunc(runs, func(r binaryRun) bool { return !r.Passed() })
	isUnexplained := code != 0 && (!anyFailed || len(runs) < s.count && !g.hasAny("failfast"))
	if !isUnexplained {
		return code, nil
	}
	failsVet := code == 1 && p.failsVet(ctx, s.build, g)
	if failsVet {
		record.FailsVet = true
		return code, nil
	}
	record.Broken = true
	s.build.distrust()
	return code, nil
}

// failsVet reports whether go test can build packages without vet, and not with it.
func (p *process) failsVet(ctx context.Context, b *goBuild, g goArgs) bool {
	builds := func(vetFlag string) bool {
		cmd := p.goCommand(b, "test", []string{"-c", "-o=" + os.DevNull, vetFlag}, g.only("race", "trimpath"), g.packages)
		cmd.Stdout = nil
		cmd.Stderr = nil
		code, err := p.wait(ctx, cmd)
		return err == nil && code == 0
	}
	return g.value("vet") != "off" && !builds(g.vetFlag()) && builds("-vet=off")
}

// ownRuns returns the runs of the binaries that this process has started.
func (p *process) ownRuns() []binaryRun {
	all, _ := load[binaryRun](p.session, runs) // the summary meets the same error
	return slices.DeleteFunc(all, func(r binaryRun) bool { return r.Invocation != strconv.Itoa(os.Getpid()) })
}
