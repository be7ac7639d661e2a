package launch

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// DefaultStuck is the default of suite.Options.Stuck.
const DefaultStuck = 20 * time.Second

// Open builds the package of a finding, and returns its suite with the finding's settings. o gives the streams, the
// environment, and further flags of go test in Args. If o.Command is set, that command has to build the package.
func Open(ctx context.Context, f *racefile.RaceFile, o Options) (_ *suite.BuiltSuite, release func(), err error) {
	o.Stuck = cmp.Or(o.Stuck, DefaultStuck)
	if extra := goargs.Parse(o.Args).Packages; extra != nil {
		return nil, nil, fmt.Errorf("expected only flags of go test, found %s: finding %s names its own package", strings.Join(extra, " "), f.Race.ID)
	}
	o.alsoSimulated = []string{userfile.Absolute(f.Dir)}
	o.needsDetector = f.IsDataRace()
	if o.Command == nil {
		here, module := userfile.Absolute("."), suite.ModuleOf(f.Dir).Dir
		o.Args = slices.Concat([]string{"-C", module, suite.RelativeTo(module, f.Dir)}, f.BuildFlags, o.Args)
		defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	}
	all, release, err := Build(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(all, func(s *suite.BuiltSuite) bool {
		return s.Package() == suite.RelativeTo(suite.ModuleOf(f.Dir).Dir, f.Dir)
	})
	if i < 0 {
		release()
		return nil, nil, fmt.Errorf("expected the command to test %s, the package of finding %s, found only other suites", f.Package, f.Race.ID)
	}
	s := f.Configure(all[i])
	s.Args = slices.Concat(s.Args, all[i].Args.Without("ginkgo.seed")) // the ginkgo command draws a new seed each time
	return s, release, nil
}

// OpenTest builds the package of a test from the current code, and gives the test's suite that binary until release is
// called. o gives the streams, the environment, and further flags of go test in Args.
func OpenTest(ctx context.Context, t *plainrun.ChosenTest, o Options) (release func(), _ error) {
	s := t.Suite
	if !userfile.Exists(s.Dir) {
		return nil, fmt.Errorf("trace %s: expected its package in %s, found no such folder: run vmreplay test again", t.Trace, s.Dir)
	}
	if file := s.ModifiedFile(); file != "" {
		console.Say(o.Stderr, fmt.Sprintf("%s has been modified since trace %s, and this repetition runs the current code", file, t.Trace))
		t.Explanation = nil
	}
	here := userfile.Absolute(".")
	defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	o.Options = s.Options
	o.alsoSimulated = []string{s.Dir}
	o.Args = slices.Concat([]string{"-C", s.Module.Dir, s.Package()}, s.BuildFlags, o.Args)
	all, release, err := Build(ctx, o)
	if err != nil {
		return nil, err
	}
	s.Binary = all[0].Binary
	s.Env = all[0].Env
	return release, nil
}
