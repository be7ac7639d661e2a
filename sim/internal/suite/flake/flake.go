package flake

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Options describe one search.
type Options struct {
	// Test has the user's flags of go test in Args, and no packages.
	Test   launch.Options
	Search search.Options
	For    time.Duration
	// Command repeats the search.
	Command string
	// Dir is in the checkout. Package, relative to Dir, and Name, a part of a test's name, may narrow the choice of the failure.
	Dir, Package, Name string
	// Save keeps the reproduced finding in the package's testdata, and NeedsRuns sets FlakeResult.Runs.
	Save, NeedsRuns bool
	// OnSection gets what is known before the search. OnProgress may be called from several goroutines.
	OnSection  func(render.Section)
	OnProgress func(string)
}

// A flakeSearch is the state of one Reproduce.
type flakeSearch struct {
	options    *Options
	choice     *ChosenFailure
	assertions []*testlog.Assertion
	suite      *suite.BuiltSuite
	// name is the test's name in the binary.
	name string
	runs atomic.Int64
}

// Reproduce searches for a failure. ctx carries the stages of package stop.
func Reproduce(ctx context.Context, c *ChosenFailure, o *Options) (*FlakeResult, error) {
	s := &flakeSearch{options: o, choice: c, assertions: c.Assertions(), name: c.Name}
	s.announce()
	o.OnProgress("building the suite")
	release, err := s.build(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	began := time.Now()
	limited, end := stop.After(ctx, o.For)
	defer end()
	found, err := s.search(limited)
	if reason, ok := errors.AsType[noVerdict](err); ok {
		found = &races.SuiteReport{Suite: s.suite, NoVerdict: string(reason)}
	} else if err != nil {
		return nil, err
	}
	r := s.conclude(found, time.Since(began), limited.Err() != nil)
	s.keep(ctx, r, found)
	return r, nil
}

func (s *flakeSearch) build(ctx context.Context) (release func(), _ error) {
	o, t, here := s.options.Test, s.choice.LocatedTest, userfile.Absolute(".")
	o.Args = append([]string{"-C", t.Checkout.Path(t.Module), t.PatternInModule()}, s.options.goTestFlags(t)...)
	o.Simulate = true
	defer func() { _ = os.Chdir(here) }() // if that folder is gone, no path is relative to it
	all, release, err := launch.Build(ctx, o)
	if err == nil {
		s.suite = all[0]
	}
	return release, err
}

// run is the suite.CaseRunner that counts the runs.
func (s *flakeSearch) run(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
	s.options.OnProgress("searching, " + render.Plural(int(s.runs.Add(1)), "run"))
	return s.options.Search.Run(ctx, c)
}

// search runs the test alone if it can. A test that then fails without faults may need what earlier ones create.
func (s *flakeSearch) search(ctx context.Context) (*races.SuiteReport, error) {
	at, err := s.position(ctx)
	if err != nil {
		return nil, err
	}
	o := s.options.Search
	o.Run = s.run
	o.Goal = s.goal(append(slices.Clone(at.needed), s.name))
	reports, err := search.Run(ctx, []*suite.BuiltSuite{s.suite}, o)
	if err != nil || !slices.ContainsFunc(reports[0].Broken, func(f races.Failed) bool { return f.Test.Name == s.name }) {
		return reports[0], err
	}
	if slices.ContainsFunc(reports[0].Races, func(r *races.Race) bool { return r.Class != races.Undecided && o.Goal.IsMetBy(r.Test, &r.Failure) }) {
		return reports[0], nil
	}
	o.Goal.Tests, err = s.withPredecessors(ctx, at)
	if o.Goal.Tests != nil {
		reports, err = search.Run(ctx, []*suite.BuiltSuite{s.suite}, o)
	}
	return reports[0], err
}
