package flake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// ErrNoSuite means that the failed tests are end-to-end tests, whose log may include that of an operator.
var ErrNoSuite = errors.New("expected a test that can be simulated")

var errNoFailure = errors.New("expected a failed test in the log")

// A ChosenFailure is the failure to search for.
type ChosenFailure struct {
	*testlog.LocatedTest
	// others names the other failed tests of the log.
	others []string
}

// Choose returns the first failure of a log that is in an envtest suite of the checkout, or else the first one in any
// package but those of end-to-end tests. It builds nothing.
func Choose(ctx context.Context, log *testlog.TestLog, o *Options) (*ChosenFailure, error) {
	if len(log.Failures) == 0 {
		return nil, noFailure(log)
	}
	checkout, err := testlog.OpenModules(o.Dir)
	if err != nil {
		return nil, err
	}
	c := chooser{Options: o, checkout: checkout, isSuite: map[string]bool{}}
	if o.Package != "" {
		c.dir = o.Package
		if !filepath.IsAbs(c.dir) {
			c.dir = userfile.Absolute(filepath.Join(o.Dir, c.dir))
		}
		c.dir, err = filepath.Rel(checkout.Root, userfile.RealPath(c.dir))
		if err != nil || !checkout.HasTests(c.dir) {
			return nil, fmt.Errorf("--package: expected a folder of %s that has tests, found %s", checkout.Root, o.Package)
		}
	}
	chosen, err := c.first(ctx, log, c.usesEnvtest)
	if err != nil {
		return c.first(ctx, log, c.canSimulate)
	}
	return chosen, nil
}

// A testFilter reports whether a test may be chosen.
type testFilter func(context.Context, *testlog.LocatedTest) (bool, error)

// first returns the first failure of a log that a filter accepts.
func (c *chooser) first(ctx context.Context, log *testlog.TestLog, accepts testFilter) (*ChosenFailure, error) {
	var first error
	for i, f := range log.Failures {
		if !strings.Contains(f.Name, c.Name) {
			continue
		}
		t, err := c.find(ctx, f, accepts)
		if err == nil {
			return &ChosenFailure{t, names(slices.Concat(log.Failures[:i], log.Failures[i+1:]))}, nil
		}
		saysMore := errors.Is(first, ErrNoSuite) && !errors.Is(err, ErrNoSuite)
		if first == nil || saysMore {
			first = err
		}
	}
	if first != nil && len(log.Failures) > 1 && c.Name == "" {
		first = fmt.Errorf("none of the log's %d failures can be searched. %w", len(log.Failures), first)
	}
	return nil, cmp.Or(first, fmt.Errorf("--test: expected a part of a failed test's name, found %q. The log has:\n  %s", c.Name, strings.Join(few(names(log.Failures)), "\n  ")))
}

func noFailure(log *testlog.TestLog) error {
	switch {
	case log.Unbuilt != "":
		return fmt.Errorf("%w, found that %s does not compile: fix the build, or pass the log of another run", errNoFailure, log.Unbuilt)
	case log.FailedPackage != "":
		return fmt.Errorf("%w, found only that package %s fails: pass the whole log, or that of go test -v", errNoFailure, log.FailedPackage)
	}
	return fmt.Errorf("%w, found none: pass the log of the attempt that failed", errNoFailure)
}

func names(failures []*testlog.LoggedFailure) []string {
	all := []string{}
	for _, f := range failures {
		unnamed := "the spec at "
		if f.DataRaces != nil {
			unnamed = "the data race at "
		} else if f.Kind == testlog.GoTest {
			unnamed = "the test at "
		}
		all = append(all, cmp.Or(f.Name, unnamed+f.Origin.String()))
	}
	return all
}

type chooser struct {
	*Options
	checkout *testlog.Modules
	// dir is Options.Package, relative to the checkout.
	dir string
	// isSuite caches usesEnvtest by folder and tags.
	isSuite map[string]bool
}

func (c *chooser) find(ctx context.Context, f *testlog.LoggedFailure, accepts testFilter) (*testlog.LocatedTest, error) {
	all, err := c.checkout.Find(f, c.dir)
	if err != nil {
		return nil, err
	}
	var found *testlog.LocatedTest
	for _, t := range all {
		switch isSuite, err := accepts(ctx, t); {
		case err != nil:
			return nil, err
		case isSuite && t.RunsSpecs() && t.HasGinkgoV1:
			return nil, t.RejectGinkgoV1()
		case isSuite && t.RunsSpecs():
			return nil, fmt.Errorf("%s: expected a failed spec, found only %s, which runs Ginkgo: %w", f.Origin, f.Name, testlog.ErrNoSpec)
		case isSuite && found != nil:
			return nil, fmt.Errorf("%s: expected %q in one package, found that %s and %s may have it: choose one with --package", f.Origin, t.Name, testlog.Pattern(found.Dir), testlog.Pattern(t.Dir))
		case isSuite:
			found = t
		}
	}
	if found == nil {
		return nil, fmt.Errorf(`%s: %w, found %q in %s, which has end-to-end tests: if it needs no cluster, name it with --package`,
			f.Origin, ErrNoSuite, all[0].Name, testlog.Pattern(all[0].Dir))
	}
	return found, nil
}

// canSimulate rejects an end-to-end test without envtest, unless the user has named its package.
func (c *chooser) canSimulate(ctx context.Context, t *testlog.LocatedTest) (bool, error) {
	if c.Package != "" || !packages.IsEndToEnd(c.checkout.Path(t.Dir), goargs.Parse(c.goTestFlags(t)).Tags()) {
		return true, nil
	}
	return c.usesEnvtest(ctx, t)
}

func (c *chooser) usesEnvtest(ctx context.Context, t *testlog.LocatedTest) (bool, error) {
	flags := c.goTestFlags(t)
	key := t.Dir + " " + flags.Value("tags")
	if is, isKnown := c.isSuite[key]; isKnown {
		return is, nil
	}
	cmd := exec.CommandContext(ctx, "go", "list", "-e", "-test", "-deps", "-json=false")
	for _, name := range []string{"tags", "mod", "modfile"} {
		if value := flags.Value(name); value != "" {
			cmd.Args = append(cmd.Args, "-"+name+"="+value)
		}
	}
	cmd.Args, cmd.Dir, cmd.Env, cmd.Stderr = append(cmd.Args, t.PatternInModule()), c.checkout.Path(t.Module), c.Test.Env, c.Test.Stderr
	out, err := cmd.Output()
	if err != nil {
		return false, fmt.Errorf("go list cannot load %s: %w", testlog.Pattern(t.Dir), err)
	}
	c.isSuite[key] = packages.HasPackage(strings.Split(string(out), "\n"), libraries.Envtest)
	return c.isSuite[key], nil
}

// goTestFlags returns the user's flags, after those that the log and the source imply and that the user has not set.
func (o *Options) goTestFlags(t *testlog.LocatedTest) (flags suite.Args) {
	user := suite.Args(o.Test.Args)
	if tags := t.Tags(); tags != nil && user.Value("tags") == "" {
		flags = append(flags, "-tags="+strings.Join(tags, ","))
	}
	if t.Seed != "" && user.Value("ginkgo.seed") == "" {
		flags = append(flags, "-ginkgo.seed="+t.Seed)
	}
	if t.DataRaces != nil && !slices.Contains(user, goargs.RaceFlag) {
		flags = append(flags, goargs.RaceFlag)
	}
	if t.AllSpecs {
		flags = append(flags, "-ginkgo.randomize-all=true")
	}
	return append(flags, user...)
}
