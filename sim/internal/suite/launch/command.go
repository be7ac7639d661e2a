package launch

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
)

// A goBuild holds what makes several go commands compile the same packages.
type goBuild struct {
	program string
	// flags include the user's loadFlags.
	flags []string
	// env holds the variables to add to those of the process.
	env []string
	// builder is nil for stock Go.
	builder *build.Builder
	// done must be called after the last command.
	done func()
}

func stockBuild(g goargs.GoTestArgs) *goBuild {
	return &goBuild{program: "go", flags: g.Only(goargs.LoadFlags...), done: func() {}}
}

// testsToBuild describes the packages of a command. If the builder compiles them first, it does so with the flags of that
// command, which then finds every package in Go's build cache.
func testsToBuild(g goargs.GoTestArgs, imports map[string]bool, title string) build.SuiteTests {
	tests := build.SuiteTests{Packages: g.Packages, Flags: g.Only(goargs.CompileFlags...), Imports: imports, Title: title}
	if len(g.Packages) == 0 {
		tests.Packages = []string{"."}
	}
	if g.HasAny("n") { // go test only prints its commands
		tests.Packages = nil
	}
	if g.MeasuresCoverage() {
		tests.Flags = append(tests.Flags, "-cover")
	}
	return tests
}

// patchedBuild returns the build of Builder.SuiteCommand.
func (p *process) patchedBuild(ctx context.Context, g goargs.GoTestArgs, tests build.SuiteTests, out string) (*goBuild, error) {
	builder, err := build.Open(gocmd.Options{Dir: ".", Package: ".", Flags: g.Only(goargs.LoadFlags...), Progress: p.buildMessages(), Context: ctx})
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	cmd, done, err := builder.SuiteCommand(tests, out)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	own := os.Environ()
	env := slices.DeleteFunc(cmd.Env, func(variable string) bool { return slices.Contains(own, variable) })
	if _, isSet := os.LookupEnv("GOGC"); isSet { // the toolchain's value is only a default
		env = slices.DeleteFunc(env, isVariable("GOGC"))
	}
	flags := cmd.Args[3:] // after "go test -vet=..."
	return &goBuild{program: cmd.Path, flags: flags, env: env, builder: builder, done: done}, nil
}

func isVariable(name string) func(entry string) bool {
	return func(entry string) bool { return strings.HasPrefix(entry, name+"=") }
}

// goCommand returns a command of a build, such as go test.
func (p *process) goCommand(b *goBuild, verb string, args ...[]string) *exec.Cmd {
	cmd := p.Command(b.program, slices.Concat([]string{verb}, b.flags, slices.Concat(args...))...)
	cmd.Env = slices.Concat(p.Env, b.env)
	return cmd
}

// distrust is Builder.DistrustRecord.
func (b *goBuild) distrust() {
	if b.builder != nil {
		b.builder.DistrustRecord()
	}
}
