package launch

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A ListedSuite is a suite that has not been built.
type ListedSuite struct {
	ImportPath, Dir string
	// Linked holds the folders of the packages in its binary.
	Linked []string
}

// ListSuites returns the suites that o.Args select, and compiles nothing. It returns none if a package cannot be loaded, because
// that package may be a suite too.
func ListSuites(ctx context.Context, o Options) (suites []ListedSuite, _ error) {
	p, release, err := begin(ctx, &o, session.BuildsOnly)
	if err != nil {
		return nil, err
	}
	defer release()
	g := goargs.Parse(o.Args).WithDefaults(child.GoEnv(ctx, "GOFLAGS"))
	all, err := p.lister().ListWithDeps(ctx, slices.Concat(g.Only(goargs.LoadFlags...), g.Only("race")), g.Packages)
	if err != nil {
		return nil, err
	}
	selection := packages.Classify(all, p.session.Scope, g.Tags())
	if len(selection.Broken) > 0 {
		return nil, nil
	}
	for _, listed := range all {
		if slices.Contains(selection.Suites, listed.ImportPath) {
			binary := all[packages.IndexOfBinary(all, listed)]
			suites = append(suites, ListedSuite{ImportPath: listed.ImportPath, Dir: listed.Dir, Linked: append(binary.Folders, listed.Dir)})
		}
	}
	return suites, nil
}

// ListBuilt lists a suite that has been built with some options.
func ListBuilt(ctx context.Context, s *suite.BuiltSuite, o Options) (ListedSuite, error) {
	here := userfile.Absolute(".")
	defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	listed, err := ListSuites(ctx, o.forPackage(s.Dir, s.BuildFlags))
	switch {
	case err != nil:
		return ListedSuite{}, err
	case len(listed) != 1:
		return ListedSuite{}, fmt.Errorf("expected go list to load the suite in %s, found that it cannot: name the packages and their flags in place of a command", s.Dir)
	}
	return listed[0], nil
}
