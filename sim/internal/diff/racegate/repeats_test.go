package racegate

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func delaying(test string, points ...string) races.Schedule {
	entry := races.FaultedTest{Name: test}
	for _, point := range points {
		entry.Faults = append(entry.Faults, engine.Fault{Point: point, Delay: time.Second})
	}
	return races.Schedule{Entries: []races.FaultedTest{entry}}
}

func failureAfter(test string, points ...string) races.RoundFailure {
	f := races.RoundFailure{Test: wire.Test{Name: test}, Failure: &wire.FailedAssertion{}, Schedule: delaying(test, points...)}
	f.Faulted = &suite.TestRun{Test: f.Test, Faults: f.Schedule.Faults()}
	return f
}

const knownPoint = "a: create Secret #1"

// judgeWithOldRace returns a judge whose report has an inherited race at knownPoint in the test "test". On each revision, a test fails
// if it has a fault at one of some points. Each run takes some time.
func judgeWithOldRace(onBase, onHead []string, runTakes time.Duration) *suiteJudge {
	j := &suiteJudge{gate: &gate{change: &change{base: &revision.Copy{}}}, head: &suite.BuiltSuite{Dir: "head"}, log: newRunLog()}
	j.moves = specs.FindMoves("/nowhere", "/nowhere", nil)
	j.bases = map[string]*earlierSuite{j.moves.FolderOfPackage(j.head.Dir): {suite: &suite.BuiltSuite{}, lines: newLineMap(suite.Module{}, suite.Module{})}}
	j.isAccepted = func(*races.Race) bool { return false }
	j.origins = map[string]findings.RaceOrigin{"old": {Kind: finding.Inherited}}
	j.report = &races.SuiteReport{Races: []*races.Race{{ID: "old", Test: wire.Test{Name: "test"}, Schedule: delaying("test", knownPoint)}}}
	j.options.Stderr = io.Discard
	j.options.Runner = func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		time.Sleep(runTakes)
		test := &suite.TestRun{Test: wire.Test{Name: c.Plan.Until}, Faults: c.Plan.Faults[c.Plan.Until]}
		racing := onBase
		if c.Dir == "head" {
			racing = onHead
		}
		if slices.ContainsFunc(racing, func(point string) bool { return point == always || races.HasPoint(test.Faults, point) }) {
			test.Failure = &wire.FailedAssertion{}
		}
		return &suite.SuiteResult{Tests: []*suite.TestRun{test}}, nil
	}
	return j
}

// always stands for a point in a revision whose tests fail without any fault.
const always = ""

// newFaultsOf returns the operations of those faults of a failure that fail only the working tree.
func newFaultsOf(t *testing.T, j *suiteJudge, f races.RoundFailure) []string {
	t.Helper()
	repeats := &repeatJudge{suite: j}
	if err := repeats.addRace(t.Context(), j.report.Races[0]); err != nil {
		t.Fatal(err)
	}
	j.report.Failures = []races.RoundFailure{f}
	failing, err := repeats.newPartOf(t.Context(), repeatsIn(j.report, suite.Module{})[0])
	if err != nil {
		t.Fatal(err)
	}
	if failing == nil {
		return nil
	}
	return operationsOf(failing.Schedule.Faults())
}

func TestTheFaultsOfAnOldRaceHideNoNewOne(t *testing.T) {
	const (
		alsoOld  = "a: create Pod #1"
		added    = "a: create Service #1"
		harmless = "a: get Node #1"
	)
	for name, c := range map[string]struct{ round, want []string }{
		"the old race":          {[]string{knownPoint, harmless}, nil},
		"another old race":      {[]string{knownPoint, alsoOld}, nil},
		"a new race":            {[]string{added}, []string{added}},
		"both races in a round": {[]string{knownPoint, added}, []string{added}},
	} {
		for _, test := range []string{"test", "another test"} {
			j := judgeWithOldRace([]string{knownPoint, alsoOld}, []string{knownPoint, alsoOld, added}, 0)
			got := newFaultsOf(t, j, failureAfter(test, c.round...))
			if want := operationsOf(delaying(test, c.want...).Faults()); !slices.Equal(got, want) {
				t.Errorf("%s in %s: expected the faults %q, found %q", name, test, want, got)
			}
		}
	}
}

func TestABaseThatFailsWithoutFaultsSharesNoFailure(t *testing.T) {
	j := judgeWithOldRace([]string{always}, []string{knownPoint}, 0)
	if got := newFaultsOf(t, j, failureAfter("another test", knownPoint)); got == nil {
		t.Error("expected a failure that only the working tree has, found none")
	}
}

// One old race may fail many tests at one assertion, and the change may have made any of them flaky.
func TestEachTestOfAnOldRaceCostsTwoRunsAndMustBeCompared(t *testing.T) {
	const tests = 30
	for limit, want := range map[time.Duration]string{0: "", time.Hour: "", 2 * time.Minute: "give --for more time, or leave it out"} {
		synctest.Test(t, func(t *testing.T) {
			j := judgeWithOldRace([]string{knownPoint}, []string{knownPoint}, 10*time.Second)
			var progress bytes.Buffer
			j.options.Stderr = &progress
			for i := range tests {
				j.report.Failures = append(j.report.Failures, failureAfter(strconv.Itoa(i), knownPoint), failureAfter(strconv.Itoa(i), "a: create Secret #2"))
			}
			ctx, release := stop.After(t.Context(), limit)
			defer release()
			if err := (&repeatJudge{suite: j}).judgeRepeats(ctx); err != nil {
				t.Fatal(err)
			}
			if got := j.report.NoVerdict; !strings.HasSuffix(got, want) || (got == "") != (want == "") {
				t.Errorf("with the limit %v: expected %q as the remedy for a missing verdict, found %q", limit, want, got)
			}
			if j.log.runs > 1+2*tests {
				t.Errorf("with the limit %v: expected at most %d runs, found %d", limit, 1+2*tests, j.log.runs)
			}
			if !strings.Contains(progress.String(), "comparing failure 2 of 30") {
				t.Errorf("with the limit %v: expected the progress of the comparison, found\n%s", limit, &progress)
			}
		})
	}
}

func TestOnlyARaceThatFailsTheCommandEndsTheComparison(t *testing.T) {
	for class, want := range map[races.RaceClass]string{races.TestRace: "", races.Undecided: "", races.ControllerBug: "new"} {
		j := judgeWithOldRace(nil, nil, 0)
		j.options.FailOn = finding.ControllerBugLevel
		j.setOrigin(&races.Race{ID: "new", Class: class}, findings.RaceOrigin{Kind: finding.Introduced})
		if j.failedBy != want {
			t.Errorf("a new race of the class %s: expected the change to fail for %q, found %q", class, want, j.failedBy)
		}
	}
}
