package debug

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// buildSuite builds a suite for a debugger, and returns its binary in dir. It compiles only the suite's module, with
// gcflags, and a few dependencies. flags are the user's further flags of go test.
func buildSuite(ctx context.Context, s *suite.BuiltSuite, flags []string, gcflags, dir string) (string, error) {
	library, err := suite.Library()
	if err != nil {
		return "", err
	}
	builder, err := build.Open(gocmd.Options{Dir: s.Module.Dir, Package: ".", Flags: slices.Concat(s.BuildFlags, flags), Context: ctx})
	if err != nil {
		return "", err
	}
	debug := &build.SuiteDebug{
		Module:        s.Module.Path,
		CompilerFlags: gcflags,
		Packages:      []string{suite.OriginPackage}, // the first breakpoint is there
	}
	binary := filepath.Join(dir, filepath.Base(s.Binary))
	err = builder.Suite(build.SuiteTests{Packages: []string{s.Package()}, Library: library, Debug: debug}, binary)
	if err != nil {
		return "", cmp.Or(ctx.Err(), fmt.Errorf("%s does not build for a debugger: %w", s.Package(), err))
	}
	return binary, nil
}
