package plainrun

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// maxTimelines bounds the memory that the reports of a command take.
const maxTimelines = 10

// plainResult returns what the plain run knows about the test.
func (t *ChosenTest) plainResult() report.Result {
	s := t.Suite
	r := report.Result{
		IsTest: true, Scenario: t.Name, Path: userfile.Relative(s.Dir), Controller: s.Package(), Variant: fmt.Sprint("seed ", s.Seed),
		Verdict: t.verdict(), Expected: report.Pass, Hash: s.Hash, VirtualSeconds: s.Elapsed.Seconds(),
		Detail: strings.Join(t.Explanation, "\n"), Replay: "vmreplay show " + t.Trace + " " + t.flag(),
	}
	if t.State == wire.Running && s.Ending >= suite.Hung {
		r.Status = report.Hung
	}
	if t.Lack != "" {
		r.IsUntested = true
		r.Unexpected = "the test passes after " + t.Lack
	}
	return r
}

// Result returns the verdict of a repetition.
func (t *ChosenTest) Result(v *racefile.View) report.Result {
	repeated := v.Result()
	r := t.plainResult()
	r.Verdict = repeated.Verdict
	r.Status = repeated.Status
	r.Checks = repeated.Checks
	if v.Test.Failure == nil {
		r.Detail = repeated.Detail
	}
	if v.Test.Kind == wire.SuiteNode {
		addDetail(&r, "the requests of a suite's set-up and clean-up are not recorded")
	}
	return r
}

func addDetail(r *report.Result, line string) { r.Detail = strings.TrimSpace(r.Detail + "\n" + line) }

// Runs returns what the report files list: each test with the verdict of the plain run. It repeats the suites that have
// failed, for their messages. With withTimelines, the first few failed tests get a timeline, or the first few tests if all pass.
// A suite that has started programs is not repeated.
func (c *TracedCommand) Runs(ctx context.Context, run suite.CaseRunner, withTimelines bool) (runs []page.Run) {
	all := c.tests()
	awaited := filter(all, func(t *ChosenTest) bool { return t.State != wire.Passed })
	var shown []*ChosenTest
	if withTimelines {
		if len(awaited) == 0 {
			awaited = all[:min(len(all), maxTimelines)]
		}
		shown = awaited[:min(len(awaited), maxTimelines)]
	}
	for _, t := range all {
		runs = append(runs, page.Run{Result: t.plainResult()})
	}
	for _, s := range c.Suites {
		isOwn := func(t *ChosenTest) bool { return t.Suite == s }
		// A run without a verdict would take as long again, and may have no end.
		if !slices.ContainsFunc(awaited, isOwn) || s.Ending >= suite.Hung || ctx.Err() != nil {
			continue
		}
		if s.WhyNotRepeated != "" {
			for i, t := range awaited {
				if isOwn(t) {
					addDetail(&runs[i].Result, s.WhyNotRepeated)
				}
			}
			continue
		}
		r, unstarted := run(ctx, s.repetition(filter(awaited, isOwn), filter(shown, isOwn)))
		for i, t := range awaited { // all begins with awaited, and awaited with shown
			switch {
			case !isOwn(t):
			case unstarted != nil:
				addDetail(&runs[i].Result, "the run could not be repeated: "+unstarted.Error())
			default:
				t.addRepetition(&runs[i], r, i < len(shown))
			}
		}
	}
	return runs
}

// addRepetition completes a run of a report, unless the repetition has another verdict.
func (t *ChosenTest) addRepetition(run *page.Run, r *suite.SuiteResult, withTimeline bool) {
	v, err := t.View(r)
	if err != nil {
		addDetail(&run.Result, "the recorded repetition did not reach the test")
		return
	}
	if difference := t.Difference(v); difference != "" {
		addDetail(&run.Result, difference)
		return
	}
	run.Result = t.Result(v)
	if withTimeline {
		recorded := v.PageRun()
		run.Record = recorded.Record
		run.Evidence = recorded.Evidence
		run.Steps = len(v.Rows)
	}
}
