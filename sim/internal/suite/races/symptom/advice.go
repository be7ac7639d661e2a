package symptom

import (
	"context"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// AdviceOf returns the advice of one run, without races.
func AdviceOf(r *suite.SuiteResult, m suite.Module) (all []races.ControllerAdvice) {
	add := func(kind, place, conduct string) {
		frame := callstack.Parse(m.Relative(place))
		c := races.ControllerAdvice{Kind: kind, Place: wire.StackLine{File: frame.File, Line: frame.Line}}
		c.Text = conduct + " at " + c.Place.String()
		if place == "" {
			c.Text = conduct + " at a line of a library"
		}
		all = append(all, c)
	}
	for _, l := range r.Loops {
		add(races.HotLoop, l.Place, fmt.Sprintf("the controller %q reconciles %s in a loop: each pass writes", l.Queue, l.Key))
	}
	for _, f := range r.UnthrottledRetries {
		add(races.NoBackOff, f.String(), "a controller retries a failed write without back-off")
	}
	for _, p := range r.Panics {
		add(races.RecoveredPanic, p.Place, fmt.Sprintf("a controller recovers from the panic %q", p.Value))
	}
	return all
}

// IDOfAdvice digests the kind of the advice and the text of its line.
func IDOfAdvice(c races.ControllerAdvice, s *suite.BuiltSuite) string {
	return ids.OfMistake("suite advice", c.Place.File, c.Kind+" "+races.TextOf(s, c.Place))
}

// FailureOfAdvice returns the failure that stands in for the conduct.
func FailureOfAdvice(c races.ControllerAdvice) *wire.FailedAssertion {
	f := &wire.FailedAssertion{Message: c.Text, Place: c.Place}
	if c.Place.File != "" {
		f.Stack = []wire.StackLine{c.Place}
	}
	return f
}

// AdviceIn returns the conduct that a race advises on as a failure, or nil if a run does not show that conduct.
func AdviceIn(r *suite.SuiteResult, s *suite.BuiltSuite, race *races.Race) *wire.FailedAssertion {
	for _, c := range AdviceOf(r, s.Module) {
		if c.Kind != race.Advice {
			continue
		}
		// A fix that does not work may still have changed the line that the ID digests.
		if c.Place == race.Cause || IDOfAdvice(c, s) == race.ID {
			return FailureOfAdvice(c)
		}
	}
	return nil
}

// seekingAdvice returns a runner in whose results the last test of the plan fails if the run shows the conduct that a race
// advises on. Shrinking and timelines then treat that conduct like any failure.
func seekingAdvice(run suite.CaseRunner, s *suite.BuiltSuite, race *races.Race) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := run(ctx, withCleanUp(c))
		if err != nil {
			return nil, err
		}
		test := r.Test(c.Plan.Until)
		if failure := AdviceIn(r, s, race); failure != nil && test != nil && test.State != wire.Skipped {
			test.State = wire.Failed
			test.Failure = failure
		}
		return r, nil
	}
}
