package flake

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
)

// A position says where a test is among the others of its binary.
type position struct {
	// needed names the Go tests around the test and within it, and earlier the specs or subtests that run before it.
	needed, earlier []string
}

// A noVerdict says why the test cannot be searched.
type noVerdict string

func (n noVerdict) Error() string { return string(n) }

// plainRun runs some tests without faults. If tests is nil, flags select them.
func (s *flakeSearch) plainRun(ctx context.Context, tests []string, flags ...string) (*suite.SuiteResult, error) {
	c := s.suite.Case(s.suite.Seed, &suite.FaultPlan{SearchSettings: wire.SearchSettings{Tests: tests}})
	c.Args = slices.Concat(flags, s.suite.ReplayArgs())
	switch r, err := s.run(ctx, c); {
	case err != nil:
		return nil, err
	case r.Ending == suite.Interrupted:
		return nil, noVerdict("the search ended before the runs without faults did: allow more time")
	case races.MissingForSearch(r) != nil:
		return nil, noVerdict(races.MissingForSearch(r).Explain())
	case !r.HasVerdict():
		return nil, noVerdict("a run without faults has no verdict: " + r.Detail)
	case len(r.Tests) == 0 && !r.Passed():
		return nil, noVerdict(fmt.Sprintf("the test binary ends with exit code %d before any test, as when it rejects a flag", r.ExitCode))
	default:
		return r, nil
	}
}

// position asks the binary for its tests, and sets the exact name.
func (s *flakeSearch) position(ctx context.Context) (at position, _ error) {
	if s.choice.Kind == testlog.GoTest {
		return s.positionOfGoTest(ctx)
	}
	for _, runner := range s.choice.Runners() {
		r, err := s.plainRun(ctx, []string{runner})
		if err != nil {
			return at, err
		}
		if specs := slices.Concat(r.Order...); len(specs) > 0 {
			s.name, err = s.choice.Among(specs)
			if err != nil {
				return at, err
			}
			return position{[]string{runner}, specs[:slices.Index(specs, s.name)]}, nil
		}
	}
	return at, noVerdict("no Go test of the package gets as far as running specs: set the variables and flags that CI sets")
}

func (s *flakeSearch) positionOfGoTest(ctx context.Context) (at position, _ error) {
	top, _, _ := strings.Cut(s.name, "/")
	r, err := s.plainRun(ctx, nil, "-test.run=^"+top+"$")
	if err != nil {
		return at, err
	}
	var names []string
	for _, t := range r.Tests {
		if strings.HasPrefix(s.name, t.Name+"/") || strings.HasPrefix(t.Name, s.name+"/") {
			at.needed = append(at.needed, t.Name)
		} else if t.Name != s.name && !slices.Contains(names, s.name) {
			at.earlier = append(at.earlier, t.Name)
		}
		names = append(names, t.Name)
	}
	for _, other := range s.choice.RacingTests() {
		if other != top && !slices.Contains(at.needed, other) {
			at.needed = append(at.needed, other, other+wire.WithSubtests)
		}
	}
	if outer := r.Test(top); outer != nil && outer.State == wire.Passed { // otherwise the search says why the test does not run
		_, err = s.choice.Among(names)
	}
	return at, err
}

// withPredecessors returns a selection of tests in which the test passes, or nil.
func (s *flakeSearch) withPredecessors(ctx context.Context, at position) ([]string, error) {
	for n := 0; n < len(at.earlier); {
		n = min(max(4*n, 1), len(at.earlier))
		tests := slices.Concat(at.needed, at.earlier[len(at.earlier)-n:], []string{s.name})
		r, err := s.plainRun(ctx, tests)
		if err != nil {
			if reason, ok := errors.AsType[noVerdict](err); ok {
				s.note("note", "the test fails alone, and may need earlier tests; "+string(reason))
				err = nil
			}
			return nil, err
		}
		if t := r.Test(s.name); t != nil && t.State == wire.Passed {
			s.note("note", "the test fails alone, so the search first runs the "+render.Plural(n, "test")+" before it")
			return tests, nil
		}
	}
	return nil, nil
}
