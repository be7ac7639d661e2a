package planning

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ChangeScope says which tests and which stacks of a suite can meet a change.
//
// The run without faults only narrows the plan where it shows how a changed function is used: within a request of the function
// itself or of its callers. A function that it does not show there may run only after an error, in an event handler or in the
// set-up of all tests, so the plan is then that of a search without a change.
type ChangeScope struct {
	involvement map[string]Involvement
	// functions holds the lines of the changed functions and of all their callers, by file.
	functions map[string][]races.ChangedLines
	// neighbours holds the pairs of tests that must run together, because one is edited and the other is next to it.
	neighbours [][2]string
	// everyTest is the least involvement of any test, and reason says why that is more than Unrelated.
	everyTest Involvement
	reason    string
}

// ScopeOf returns the scope of a change, given a run of all selected tests without faults.
func ScopeOf(change *races.Change, reference *suite.SuiteResult) *ChangeScope {
	scope := &ChangeScope{involvement: map[string]Involvement{}, functions: map[string][]races.ChangedLines{}}
	tests := outermostTests(reference)
	scope.everyTest, scope.reason = involvementOfAll(change, reference, tests)
	if scope.everyTest < Searched {
		scope.addWithCallers(change.Functions)
	}
	for _, test := range reference.Tests {
		scope.raise(test.Name, scope.everyTest)
		if scope.runsChange(test) {
			scope.raise(test.Name, RunsChange)
		}
	}
	for i, test := range tests {
		if !change.IsEdited(test.Test) {
			continue
		}
		scope.raise(test.Name, Edited)
		if i > 0 { // what the previous test leaves behind may fail the edited one
			scope.raise(tests[i-1].Name, Exposed)
			scope.neighbours = append(scope.neighbours, [2]string{tests[i-1].Name, test.Name})
		}
		if i+1 < len(tests) { // and what the edited test leaves behind may fail the next one
			scope.raise(tests[i+1].Name, Edited)
			scope.neighbours = append(scope.neighbours, [2]string{test.Name, tests[i+1].Name})
		}
	}
	scope.shareWithinGoTests(reference)
	return scope
}

// outermostTests returns the specs and the top-level Go tests that have run, in their order.
func outermostTests(r *suite.SuiteResult) []*suite.TestRun {
	return slices.DeleteFunc(slices.Clone(r.Tests), func(test *suite.TestRun) bool {
		isSubtest := test.Kind != wire.Spec && len(test.Parents) > 0
		return isSubtest || test.Kind == wire.SuiteNode || test.HasSpecs || test.State == wire.Skipped
	})
}

// involvementOfAll returns the involvement that every test has at least, and a clause that says why.
func involvementOfAll(change *races.Change, reference *suite.SuiteResult, tests []*suite.TestRun) (_ Involvement, reason string) {
	hasCluster := slices.ContainsFunc(reference.Tests, func(test *suite.TestRun) bool { return len(test.Operations) > 0 })
	uses := requestsOf(reference, tests)
	for _, f := range change.Functions {
		switch {
		case !hasCluster: // no request shows which tests depend on the function
			return Searched, "the change edits " + f.Name
		case !uses.explain(f, map[*races.CalledFunction]bool{}):
			return Searched, "the changed function " + f.Name + " may affect any test"
		}
	}
	switch {
	case change.AffectsAllTests == "":
		return Unrelated, ""
	case !hasCluster: // only requests have broad trials
		return Searched, change.AffectsAllTests
	}
	return Exposed, change.AffectsAllTests
}

// requestLines holds the lines on the stacks of the requests and cache reads of a run's tests.
type requestLines map[wire.StackLine]bool

// requestsOf leaves out the first test that sends requests, unless it is the only one, because that test may set up all others.
func requestsOf(r *suite.SuiteResult, tests []*suite.TestRun) requestLines {
	var byTest [][]*suite.Operation
	for _, test := range tests {
		var operations []*suite.Operation
		for _, part := range r.Tests {
			if part.IsWithin(test.Name) {
				operations = append(operations, part.Operations...)
			}
		}
		if len(operations) > 0 {
			byTest = append(byTest, operations)
		}
	}
	lines := requestLines{}
	for i, operations := range byTest {
		mayBeSetUp := i == 0 && len(byTest) > 1
		for _, o := range operations {
			if mayBeSetUp && !o.Reconciles {
				continue
			}
			for _, line := range o.Stack {
				lines[line] = true
			}
		}
	}
	return lines
}

// explain reports whether the requests account for all uses of a function: it is on the stack of one, or else each of its callers
// is accounted for. isVisited ends the cycles of recursive functions.
func (lines requestLines) explain(f *races.CalledFunction, isVisited map[*races.CalledFunction]bool) bool {
	if isVisited[f] {
		return true
	}
	isVisited[f] = true
	for line := range lines {
		if contains(f.Lines, line) {
			return true
		}
	}
	isUnexplained := func(caller *races.CalledFunction) bool { return !lines.explain(caller, isVisited) }
	return len(f.Callers) > 0 && !slices.ContainsFunc(f.Callers, isUnexplained)
}

func contains(lines races.ChangedLines, line wire.StackLine) bool {
	return line.File == lines.File && lines.First <= line.Line && line.Line <= lines.Last
}

func (scope *ChangeScope) addWithCallers(functions []*races.CalledFunction) {
	for _, f := range functions {
		file := f.Lines.File
		if !slices.Contains(scope.functions[file], f.Lines) {
			scope.functions[file] = append(scope.functions[file], f.Lines)
			scope.addWithCallers(f.Callers)
		}
	}
}

// isOnStack reports whether a stack passes through a changed function or through one of its callers.
func (scope *ChangeScope) isOnStack(stack []wire.StackLine) bool {
	return slices.ContainsFunc(stack, func(line wire.StackLine) bool {
		return slices.ContainsFunc(scope.functions[line.File], func(lines races.ChangedLines) bool { return contains(lines, line) })
	})
}

// runsChange reports whether a test sends a request, synchronizes or reads the clock on a stack that can meet the change.
func (scope *ChangeScope) runsChange(test *suite.TestRun) bool {
	if slices.ContainsFunc(test.Operations, func(o *suite.Operation) bool { return scope.isOnStack(o.Stack) }) {
		return true
	}
	if test.Sync == nil {
		return false
	}
	synchronizes := slices.ContainsFunc(test.Sync.Places, func(p wire.SurveyedPlace) bool { return scope.isOnStack(p.Stack) })
	return synchronizes || slices.ContainsFunc(test.Sync.Readings, func(r wire.SurveyedReading) bool { return scope.isOnStack(r.Stack) })
}

// Involves reports whether the plan may have a trial for the test with a name.
func (scope *ChangeScope) Involves(test string) bool { return scope.involvement[test] != Unrelated }

func (scope *ChangeScope) raise(test string, to Involvement) {
	scope.involvement[test] = max(scope.involvement[test], to)
}

// shareWithinGoTests gives each subtest the involvement of the Go tests around it, whose code it belongs to or builds on.
func (scope *ChangeScope) shareWithinGoTests(r *suite.SuiteResult) {
	for _, test := range r.Tests {
		if test.Kind == wire.Spec {
			continue
		}
		for _, parent := range test.Parents {
			scope.raise(test.Name, scope.involvement[parent])
		}
	}
}

// JoinNeighbours merges the unit of each edited test with the units of the tests before and after it. A nil scope does nothing.
func (scope *ChangeScope) JoinNeighbours(byName map[string]*TestUnit) {
	if scope == nil {
		return
	}
	for _, pair := range scope.neighbours {
		first := byName[pair[0]]
		second := byName[pair[1]]
		if first == nil || second == nil || first == second {
			continue
		}
		first.Tests = append(first.Tests, second.Tests...)
		first.Points += second.Points
		for name, unit := range byName {
			if unit == second {
				byName[name] = first
			}
		}
	}
}

// InvolvedTests returns the tests that a run needs for the plan, as wire.SearchSettings.Tests. It returns nil if those tests are
// more than half of the reference run, because leaving out the others would then not make up for a second reference run.
func (scope *ChangeScope) InvolvedTests(reference *suite.SuiteResult) []string {
	const overhead = 20 // the cost of a test without any request, in requests
	costOf := func(test *suite.TestRun) int { return overhead + len(test.Operations) }
	byName := UnitsOf(reference, costOf)
	var involved []*SearchedTest
	wholeCost := 0
	for _, test := range reference.Tests {
		if test.Kind == wire.SuiteNode || test.HasSpecs {
			continue
		}
		wholeCost += costOf(test)
		if scope.Involves(test.Name) {
			involved = append(involved, &SearchedTest{Name: test.Name})
		}
	}
	units := UnitsFor(involved, byName)
	cost := 0
	for _, unit := range units {
		cost += unit.Points
	}
	if 2*cost > wholeCost {
		return nil
	}
	return TestsIn(units)
}

// Describe returns a clause that says which faults the plan holds.
func (scope *ChangeScope) Describe(reference *suite.SuiteResult) string {
	tests := outermostTests(reference)
	if scope.everyTest == Searched {
		return fmt.Sprintf("all faults of %s, because %s", countTests(len(tests)), scope.reason)
	}
	counts := map[Involvement]int{}
	for _, test := range tests {
		highest := Unrelated
		for _, part := range reference.Tests {
			if part.IsWithin(test.Name) {
				highest = max(highest, scope.involvement[part.Name])
			}
		}
		counts[highest]++
	}
	var parts []string
	if n := counts[Edited]; n > 0 {
		parts = append(parts, "all faults of "+countTests(n)+" that the change adds or edits, or that follow one")
	}
	if n := counts[RunsChange]; n > 0 {
		parts = append(parts, "the faults that can meet the changed functions in "+countTests(n))
	}
	if scope.everyTest == Exposed {
		parts = append(parts, fmt.Sprintf("the broad faults of %s, because %s", countTests(len(tests)), scope.reason))
	}
	if parts == nil {
		return "no fault, because the change edits no test that runs"
	}
	return strings.Join(parts, "; and ")
}

func countTests(n int) string {
	if n == 1 {
		return "1 test"
	}
	return fmt.Sprint(n, " tests")
}
