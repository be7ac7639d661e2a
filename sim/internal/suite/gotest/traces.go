package gotest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file connects the runs of a session with package plainrun.

// traceSuite describes a binary that is about to run in the working directory.
func (s *session) traceSuite(binary string, args suite.Args) (*plainrun.TracedSuite, error) {
	built, err := s.describeBinary(binary, args)
	if err == nil && s.WritesReports {
		err = s.keepBinary(&built)
	}
	return &plainrun.TracedSuite{BuiltSuite: built, Began: time.Now()}, err
}

// tracedCommand returns the runs, once print has sorted them.
func (s *summary) tracedCommand() *plainrun.TracedCommand {
	g := parseGoArgs(s.options.Args)
	flags := g.only("mod", "gcflags", "ldflags", "trimpath")
	if file := g.value("modfile"); file != "" {
		flags = append(flags, "-modfile="+userfile.Absolute(file))
	}
	c := &plainrun.TracedCommand{Trace: s.trace()}
	for _, r := range s.runs {
		if onlyLists(r.Args) {
			continue
		}
		traced := *r.Traced
		traced.BuildFlags = slices.Concat(traced.BuildFlags, flags)
		traced.SetResult(&r.SuiteResult)
		for i := range traced.Tests {
			traced.Tests[i].Explanation = r.explanationOf(traced.Tests[i], s.workDir)
		}
		c.Suites = append(c.Suites, &traced)
	}
	return c
}

func (r *binaryRun) explanationOf(test plainrun.TracedTest, workDir string) []string {
	switch test.State {
	case wire.Failed:
		e := r.explained(suite.FailedTest{Test: test.Test})
		if e.Report != nil && e.OnlyNeighbours {
			return append(e.Report.Lines(), "these lines come from a run of a part of the suite, so random names may differ from those of the timeline")
		}
		return e.Report.Lines()
	case wire.Running:
		return append([]string{describeEnding(&r.SuiteResult, workDir)}, describeHangs(r.Hangs, workDir)...)
	}
	return nil
}

// OpenTest builds the package of a test from the current code, and gives the test's suite that binary until release is
// called. o is as for Open.
func OpenTest(ctx context.Context, t *plainrun.ChosenTest, o Options) (release func(), _ error) {
	s := t.Suite
	if !userfile.Exists(s.Dir) {
		return nil, fmt.Errorf("trace %s: expected its package in %s, found no such folder: run vmreplay test again", t.Trace, s.Dir)
	}
	if file := s.ModifiedFile(); file != "" {
		say(o.Stderr, fmt.Sprintf("%s has been modified since trace %s, and this repetition runs the current code", file, t.Trace))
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
