package races

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/run/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A Caution is about a controller's conduct that no test has objected to. It fails nothing.
type Caution struct {
	// Kind and Place identify the advice. Kind is one of AdviceKinds, or a missing capability.
	Kind  string
	Place wire.StackLine
	Text  string
	// Race, if set, replays the conduct. It has a whole run, which Finish shrinks, so advice costs the search no time.
	Race *Race
}

const (
	hotLoop        = "hot loop"
	noBackOff      = "no back-off"
	recoveredPanic = "recovered panic"
)

// AdviceKinds lists the values of Race.Advice, which are stored in files.
var AdviceKinds = []string{hotLoop, noBackOff, recoveredPanic}

// cautionsOf returns the advice of one run, without races.
func cautionsOf(r *suite.SuiteResult, m suite.Module) (all []Caution) {
	add := func(kind, place, conduct string) {
		frame := callstack.Parse(m.Relative(place))
		c := Caution{Kind: kind, Place: wire.StackLine{File: frame.File, Line: frame.Line}}
		c.Text = conduct + " at " + c.Place.String()
		if place == "" {
			c.Text = conduct + " at a line of a library"
		}
		all = append(all, c)
	}
	for _, l := range r.Loops {
		add(hotLoop, l.Place, fmt.Sprintf("the controller %q reconciles %s in a loop: each pass writes", l.Queue, l.Key))
	}
	for _, f := range r.UnthrottledRetries {
		add(noBackOff, f.String(), "a controller retries a failed write without back-off")
	}
	for _, p := range r.Panics {
		add(recoveredPanic, p.Place, fmt.Sprintf("a controller recovers from the panic %q", p.Value))
	}
	return all
}

// noteAdvice adds the new advice of a round to the report.
func noteAdvice(s *search, of round, r *suite.SuiteResult) {
	for _, c := range cautionsOf(r, s.Suite.Module) {
		if slices.ContainsFunc(s.Advice, func(known Caution) bool { return known.Kind == c.Kind && known.Place == c.Place }) {
			continue
		}
		if tests := testsThatRan(r); len(tests) > 0 {
			whole := Schedule{Seed: of.seed, Goroutines: of.plan.Goroutines, Entries: entriesFor(tests, r)}
			c.Race = unfinishedRace(s, tests[len(tests)-1].Test, c.failure(), whole)
			c.Race.ID = c.idIn(s.Suite)
			c.Race.Class = ControllerBug
			c.Race.Advice = c.Kind
		}
		s.Advice = append(s.Advice, c)
	}
}

// testsThatRan returns the specs and Go tests of a run with which a schedule can end.
func testsThatRan(r *suite.SuiteResult) []*suite.TestRun {
	return slices.DeleteFunc(slices.Clone(r.Tests), func(t *suite.TestRun) bool {
		return t.Kind == wire.SuiteNode || t.HasSpecs || t.State == wire.Skipped
	})
}

// entriesFor returns some tests of a run and the tests around them, with the faults that they have had.
func entriesFor(some []*suite.TestRun, r *suite.SuiteResult) (entries []FaultedTest) {
	for _, t := range r.Tests {
		if slices.ContainsFunc(some, func(wanted *suite.TestRun) bool { return wanted == t || slices.Contains(wanted.Parents, t.Name) }) {
			entries = append(entries, FaultedTest{t.Name, t.Faults})
		}
	}
	return entries
}

func (c Caution) idIn(s *BuiltSuite) string {
	return ids.OfMistake("suite advice", c.Place.File, c.Kind+" "+s.textOf(c.Place))
}

func (c Caution) failure() *wire.FailedAssertion {
	f := &wire.FailedAssertion{Message: c.Text, Place: c.Place}
	if c.Place.File != "" {
		f.Stack = []wire.StackLine{c.Place}
	}
	return f
}

// adviceIn returns the conduct that a race advises on as a failure, or nil if a run does not show that conduct.
func adviceIn(r *suite.SuiteResult, s *BuiltSuite, race *Race) *wire.FailedAssertion {
	for _, c := range cautionsOf(r, s.Module) {
		if c.Kind != race.Advice {
			continue
		}
		// A fix that does not work may still have changed the line that the ID digests.
		if c.Place == race.Cause || c.idIn(s) == race.ID {
			return c.failure()
		}
	}
	return nil
}

// seekingAdvice returns a runner in whose results the last test of the plan fails if the run shows the conduct that a race
// advises on. Shrinking and timelines then treat that conduct like any failure.
func seekingAdvice(run CaseRunner, s *BuiltSuite, race *Race) CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := run(ctx, withCleanUp(c))
		if err != nil {
			return nil, err
		}
		test := r.Test(c.Plan.Until)
		if failure := adviceIn(r, s, race); failure != nil && test != nil && test.State != wire.Skipped {
			test.State = wire.Failed
			test.Failure = failure
		}
		return r, nil
	}
}
