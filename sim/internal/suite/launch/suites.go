package launch

import (
	"context"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// testSuites runs go test with the build flags of the simulation.
func (p *process) testSuites(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection, record *session.GoTestRecord) (int, error) {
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
	args  goargs.GoTestArgs
	count int
	// releaseFolder releases the folder of the binaries.
	releaseFolder func()
}

func (s *preparedSuites) done() {
	s.build.done()
	s.releaseFolder()
}

// prepareSuites compiles the suites, unless Go's build cache has their libraries.
func (p *process) prepareSuites(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection) (*preparedSuites, error) {
	library, err := suite.Library()
	if err != nil {
		return nil, err
	}
	tests := testsToBuild(g, s.SuiteImports, "the suites with the patched Go runtime")
	tests.CodeLinksClientset = s.CodeLinksClientset
	tests.Library = library
	tests.Files = p.replaced
	if p.session.Mode == session.BuildsOnly { // vet belongs to the plain run, and must not stop a search
		g = g.With("vet", "off")
	} else {
		tests.VetFlag = g.VetFlag()
	}
	prepared := &preparedSuites{args: g, count: len(s.Suites), releaseFolder: func() {}}
	out := os.DevNull
	if !g.HasAny("c", "o") && !g.HasAny(goargs.ProfileFlags...) {
		if dir, release := binariesFolder(g, slices.Concat(s.Suites, s.Untested)); dir != "" {
			out = dir + "/"
			prepared.args = g.With("o", out)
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

func (p *process) runSuites(ctx context.Context, s *preparedSuites, record *session.GoTestRecord) (int, error) {
	g := s.args
	code, err := cachingTest{process: p, suites: s, record: record}.run(ctx)
	if err != nil {
		return 0, err
	}
	own, isWhole := p.runsOf(record)
	anyFailed := slices.ContainsFunc(own, func(r session.SuiteRecord) bool { return !r.Passed() })
	lacksRuns := len(own) < s.count && !g.HasAny("failfast")
	isExplained := anyFailed && !lacksRuns
	if code == 0 || isExplained || !isWhole {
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
func (p *process) failsVet(ctx context.Context, b *goBuild, g goargs.GoTestArgs) bool {
	builds := func(vetFlag string) bool {
		cmd := p.goCommand(b, "test", []string{"-c", "-o=" + os.DevNull, vetFlag}, g.Only("race", "trimpath"), g.Packages)
		cmd.Stdout = nil
		cmd.Stderr = nil
		code, err := p.Wait(ctx, cmd)
		return err == nil && code == 0
	}
	return g.Value("vet") != "off" && !builds(g.VetFlag()) && builds("-vet=off")
}

// runsOf returns the runs that a go test command has started. isWhole is false if a record is damaged, which the verdict reports.
func (p *process) runsOf(command *session.GoTestRecord) (_ []session.SuiteRecord, isWhole bool) {
	all := p.session.Records()
	return slices.DeleteFunc(all.Runs, func(r session.SuiteRecord) bool { return r.Invocation != command.ID }), all.Damage == nil
}
