package plainrun

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// repeatedFlags change a run, although a search leaves them out.
var repeatedFlags = strings.Fields("test.count test.parallel test.timeout ginkgo.timeout ginkgo.parallel.process ginkgo.parallel.total ginkgo.parallel.host")

// plainInvocation returns the plain run without the flags that name its files, whose folders may be gone.
func (s *TracedSuite) plainInvocation() suite.Invocation {
	var args suite.Args
	for _, name := range repeatedFlags {
		if value := s.Args.Value(name); value != "" {
			args = append(args, "-"+name+"="+value)
		}
	}
	return suite.Invocation{Options: s.Options, Binary: s.Binary, Args: append(args, s.SearchArgs()...), Dir: s.Dir, Env: s.Env, Module: s.Module}
}

// repetition returns a run that lasts until the awaited tests have ended, and records the steps of the shown ones. It
// starts at the first test, because a test may depend on those before it.
func (s *TracedSuite) repetition(awaited, shown []*ChosenTest) suite.Invocation {
	c := s.plainInvocation().Repetition(&suite.SuiteResult{Begun: s.Begun})
	c.Plan.KeepsPassed = true
	c.Plan.Shown = []string{}
	for _, t := range shown {
		c.Plan.Shown = append(c.Plan.Shown, t.Name)
	}
	if s.Ending != suite.Finished { // a crash is reported after the end of its test
		return c
	}
	for _, test := range s.Tests {
		if slices.ContainsFunc(awaited, func(t *ChosenTest) bool { return t.Name == test.Name }) {
			c.Control = append(c.Control, test.Test)
		}
	}
	return c
}

// Invocation returns the run that View needs. The suite must have its binary.
func (t *ChosenTest) Invocation() suite.Invocation {
	only := []*ChosenTest{t}
	return t.Suite.repetition(only, only)
}

// View returns the test's part of a repetition.
func (t *ChosenTest) View(r *suite.SuiteResult) (*racefile.View, error) {
	if r.Ending == suite.Interrupted {
		return nil, context.Canceled
	}
	test := r.Test(t.Name)
	if test == nil || test.State == wire.Skipped {
		return nil, fmt.Errorf("trace %s: expected %s to run the test %q again, found that %s: set the variables of the first run, or run vmreplay test again with --report html=FILE",
			t.Trace, t.Suite.Package(), t.Name, whyAbsent(r))
	}
	if test.Failure == nil {
		test.Failure = t.Suite.failureWithoutAssertion(r, test)
	}
	if test.State == wire.Running && test.End == 0 {
		test.End = r.Elapsed
	}
	return racefile.ViewOfTest(&t.Suite.BuiltSuite, r, test), nil
}

func whyAbsent(r *suite.SuiteResult) string {
	switch {
	case len(r.Missing) > 0:
		return r.Missing.Explain()
	case len(r.Failures) > 0:
		return fmt.Sprintf("it does not run after %q has failed", r.Failures[0].Name)
	}
	return "it is skipped or renamed, or that the suite ends before it"
}

// failureWithoutAssertion returns what else would fail a test in a plain run, or nil.
func (s *TracedSuite) failureWithoutAssertion(r *suite.SuiteResult, test *suite.TestRun) *wire.FailedAssertion {
	for _, race := range r.DataRaces {
		if race.Test != nil && race.Test.IsWithin(test.Name) {
			return race.Failure
		}
	}
	if test.State == wire.Failed {
		return &wire.FailedAssertion{Message: "a part of the test fails"}
	}
	if test.State != wire.Running || r.Ending != suite.TimedOut {
		return nil
	}
	f := &wire.FailedAssertion{Message: "-timeout passes in virtual time"}
	if len(r.Places) == 1 { // with several tests, it is unknown whose each place is
		place := callstack.Parse(r.Places[0])
		f.Place = wire.StackLine{File: s.Module.Relative(place.File), Line: place.Line}
		f.Stack = []wire.StackLine{f.Place}
	}
	return f
}

// Repeat runs the suite until the test has ended.
func (t *ChosenTest) Repeat(ctx context.Context, run suite.CaseRunner) (*racefile.View, error) {
	r, err := run(ctx, t.Invocation())
	if err != nil {
		return nil, err
	}
	return t.View(r)
}

// Explain adds the explanation of a view's failure, if the test has none. That takes another run, because the view lacks
// what earlier tests have done to the objects.
func (t *ChosenTest) Explain(ctx context.Context, bubbles *testing.T, v *racefile.View) error {
	if t.Explanation != nil || v.Test.Failure == nil || v.Test.Failure.DataRace != nil || len(v.Test.Operations) == 0 {
		return nil
	}
	first := &suite.SuiteResult{Begun: t.Suite.Begun}
	r, err := repeat.Record(ctx, bubbles, t.Suite.plainInvocation(), first, []suite.FailedTest{{Test: v.Test.Test}}, false)
	if err != nil {
		return err
	}
	t.Explanation = explain.Failure(r, r.Test(t.Name)).Lines()
	return ctx.Err()
}

// Difference says how the verdict of a repetition differs from that of the plain run, or returns "".
func (t *ChosenTest) Difference(v *racefile.View) string {
	passes := v.Test.State == wire.Passed && v.Test.Failure == nil
	const causes = ": the code, a variable or a file differs, or the verdict depends on the order of goroutines, which recording can change"
	switch {
	case !v.Run.HasVerdict() && v.Test.State == wire.Running && t.Suite.Ending < suite.Hung:
		return "the recorded repetition has ended before the test: " + v.Run.Detail
	case passes && t.State != wire.Passed:
		return "the test failed in trace " + t.Trace + ", and passes in this repetition" + causes
	case !passes && t.State == wire.Passed:
		return "the test passed in trace " + t.Trace + ", and fails in this repetition" + causes
	}
	return ""
}
