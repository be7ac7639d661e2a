package diff

import (
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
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
	if c.files.Path(f.Dir) == "" {
		return fmt.Errorf("--prove: expected a finding of this repository, found %s, whose package is %s: run the command there", arg.Text, f.Dir)
	}
	head, release, err := launch.Open(ctx, f, c.SuiteBuild)
	if err != nil {
		return err
	}
	defer release()
	j := &findings.Judging{Runner: execute.Simulate(c.Search.T), Jobs: c.Search.Jobs}
	here, err := findings.ReplayNamed(ctx, j, head, f, c.Search.Seed, c.SuiteBuild.Stderr)
	if err != nil {
		return err
	}
	base, dirOnBase, err := c.replayOnBase(ctx, j, head, &f.Race)
	if err != nil {
		return fmt.Errorf("cannot replay %s on %s: %s", arg.Text, c.Base, c.files.Relative(err.Error()))
	}
	t := ScenarioPair{
		Scenario: f.Race.ID, Path: userfile.Relative(f.Path), Outcome: judgeReplays(base.Outcome, here.Outcome),
		OnBase: failedTest(base, dirOnBase), Here: failedTest(here.Replayed, f.Dir),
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

// replayOnBase builds the base's version of a race's test as test --base does, and replays the race there. It also returns the
// folder of that test in the base.
func (c *WorkingChange) replayOnBase(ctx context.Context, j *findings.Judging, head *suite.BuiltSuite, race *races.Race) (_ replay.Replayed, dir string, _ error) {
	changed, err := c.files.ChangedFiles(ctx)
	if err != nil {
		return replay.Replayed{}, "", err
	}
	dir = specs.FindMoves(c.Repository.Root, c.files.Dir, changed).FolderOfTest(head, race.Test)
	if dir == "" {
		return replay.Replayed{Outcome: similar.Absent}, "", nil
	}
	build := specs.BaseBuild{Options: c.SuiteBuild, Files: c.files, Dir: dir}
	build.Options.Options = head.Options
	base, release, err := build.Build(ctx, head)
	if err != nil {
		return replay.Replayed{}, "", err
	}
	defer release()
	r, err := replay.Run(ctx, base, race, j.Runner, j.Jobs)
	return r, dir, err
}

// presenceAfter returns what a replay says about its race.
func presenceAfter(status similar.ReplayStatus) finding.RevisionPresence {
	switch status {
	case similar.Fails, similar.FailsNearby:
		return finding.Present
	case similar.Passes:
		return finding.Absent
	default:
		return finding.PresenceUnknown
	}
}

// judgeReplays returns what the replays of a suite's finding on the base and on the working tree say about a fix.
func judgeReplays(base, here similar.ReplayStatus) outcome {
	origin := finding.Compare(presenceAfter(base), presenceAfter(here))
	switch {
	case origin == finding.Fixed:
		return proven
	case origin == finding.Unseen:
		return greenOnBoth
	case base == similar.Inconclusive, here == similar.Inconclusive:
		return noVerdict
	case base == similar.Passes && here != similar.Untested:
		return inverted
	case presenceAfter(base) != finding.Present:
		return notExercised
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
