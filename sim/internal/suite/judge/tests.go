package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// testResults enters the tests of simulated runs into a record, in the order of the runs.
type testResults struct {
	record  *verdict.Record
	records *session.SessionRecords
	// open holds the tests that have failed or have never started, and skipped those that some run has skipped.
	open, skipped map[verdict.Item]bool
}

// ItemOfTest returns the item of a test in a run. Two runs give the same item only if they have the same binary, variables,
// seed, version of Kubernetes and arguments, apart from those that select tests or change the output.
func ItemOfTest(records *session.SessionRecords, run *session.SuiteRecord, test wire.Test) verdict.Item {
	return newTestItems(records, run).of(test)
}

// testItems holds what the items of one run have in common.
type testItems struct{ group, setup, process string }

func newTestItems(records *session.SessionRecords, run *session.SuiteRecord) testItems {
	variables := run.Variables
	for _, command := range records.Commands {
		if command.ID == run.Invocation { // the go command adds variables of its own
			variables = command.Variables
		}
	}
	arguments := append((&suite.BuiltSuite{Args: run.Args}).ReplayArgs(), run.Args.Value("test.parallel"))
	if run.HidesSpecs() { // the Go test around the specs may pass with other specs
		arguments = append(arguments, run.SpecFilters()...)
	}
	items := testItems{group: run.Package, process: run.Args.Value(ginkgoProcess)}
	items.setup = fmt.Sprintf("%q", []any{run.Dir, run.Build, variables, run.Kubernetes.Version.String(), arguments, fmt.Sprint(run.EarlierPasses)})
	if run.Traced != nil { // as in the report files
		items.group = run.Traced.Package()
	}
	return items
}

func (items testItems) of(test wire.Test) verdict.Item {
	setup := items.setup + " " + test.Place
	if test.Kind != wire.Spec { // each process of ginkgo -p runs the set-up and the Go tests, but only one runs a spec
		setup += " " + items.process
	}
	return verdict.Item{Kind: verdict.Test, Group: items.group, Name: test.Name, Setup: setup}
}

func (t *testResults) noteSkips(run *session.SuiteRecord) {
	items := newTestItems(t.records, run)
	for _, test := range run.Skips {
		t.skipped[items.of(test)] = true
	}
}

// enter records one run. The passes come first, so that a pass under -count forgives no failure of the same run.
func (t *testResults) enter(run *session.SuiteRecord, index int) {
	items := newTestItems(t.records, run)
	for _, test := range run.NeverStarted() {
		item := items.of(test)
		if !t.skipped[item] && t.record.ResultOf(item) == verdict.NotStarted {
			t.record.Plan(item)
			t.open[item] = true
		}
	}
	// Each further result of a test, as under -count, is an item of its own that the headline counts.
	repetitions := 0
	repetitionOf := func(item verdict.Item) verdict.Item {
		repetitions++
		item.Setup += fmt.Sprintf(" run %d, result %d", index, repetitions)
		return item
	}
	isContainer := setOf(run.Containers)
	for _, test := range run.Successes {
		item := items.of(test)
		switch {
		case t.open[item] && runsWhole(run.Args, test):
			delete(t.open, item)
			t.record.Rerun(item)
		case isContainer[test]:
		case t.open[item] || t.record.ResultOf(item) == verdict.Passed || hasFailed(run, test):
			t.record.Set(repetitionOf(item), verdict.Passed, "")
		default:
			t.record.Set(item, verdict.Passed, "")
		}
	}
	for _, f := range run.Failures {
		t.open[items.of(f.Test)] = true
		t.enterFailure(items.of(f.Test), run, f.Test)
	}
	for _, test := range run.SkipsForLack() {
		t.record.Set(items.of(test), verdict.Unfinished, reasonOfLack(run, test.Name+" skips itself", test))
	}
	for _, test := range run.PassesForLack() {
		t.record.Set(items.of(test), verdict.Unfinished, reasonOfLack(run, test.Name+" passes", test))
	}
	for _, test := range run.Unfinished { // the tests after it have not run, so no rerun of this one forgives it
		item := repetitionOf(items.of(test))
		if run.HasVerdict() {
			t.enterFailure(item, run, test)
		} else {
			t.record.Set(item, verdict.Unreliable, "")
		}
	}
}

// enterFailure records a failure, which is no verdict if the simulation has refused the test something.
func (t *testResults) enterFailure(item verdict.Item, run *session.SuiteRecord, test wire.Test) {
	if reason := reasonOfLack(run, test.Name+" fails", test); reason != "" {
		t.record.Set(item, verdict.Unfinished, reason)
	} else {
		t.record.Set(item, verdict.Failed, "")
	}
}

// reasonOfLack says why an event is no verdict, or returns "" if the test has lacked nothing.
func reasonOfLack(run *session.SuiteRecord, event string, test wire.Test) string {
	lack := run.LackOf(test)
	if lack == "" {
		return ""
	}
	return fmt.Sprintf("no verdict: %s in %s after %s: %s", event, run.Package, lack, run.RemedyFor(test, run.NoCluster))
}

func setOf(tests []wire.Test) map[wire.Test]bool {
	set := map[wire.Test]bool{}
	for _, test := range tests {
		set[test] = true
	}
	return set
}

func hasFailed(run *session.SuiteRecord, test wire.Test) bool {
	return slices.ContainsFunc(run.Failures, func(f suite.FailedTest) bool { return f.Test == test })
}

// runsWhole reports whether the filters of a binary leave out no subtest of a test that it has run. Each level of -run and
// -skip applies to one level of the name.
func runsWhole(args suite.Args, test wire.Test) bool {
	if test.Kind != wire.GoTest {
		return true
	}
	levels := strings.Count(test.Name, "/")
	return strings.Count(args.Value("test.run"), "/") <= levels && strings.Count(args.Value("test.skip"), "/") <= levels
}
