package confirm

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestRaceVerdicts(t *testing.T) {
	failure := func(innermost int) *wire.FailedAssertion {
		return &wire.FailedAssertion{Place: wire.StackLine{File: "a_test.go", Line: 7}, Stack: []wire.StackLine{{File: "a_test.go", Line: innermost}}}
	}
	late := wire.Fault{Test: "spec", Point: "test: get Pod #1", Delay: time.Millisecond}
	applied := []wire.RealEvent{{Test: late.Test, Applied: late.Point}}
	results := map[string]*realrun.RealResult{
		"pass":   {State: wire.Passed, Reports: applied},
		"miss":   {State: wire.Passed},
		"same":   {State: wire.Failed, Reports: applied, Failure: failure(7)},
		"other":  {State: wire.Failed, Reports: applied, Failure: failure(30)},
		"absent": {Reports: []wire.RealEvent{{Test: "BeforeSuite", Failure: failure(7)}}},
	}
	ordered := func(s races.Schedule) func(*trial) {
		return func(t *trial) { t.faults, t.lacks = nil, lacksOf(&suite.BuiltSuite{}, s) }
	}
	for _, c := range []struct {
		runs     string
		change   func(*trial)
		want     RealVerdict
		evidence string
	}{
		{"pass same", nil, Confirmed, "with the saved faults: the test fails at a_test.go:7, as in"},
		{"same pass pass same", nil, Confirmed, "with longer delays: the test fails at a_test.go:7, as in the finding\n  applied: a delay of 33ms"},
		{"pass miss other pass", nil, NotConfirmed, "in a_test.go:30, which is another failure"},
		{"pass miss miss miss", nil, Untried, "never applied: a delay of 1ms at test: get Pod #1"},
		{"pass miss miss miss", func(t *trial) { t.failsInSimulation = false }, NotConfirmed, "after a fix"},
		{"same same same", nil, Untried, "even without faults"},
		{"absent", nil, Untried, `"BeforeSuite" fails at a_test.go:7`},
		{"pass pass pass", ordered(races.Schedule{Seed: 1, Goroutines: 5}), Untried, "order of goroutines cannot be imposed"},
		{"pass same", ordered(races.Schedule{Seed: 2}), Confirmed, "seed 2 cannot be imposed"},
	} {
		runs := strings.Fields(c.runs)
		tr := &trial{Options: &Options{Notify: func(render.Notice) {}}, faults: []wire.Fault{late}, expected: *failure(7), failsInSimulation: true}
		tr.run = func([]wire.Fault) (r *realrun.RealResult, _ error) {
			r, runs = results[runs[0]], runs[1:]
			return r, nil
		}
		if c.change != nil {
			c.change(tr)
		}
		var got Confirmation
		if err := got.endWith(tr.decide(&got)); err != nil {
			t.Fatal(err)
		}
		if got.Verdict != c.want || len(runs) > 0 || !strings.Contains(strings.Join(got.Evidence, "\n"), c.evidence) {
			t.Errorf("%s: want %q with %q, got %q with %q before the runs %v", c.runs, c.want, c.evidence, got.Verdict, got.Evidence, runs)
		}
	}
}

func TestRaceDelaysStayWithinTheLimitOfTheTest(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		saved []wire.Fault
		waits wire.Waits
		want  string
	}{
		{[]wire.Fault{{Delay: 2 * ms}}, wire.Waits{}, "[2ms 36ms 306ms]"},
		{[]wire.Fault{{LateReply: 2 * ms}}, wire.Waits{ShortestLimit: time.Minute, LongestInterval: time.Second}, "[2ms 36ms 1.206s]"},
		{[]wire.Fault{{Delay: 200 * ms}}, wire.Waits{ShortestLimit: time.Second}, "[200ms 300ms 300ms]"},
		{[]wire.Fault{{Delay: 900 * ms}}, wire.Waits{ShortestLimit: time.Second}, "[900ms 900ms 900ms]"},
		{slices.Repeat([]wire.Fault{{Delay: ms}}, 10), wire.Waits{ShortestLimit: time.Second}, "[1ms 33ms 65ms]"},
		{[]wire.Fault{{Status: 500}}, wire.Waits{}, "[0s 0s 0s]"},
	} {
		var got []time.Duration
		for _, faults := range attemptsOf(c.saved, c.waits) {
			got = append(got, faults[0].Delay+faults[0].LateReply)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%+v with %+v: want %s, got %v", c.saved[0], c.waits, c.want, got)
		}
	}
}
