package gotest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// DefaultStuck is the default of suite.Options.Stuck.
const DefaultStuck = 20 * time.Second

// Open builds the package of a finding, and returns its suite with the finding's settings. o gives the streams, the
// environment, and further flags of go test in Args. If o.Command is set, that command has to build the package.
func Open(ctx context.Context, f *racefile.RaceFile, o Options) (_ *races.BuiltSuite, release func(), err error) {
	o.Stuck = cmp.Or(o.Stuck, DefaultStuck)
	if extra := parseGoArgs(o.Args).packages; extra != nil {
		return nil, nil, fmt.Errorf("expected only flags of go test, found %s: finding %s names its own package", strings.Join(extra, " "), f.Race.ID)
	}
	o.alsoSimulated = []string{userfile.Absolute(f.Dir)}
	o.needsDetector = isDataRace(f)
	if o.Command == nil {
		here, module := userfile.Absolute("."), moduleOf(f.Dir).Dir
		o.Args = slices.Concat([]string{"-C", module, relativeTo(module, f.Dir)}, f.BuildFlags, o.Args)
		defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	}
	all, release, err := Build(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(all, func(s *races.BuiltSuite) bool { return s.Package() == relativeTo(moduleOf(f.Dir).Dir, f.Dir) })
	if i < 0 {
		release()
		return nil, nil, fmt.Errorf("expected the command to test %s, the package of finding %s, found only other suites", f.Package, f.Race.ID)
	}
	s := f.Configure(all[i])
	s.Args = slices.Concat(s.Args, all[i].Args.Without("ginkgo.seed")) // the ginkgo command draws a new seed each time
	return s, release, nil
}
