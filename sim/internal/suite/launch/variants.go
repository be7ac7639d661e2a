package launch

import (
	"context"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A SuiteVariant is other source for a suite that has been built.
type SuiteVariant struct {
	// Dir is the absolute folder of the package, which may be in another checkout.
	Dir string
	// Files replaces files by their absolute paths.
	Files map[string][]byte
}

// BuildVariant builds a variant with the build flags of a suite. The result has that suite's settings, arguments and variables,
// and can run until release is called. o has the options with which the suite was built.
func BuildVariant(ctx context.Context, s *suite.BuiltSuite, v SuiteVariant, o Options) (_ *suite.BuiltSuite, release func(), _ error) {
	here := userfile.Absolute(".")
	defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	o = o.forPackage(v.Dir, s.BuildFlags)
	o.replaced = v.Files
	all, release, err := Build(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	variant := *s
	variant.Binary = all[0].Binary
	variant.Dir = all[0].Dir
	variant.Module = all[0].Module
	return &variant, release, nil
}

// CanReplaceFiles reports whether BuildVariant heeds SuiteVariant.Files. Go's cover tool reads the files on disk instead.
func CanReplaceFiles(ctx context.Context, s *suite.BuiltSuite, o Options) bool {
	g := goargs.Parse(o.forPackage(s.Dir, s.BuildFlags).Args).WithDefaults(child.GoEnv(ctx, "GOFLAGS"))
	return !g.MeasuresCoverage() && !g.HasAny("covermode")
}

// forPackage returns the options that build only the package in a folder, with the user's flags for the compiler and some more.
func (o Options) forPackage(dir string, buildFlags []string) Options {
	module := suite.ModuleOf(dir).Dir
	usersFlags := goargs.Parse(o.Args).Only(slices.Concat(goargs.LoadFlags, goargs.CompileFlags)...)
	o.Args = slices.Concat([]string{"-C", module, suite.RelativeTo(module, dir)}, usersFlags, buildFlags)
	o.Command = nil
	o.ReplaysSaved = false
	o.alsoSimulated = []string{dir}
	return o
}
