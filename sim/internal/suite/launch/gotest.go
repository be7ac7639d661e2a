package launch

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// goTest does the work of one go test command, and returns its exit code.
func (p *process) goTest(ctx context.Context, args []string) (code int, err error) {
	closedPipe := make(chan os.Signal, 1) // "go test | head" must not end this process before it has saved its record
	signal.Notify(closedPipe, syscall.SIGPIPE)
	defer signal.Stop(closedPipe)
	record := session.GoTestRecord{Variables: session.HashVariables(p.Env)}
	file, err := p.session.Begin(session.GoTests, record)
	if err != nil {
		return 0, err
	}
	record.ID = file.ID()
	defer func() {
		record.HasEnded = ctx.Err() == nil
		record.ExitCode = code
		record.Broken = record.Broken || err != nil
		err = cmp.Or(err, file.Replace(record))
	}()
	g := goargs.Parse(args).WithDefaults(child.GoEnv(ctx, "GOFLAGS"))
	if p.session.NeedsDetector {
		g = g.With("race", "true")
	}
	record.Settings = g.Settings()
	record.DefaultsRunNoTest = g.DefaultsRunNoTest()
	all, err := p.lister().ListWithDeps(ctx, slices.Concat(g.Only(goargs.LoadFlags...), g.Only("race")), g.Packages)
	if err != nil {
		return 0, err
	}
	if err := packages.CheckDashes(g, p.ownFlags, func() ([]packages.GoListEntry, error) { return p.lister().ListLinked(ctx, g) }); err != nil {
		return 0, err
	}
	p.listed = all
	s := packages.Classify(all, p.session.Scope, g.Tags())
	record.Omissions = p.lister().FindOmissions(ctx, g, all, s)
	part, err := p.takePart(g, all, s, &record, file)
	if err != nil {
		return 0, err
	}
	s = part.tested
	if !g.HasAny("c") && !g.RunsNoTest() {
		record.Planned = s.SuiteFolders(all)
	}
	if g.HasAny("c") && p.isWrapped && !p.session.Scope.SkipsOthers {
		p.observed, record.Unobserved = observerFiles(g, all, s)
	}
	if g.HasAny("c") && p.isWrapped && g.Value("o") != os.DevNull {
		record.Compiled = s.SuiteFolders(all)
		for file := range p.observed {
			record.Compiled = append(record.Compiled, filepath.Dir(file))
		}
	}
	if p.session.Scope.SkipsOthers && g.HasAny("c") {
		for _, name := range slices.Concat(s.Ordinary, s.OnRealEnvtest, s.Untested) {
			// Without the words in brackets, the ginkgo command takes the missing binary for a build error, and stops.
			fmt.Fprintf(p.Stdout, "?   \t%s\t[no test files] for the simulation\n", name)
		}
	}
	code, err = p.testPart(ctx, part, len(all) == 0, &record)
	if err == nil && !record.Broken && p.session.ReplaysSaved {
		record.Omissions.BuiltForReplays = p.buildForReplays(ctx, g, all, part.owned)
	}
	return code, err
}

// testSelection tests the packages of a command. matchesNothing reports that go list has found no package.
func (p *process) testSelection(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection, matchesNothing bool, record *session.GoTestRecord) (code int, err error) {
	if p.session.OnlySuites {
		record.LeftOut = len(s.Ordinary) + len(s.OnRealEnvtest)
		s = packages.PackageSelection{Suites: s.Suites, SuiteImports: s.SuiteImports, CodeLinksClientset: s.CodeLinksClientset, Broken: s.Broken}
		g.Packages = slices.Concat(s.Suites, s.Broken)
		if len(g.Packages) == 0 {
			record.Broken = matchesNothing
			return 0, nil
		}
	}
	record.Ordinary = len(s.Ordinary)
	record.OnRealEnvtest = s.OnRealEnvtest
	record.RunsNothing = g.HasAny("c") || g.RunsNoTest()
	record.OtherSpecs = s.OtherSpecs
	record.Filter = g.InEffect("run", "skip")
	plain, simulated := g, g
	others := slices.Concat(s.Ordinary, s.OnRealEnvtest, s.Broken)
	if len(s.Suites) > 0 && len(others) > 0 { // otherwise the patterns stay, because they decide how go test prints
		plain.Packages, simulated.Packages = others, slices.Concat(s.Suites, s.Untested)
	}
	if len(s.Suites) > 0 {
		if err := goargs.CheckSuiteFlags(g, s.Suites[0]); err != nil {
			return 0, err
		}
	}
	if p.session.Mode == session.BuildsOnly && len(s.Broken) == 0 {
		if len(s.Suites) == 0 {
			return 0, nil
		}
		return p.testSuites(ctx, simulated, s, record)
	}
	if p.session.Mode == session.BuildsOnly && len(others) > len(s.Broken) { // go test explains those, and must run no other
		plain.Packages = s.Broken
	}
	if len(s.Suites) > 0 && len(others) > 0 {
		return p.testBoth(ctx, plain, simulated, s, record)
	}
	if len(s.Suites) > 0 {
		code, err = p.testSuites(ctx, simulated, s, record)
		if err == nil && code == 0 && p.filterSelectsNoSuite(g, record) {
			record.EmptyFilter = g.InEffect("run", "skip")
		}
		return code, err
	}
	ordinary, err := p.ordinaryBuild(ctx, plain, s)
	if err != nil {
		return 0, err
	}
	defer ordinary.done()
	code, err = p.testOrdinary(ctx, ordinary, plain, record)
	if code != 0 && matchesNothing {
		record.Broken = true
	}
	if err != nil || code != 0 || !p.filterSelectsNoSuite(g, record) {
		return code, err
	}
	if len(others) == 0 || !p.selectsAny(ctx, ordinary, plain) {
		record.EmptyFilter = g.InEffect("run", "skip")
	}
	return 0, nil
}

// filterSelectsNoSuite reports whether a command has -run or -skip, and has run no test of a suite.
func (p *process) filterSelectsNoSuite(g goargs.GoTestArgs, record *session.GoTestRecord) bool {
	if record.RunsNothing || g.HasAny("bench", "fuzz") || !g.HasAny("run", "skip") {
		return false
	}
	own, _ := p.runsOf(record)
	return !slices.ContainsFunc(own, func(r session.SuiteRecord) bool { return r.Counts.SelectedTests > 0 })
}
