package launch

import (
	"cmp"
	"context"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// testOrdinary runs go test outside the simulation.
func (p *process) testOrdinary(ctx context.Context, b *goBuild, g goargs.GoTestArgs, record *session.GoTestRecord) (int, error) {
	code, err := p.runOrdinary(ctx, b, g, record)
	if err != nil {
		return 0, err
	}
	record.Results.Failed = code != 0 && !record.RunsNothing
	failsToCompile := code == 1 && !p.compiles(ctx, b, g)
	if code > 1 || failsToCompile {
		record.Broken = true
		b.distrust()
	}
	return code, nil
}

// compiles reports whether packages and their tests compile. After a go test, all answers come from the build cache.
func (p *process) compiles(ctx context.Context, b *goBuild, g goargs.GoTestArgs) bool {
	cmd := p.goCommand(b, "list", []string{"-test", "-export"}, g.Only("race", "trimpath"), g.Packages)
	cmd.Stdout = nil
	cmd.Stderr = nil
	code, err := p.Wait(ctx, cmd)
	return err == nil && code == 0
}

// selectsAny reports whether -run and -skip may select a test of ordinary packages. It judges only their parts for
// top-level tests.
func (p *process) selectsAny(ctx context.Context, b *goBuild, g goargs.GoTestArgs) bool {
	pattern, _, _ := strings.Cut(g.Value("run"), "/")
	skip, err := regexp.Compile(cmp.Or(g.Value("skip"), "^$")) // a pattern with a slash matches no top-level name
	if err != nil || strings.Contains(g.Value("run")[len(pattern):], "|") {
		return true
	}
	cmd := p.goCommand(b, "test", []string{"-json=false", "-list=" + cmp.Or(pattern, ".")}, g.Only("race", "trimpath", "vet"), g.Packages)
	if g.HasDefault("coverprofile") { // the profile of the tests must stay
		cmd.Args = append(cmd.Args, "-coverprofile=")
	}
	var out strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = nil
	code, err := p.Wait(ctx, cmd)
	// Each name has a line of its own, and the go command's lines have tabs.
	isSelected := func(line string) bool { return len(strings.Fields(line)) == 1 && !skip.MatchString(line) }
	return err != nil || code != 0 || slices.ContainsFunc(strings.Split(out.String(), "\n"), isSelected)
}

// runOrdinary runs go test with the user's arguments. If its exit code may get lost, it records which tests have failed.
func (p *process) runOrdinary(ctx context.Context, b *goBuild, g goargs.GoTestArgs, record *session.GoTestRecord) (int, error) {
	cmd := p.goCommand(b, "test", g.Except(goargs.LoadFlags...), g.Packages, g.Rest)
	if !p.isWrapped || record.RunsNothing {
		return p.Wait(ctx, cmd)
	}
	reader := newResultReader(g)
	cmd.Stdout = io.MultiWriter(reader, cmd.Stdout)
	code, err := p.Wait(ctx, cmd)
	record.Results = reader.results
	return code, err
}
