package diff

import (
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// suiteExplanations replace those explanations that give advice about a scenario.
var suiteExplanations = map[outcome]string{
	greenOnBoth:  "green on both revisions. Name a base without the fix, such as HEAD~1",
	redOnBoth:    "red on both revisions. Complete the fix",
	inverted:     "green on the base, red here. The change brings the race in",
	notExercised: "the base does not show the race: it lacks the test or a faulted request, or the test fails there without any fault. Name the commit just before the fix",
	notExercisedHere: "red on the base, but a fault had no effect here, and there is no similar schedule. " +
		"Only a new search can show that the race is gone: vmreplay test --for 1m",
}

// proveSuiteFinding replays the finding of a suite on both revisions. Each runs its own tests, because the fix of a test's
// race is a change to that test.
func (c *WorkingChange) proveSuiteFinding(ctx context.Context, proof *Proof, arg saved.Argument) error {
	f := arg.Race
	if f.Race.Advice != "" {
		return fmt.Errorf("--prove: expected a finding, found the advice %s, which fails no run: add an assertion that objects to it, and search again", f.Race.ID)
	}
	onBase := *f
	onBase.Dir = c.files.Path(f.Dir)
	if onBase.Dir == "" {
		return fmt.Errorf("--prove: expected a finding of this repository, found %s, whose package is %s: run the command there", arg.Text, f.Dir)
	}
	here, err := c.replayHere(ctx, f)
	if err != nil {
		return err
	}
	base, err := c.replayOnBase(ctx, &onBase)
	if err != nil {
		return fmt.Errorf("cannot replay %s on %s: %s", arg.Text, c.Base, c.files.Relative(err.Error()))
	}
	t := ScenarioPair{
		Scenario: f.Race.ID, Path: userfile.Relative(f.Path), Outcome: judgeReplays(base.Outcome, here.Outcome),
		OnBase: failedTest(base, onBase.Dir), Here: failedTest(here.Replayed, f.Dir),
		Replay: "vmreplay show " + shellword.Quote(arg.Text), Nearby: &here.Attempts,
	}
	t.Message = suiteExplanations[t.Outcome]
	if base.Outcome == similar.FailsNearby {
		t.Remarks = append(t.Remarks, "on the base, "+findings.DescribeNearby(base))
	}
	if base.Outcome == similar.Inconclusive {
		t.Remarks = append(t.Remarks, "on the base, the run gets stuck or the suite's set-up fails: to see why, check the base out and run "+
			findings.ReplayCommand(arg.Text))
	}
	for _, remark := range here.Remarks() {
		t.Remarks = append(t.Remarks, "here, "+remark)
	}
	result := report.Result{Scenario: f.Race.Schedule.Last().Name, Controller: f.Package, Variant: f.Race.ID, Verdict: report.Pass}
	if here.Failure != nil {
		result.Verdict = report.Fail
	}
	proof.suiteFindings++
	proof.add(t, page.Run{Result: result})
	return nil
}

func (c *WorkingChange) replayHere(ctx context.Context, f *racefile.RaceFile) (*findings.NamedReplay, error) {
	s, release, err := launch.Open(ctx, f, c.SuiteBuild)
	if err != nil {
		return nil, err
	}
	defer release()
	j := &findings.Judging{Runner: execute.Simulate(c.Search.T), Jobs: c.Search.Jobs}
	return findings.ReplayNamed(ctx, j, s, f, c.Search.Seed, c.SuiteBuild.Stderr)
}

func (c *WorkingChange) replayOnBase(ctx context.Context, f *racefile.RaceFile) (replay.Replayed, error) {
	if !userfile.Exists(f.Dir) {
		return replay.Replayed{Outcome: similar.Absent}, nil
	}
	if err := c.files.PrepareForTests(ctx); err != nil {
		return replay.Replayed{}, err
	}
	build := c.SuiteBuild
	build.Env = revision.WithoutRepository(build.Env)
	s, release, err := launch.Open(ctx, f, build)
	if err != nil {
		return replay.Replayed{}, err
	}
	defer release()
	return replay.Run(ctx, s, &f.Race, execute.Simulate(c.Search.T), c.Search.Jobs)
}

// judgeReplays returns what the replays of a suite's finding on the base and on the working tree say about a fix.
func judgeReplays(base, here similar.ReplayStatus) outcome {
	result := here.Result(similar.ReplayPolicy{Strict: true})
	switch {
	case !result.HasRun() || base == similar.Inconclusive:
		return noVerdict
	case base == similar.Passes && result == verdict.Passed:
		return greenOnBoth
	case base == similar.Passes && here != similar.Untested:
		return inverted
	case base != similar.Fails && base != similar.FailsNearby:
		return notExercised
	case result == verdict.Passed:
		return proven
	case here == similar.FailsNearby:
		return redNearby
	case here == similar.Untested:
		return notExercisedHere
	}
	return redOnBoth
}

// failedTest returns the failure that a replay has shown in the package in dir.
func failedTest(r replay.Replayed, dir string) []FailedScenario {
	if r.Failure == nil {
		return []FailedScenario{}
	}
	message := racefile.Portable(r.Failure.Message, suite.ModuleOf(dir).Dir)
	return []FailedScenario{{Check: r.Race.Schedule.Last().Name, Message: "fails" + findings.AtPlace(r.Failure.Place) + ": " + racefile.Brief(message)}}
}
