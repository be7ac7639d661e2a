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

// A SuiteListing is what the arguments of a command select.
type SuiteListing struct {
	Suites []ListedSuite
	// NotRun has what a search with those arguments leaves out: Ordinary, OnRealEnvtest and Omissions.
	NotRun session.GoTestRecord
}

// ListSuites lists what o.Args select, and compiles nothing. The listing is empty if a suite, or a package that may be one, cannot
// be loaded. A missing import has no folder, so only the build can report it.
func ListSuites(ctx context.Context, o Options) (listing SuiteListing, _ error) {
	p, release, err := begin(ctx, &o, session.BuildsOnly)
	if err != nil {
		return SuiteListing{}, err
	}
	defer release()
	g := goargs.Parse(o.Args).WithDefaults(child.GoEnv(ctx, "GOFLAGS"))
	all, err := p.lister().ListWithDeps(ctx, slices.Concat(g.Only(goargs.LoadFlags...), g.Only("race")), g.Packages)
	if err != nil {
		return SuiteListing{}, err
	}
	selection := packages.Classify(all, p.session.Scope, g.Tags())
	if len(selection.Broken) > 0 {
		return SuiteListing{}, nil
	}
	for _, listed := range all {
		if !slices.Contains(selection.Suites, listed.ImportPath) {
			continue
		}
		binary := all[packages.IndexOfBinary(all, listed)]
		if listed.HasErrors() || binary.HasErrors() {
			return SuiteListing{}, nil
		}
		listing.Suites = append(listing.Suites, ListedSuite{ImportPath: listed.ImportPath, Dir: listed.Dir, Linked: append(binary.Folders, listed.Dir)})
	}
	listing.NotRun.Omissions = p.lister().FindOmissions(ctx, g, all, selection)
	if !o.OnlySuites {
		listing.NotRun.Ordinary = len(selection.Ordinary)
		listing.NotRun.OnRealEnvtest = selection.OnRealEnvtest
	}
	return listing, nil
}

// ListBuilt lists a suite that has been built with some options.
func ListBuilt(ctx context.Context, s *suite.BuiltSuite, o Options) (ListedSuite, error) {
	here := userfile.Absolute(".")
	defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	listing, err := ListSuites(ctx, o.forPackage(s.Dir, s.BuildFlags))
	switch {
	case err != nil:
		return ListedSuite{}, err
	case len(listing.Suites) != 1:
		return ListedSuite{}, fmt.Errorf("expected go list to load the suite in %s, found that it cannot: name the packages and their flags in place of a command", s.Dir)
	}
	return listing.Suites[0], nil
}
