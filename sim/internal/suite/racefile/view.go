package racefile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A View is one run of a race's schedule.
type View struct {
	Run *suite.SuiteResult
	// Test is the run of the race's test.
	Test *suite.TestRun
	// Rows is the timeline of the schedule's tests, with polling folded.
	Rows []*Row

	suite *suite.BuiltSuite
	race  *races.Race
	// unfolded holds all rows.
	unfolded []*Row
	notes    []note
	// deviation says how a repetition has differed, or is empty.
	deviation string
}

// ViewInvocation returns the run that NewView needs.
func ViewInvocation(s *suite.BuiltSuite, race *races.Race) suite.Invocation {
	plan := race.Schedule.Plan()
	plan.KeepsTrace = true
	return s.Case(race.Schedule.Seed, plan)
}

// Replay runs the schedule of a race.
func Replay(ctx context.Context, run suite.CaseRunner, s *suite.BuiltSuite, race *races.Race) (*View, error) {
	r, err := symptom.RunnerFor(s, race, run)(ctx, ViewInvocation(s, race))
	if err != nil {
		return nil, err
	}
	return NewView(s, race, r)
}

// NewView returns the view of a run. It returns an error if the race's test has not run.
func NewView(s *suite.BuiltSuite, race *races.Race, r *suite.SuiteResult) (*View, error) {
	name := race.Schedule.Last().Name
	v := &View{Run: r, Test: r.Test(name), suite: s, race: race}
	if r.Ending == suite.Interrupted {
		return nil, context.Canceled
	}
	if race.Failure.DataRace != nil && !s.DetectsDataRaces() {
		return nil, fmt.Errorf("finding %s is a data race: expected a build with -race, found one without: add -race to its buildFlags", race.ID)
	}
	if missing := race.Schedule.MissingForReplay(r); missing != nil {
		return nil, fmt.Errorf("finding %s cannot be replayed, because %s", race.ID, missing.Explain())
	}
	if v.Test == nil || v.Test.State == wire.Skipped {
		return nil, fmt.Errorf("finding %s: expected %s to run the test %q, found that %s", race.ID, s.Package(), name, whyAbsent(r))
	}
	v.unfolded, v.notes = rowsOf(r, v.Test)
	if race.Advice != "" {
		v.markConduct("advice: " + race.Advice)
	}
	if race.IsOutsideTests {
		v.markConduct("the suite fails outside its tests")
	}
	if race.Schedule.Probe != nil && r.Probe.Violating != nil {
		v.markConduct("probe: " + string(race.Verdict.Rule))
	}
	if v.FailsAsFound() {
		v.markSides()
	}
	if race.Schedule.Probe != nil {
		v.leaveOutOtherQueues()
	}
	v.Rows = fold(v.unfolded)
	return v, nil
}

// markConduct corrects the end of the test, whose failure only stands in for something else, such as the controller's conduct.
func (v *View) markConduct(outcome string) {
	for _, r := range v.unfolded {
		if r.Test == v.Test && r.isFailure() {
			r.Outcome = outcome
		}
	}
}

// leaveOutOtherQueues keeps only the work queue of the controller that a probe blames. A probe enqueues every key several
// times, so the other queues would fill most of the timeline.
func (v *View) leaveOutOtherQueues() {
	i := slices.IndexFunc(v.unfolded, func(r *Row) bool { return r.Side != 0 && r.queue() != "" })
	if i < 0 {
		return
	}
	blamed := v.unfolded[i].queue()
	v.notes = slices.DeleteFunc(v.notes, func(n note) bool { return n.Source != "log" && n.Source != blamed })
}

// Repeat runs the schedule until it has run n times, and a failing one at least twice. If a run differs, Result says so.
func (v *View) Repeat(ctx context.Context, run suite.CaseRunner, n int) error {
	if v.Test.Failure != nil {
		n = max(n, 2)
	}
	for i := 2; i <= n && v.deviation == "" && v.Run.HasVerdict(); i++ {
		again, err := symptom.RunnerFor(v.suite, v.race, run)(ctx, ViewInvocation(v.suite, v.race))
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if again.Hash != v.Run.Hash {
			v.deviation = fmt.Sprintf("run 1 has the hash %016x, and run %d has %016x", v.Run.Hash, i, again.Hash)
		}
	}
	return nil
}

func whyAbsent(r *suite.SuiteResult) string {
	const remedy = ": make it pass under vmreplay test first"
	if i := slices.IndexFunc(r.Tests, func(t *suite.TestRun) bool { return t.Failure != nil }); i >= 0 {
		return fmt.Sprintf("%q fails before it with %q", r.Tests[i].Name, firstLine(r.Tests[i].Failure.Message)) + remedy
	}
	if !r.Passed() {
		return fmt.Sprintf("the suite ends before it (%s)", cmp.Or(firstLine(r.Detail), fmt.Sprint("exit code ", r.ExitCode))) + remedy
	}
	return "it is skipped, renamed or removed: vmreplay test --replay ID --save follows a new name, and vmreplay test --for 1m searches again"
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}

// FailsAsFound reports whether the test fails at the line at which the search saw it fail.
func (v *View) FailsAsFound() bool {
	return v.Test.Failure != nil && v.Test.Failure.Place.String() == v.race.Failure.Place.String()
}

// Unapplied lists the points of the faults that the run does not reach.
func (v *View) Unapplied() []string { return v.race.Schedule.Unapplied(v.Run) }

// Unfolded is like Rows, but has every repetition.
func (v *View) Unfolded() []*Row { return v.unfolded }
