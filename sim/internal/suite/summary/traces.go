package summary

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/ending"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// TracedCommand returns the runs as show, debug and the report files take them. withForgiven keeps the failures that a
// rerun has forgiven.
func (s *PlainSummary) TracedCommand(withForgiven bool) *plainrun.TracedCommand {
	g := goargs.Parse(s.Args)
	flags := g.Only("mod", "gcflags", "ldflags", "trimpath")
	if file := g.Value("modfile"); file != "" {
		flags = append(flags, "-modfile="+userfile.Absolute(file))
	}
	c := &plainrun.TracedCommand{Trace: s.trace(), Overview: s.failures().Listing()}
	for i := range s.Records.Runs {
		r := &s.Records.Runs[i]
		if r.OnlyListed() || r.Traced == nil {
			continue
		}
		traced := *r.Traced
		traced.BuildFlags = slices.Concat(traced.BuildFlags, flags)
		traced.SetResult(&r.SuiteResult)
		if !withForgiven {
			traced.Tests = slices.DeleteFunc(traced.Tests, func(t plainrun.TracedTest) bool { return s.isForgiven(r, t) })
		}
		for i := range traced.Tests {
			traced.Tests[i].Explanation = explanationOf(r, traced.Tests[i], s.WorkDir)
		}
		c.Suites = append(c.Suites, &traced)
	}
	return c
}

func (s *PlainSummary) isForgiven(r *session.SuiteRecord, test plainrun.TracedTest) bool {
	return test.State == wire.Failed && s.Verdict.ResultOf(judge.ItemOfTest(s.Records, r, test.Test)) == verdict.Passed
}

func explanationOf(r *session.SuiteRecord, test plainrun.TracedTest, workDir string) []string {
	switch test.State {
	case wire.Failed:
		e := explainedIn(r, test.Test)
		if e == nil {
			return nil
		}
		if e.Report != nil && e.OnlyNeighbours {
			return append(e.Report.Lines(), "these lines come from a run of a part of the suite, so random names may differ from those of the timeline")
		}
		return e.Report.Lines()
	case wire.Running:
		return append([]string{ending.Describe(&r.SuiteResult, workDir)}, describeHangs(r.Hangs, workDir)...)
	}
	return nil
}
