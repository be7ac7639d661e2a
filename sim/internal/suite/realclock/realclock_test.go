package realclock

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	midnight = time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	noon     = midnight.Add(12 * time.Hour)
	subject  = wire.Test{Kind: wire.GoTest, Name: "TestSubject"}
	other    = wire.Test{Kind: wire.GoTest, Name: "TestOther"}
)

// A behaviour says whether the subject passes in a run.
type behaviour func(suite.Invocation) bool

func always(passes bool) behaviour { return func(suite.Invocation) bool { return passes } }

func isCharged(c suite.Invocation) bool    { return c.Computing == wire.ChargesComputing }
func isFree(c suite.Invocation) bool       { return !isCharged(c) }
func isAfternoon(c suite.Invocation) bool  { return c.Start.After(noon) }
func isMorning(c suite.Invocation) bool    { return !isAfternoon(c) }
func isFirstRun(c suite.Invocation) bool   { return c.IsFirstRun() }
func isControlRun(c suite.Invocation) bool { return !c.IsFirstRun() }
func followsOther(c suite.Invocation) bool { return c.Plan == nil }

func resultOf(passes behaviour, c suite.Invocation) *suite.SuiteResult {
	r := &suite.SuiteResult{Begun: []wire.Test{other, subject}, Successes: []wire.Test{other}}
	if !passes(c) {
		r.ExitCode = 1
		r.Failures = []suite.FailedTest{{Test: subject}}
		return r
	}
	r.Successes = append(r.Successes, subject)
	if slices.Contains(c.Control, subject) {
		r.ControlPasses = []wire.Test{subject}
	}
	return r
}

func reasonsOf(r *suite.SuiteResult) (reasons []wire.RemarkKind) {
	for _, l := range r.Lacks {
		reasons = append(reasons, l.Remarks[0].Kind)
	}
	return reasons
}

func TestControlRuns(t *testing.T) {
	for name, c := range map[string]struct {
		passes                behaviour
		timesWork, hasOwnDate bool
		want                  []wire.RemarkKind
		runs                  int
	}{
		"an ordinary pass costs no run":        {passes: always(true)},
		"a true failure costs one short run":   {passes: always(false), runs: 1},
		"a generous budget":                    {passes: always(true), timesWork: true, runs: 1},
		"a timed test that needs another test": {passes: followsOther, timesWork: true, runs: 2},
		"a fresh token":                        {passes: isAfternoon, want: []wire.RemarkKind{wire.DateDecides}, runs: 4},
		"a date that the user has chosen":      {passes: isAfternoon, hasOwnDate: true, runs: 1},
		"a duration that must not be 0":        {passes: isCharged, want: []wire.RemarkKind{wire.ComputingDecides}, runs: 4},
		"a broken budget":                      {passes: isFree, timesWork: true, want: []wire.RemarkKind{wire.ComputingDecides}, runs: 4},
		"a failure that leaves its own remedy": {passes: isControlRun, runs: 3},
		"a timed test that passes only once":   {passes: isFirstRun, timesWork: true, want: []wire.RemarkKind{wire.ComputingUnchecked}, runs: 3},
	} {
		t.Run(name, func(t *testing.T) {
			first := suite.Invocation{Options: suite.Options{Start: midnight, StartsToday: !c.hasOwnDate}}
			r := resultOf(c.passes, first)
			if c.timesWork {
				r.TimedWork = []wire.Test{subject}
			}
			runs := 0
			run := func(_ context.Context, control suite.Invocation) (*suite.SuiteResult, error) {
				runs++
				return resultOf(c.passes, control), nil
			}
			Check(t.Context(), run, first, r, noon)
			if diff := cmp.Diff(c.want, reasonsOf(r)); diff != "" {
				t.Errorf("the reasons for no verdict (-want +got):\n%s", diff)
			}
			if runs != c.runs {
				t.Errorf("expected %d control runs, found %d", c.runs, runs)
			}
		})
	}
}

func TestControlRunsForTheDate(t *testing.T) {
	for name, c := range map[string]struct {
		passes                              behaviour
		ignoresClock, timesWork, hasOwnDate bool
		want                                []wire.RemarkKind
		runs                                int
	}{
		"a test that reads no clock":         {passes: isMorning, ignoresClock: true},
		"a sound test":                       {passes: always(true), runs: 1},
		"an expired token":                   {passes: isMorning, want: []wire.RemarkKind{wire.DateDecides}, runs: 2},
		"a date that the user has chosen":    {passes: isMorning, hasOwnDate: true},
		"a test that passes only once":       {passes: isFirstRun, runs: 2},
		"a failure, which Check has judged":  {passes: always(false)},
		"timed work, which Check has judged": {passes: always(true), timesWork: true},
	} {
		t.Run(name, func(t *testing.T) {
			first := suite.Invocation{Options: suite.Options{Start: midnight, StartsToday: !c.hasOwnDate}}
			r := resultOf(c.passes, first)
			if !c.ignoresClock {
				r.MayUseDate = []wire.Test{subject, subject} // as under -count=2
			}
			if c.timesWork {
				r.TimedWork = []wire.Test{subject}
			}
			runs := 0
			run := func(_ context.Context, control suite.Invocation) (*suite.SuiteResult, error) {
				runs++
				return resultOf(c.passes, control), nil
			}
			CheckDate(t.Context(), run, first, r, noon)
			if diff := cmp.Diff(c.want, reasonsOf(r)); diff != "" {
				t.Errorf("the reasons for no verdict (-want +got):\n%s", diff)
			}
			if runs != c.runs {
				t.Errorf("expected %d control runs, found %d", c.runs, runs)
			}
		})
	}
}

func TestWithoutAControlRunAFailureStandsAndAPassDoesNot(t *testing.T) {
	refuse := func(context.Context, suite.Invocation) (*suite.SuiteResult, error) { return nil, errors.New("refused") }
	for passes, want := range map[bool][]wire.RemarkKind{false: nil, true: {wire.ComputingUnchecked}} {
		r := resultOf(always(passes), suite.Invocation{})
		r.TimedWork = []wire.Test{subject}
		Check(t.Context(), refuse, suite.Invocation{}, r, noon)
		if diff := cmp.Diff(want, reasonsOf(r)); diff != "" {
			t.Errorf("passes %v (-want +got):\n%s", passes, diff)
		}
	}
}

func TestAFailureOutsideTheTestsIsCheckedToo(t *testing.T) {
	run := func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if isAfternoon(c) {
			return &suite.SuiteResult{}, nil
		}
		return &suite.SuiteResult{ExitCode: 1}, nil
	}
	r := &suite.SuiteResult{ExitCode: 1}
	Check(t.Context(), run, suite.Invocation{Options: suite.Options{Start: midnight, StartsToday: true}}, r, noon)
	if r.LackOf(wire.Test{}) == "" {
		t.Errorf("expected a lack outside the tests, found %v", r.Lacks)
	}
}

func TestAControlRunThatMissesATimerConfirmsNothing(t *testing.T) {
	for _, passes := range []bool{true, false} {
		run := func(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			r := resultOf(always(passes), c)
			r.MissedTimers = []wire.Test{subject}
			return r, nil
		}
		r := resultOf(always(passes), suite.Invocation{})
		r.TimedWork = []wire.Test{subject}
		Check(t.Context(), run, suite.Invocation{}, r, noon)
		if diff := cmp.Diff([]wire.RemarkKind{wire.ComputingUnchecked}, reasonsOf(r)); diff != "" {
			t.Errorf("passes %v (-want +got):\n%s", passes, diff)
		}
	}
}
