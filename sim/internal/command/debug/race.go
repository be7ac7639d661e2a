package debug

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A raceTarget is the finding of a suite. The user gets its process when one of its operations returns.
type raceTarget struct {
	suite  *races.BuiltSuite
	race   *races.Race
	runner races.CaseRunner
	// call is that operation, and line its innermost one.
	call suite.OriginCall
	line wire.StackLine
	// lines, if set, replace that operation: see stopsAtLines.
	lines []wire.StackLine
}

// A raceStop is either one operation, with the reason for it, or lines.
type raceStop struct {
	row   *racefile.Row
	why   string
	lines []wire.StackLine
}

// PrepareRace is like Prepare, for the finding of a suite. Of the options it uses T, At and Listen.
func PrepareRace(ctx context.Context, o Options, f *racefile.RaceFile, build gotest.Options) (_ *Replay, err error) {
	r, err := newReplay(o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	t := &raceTarget{race: &f.Race, runner: races.Simulate(o.T)}
	if t.suite, r.release, err = gotest.Open(ctx, f, build); err != nil {
		return nil, err
	}
	normal, err := racefile.Replay(ctx, t.runner, t.suite, t.race)
	t.runner = t.suite.RunnerFor(t.race, t.runner)
	if err != nil {
		return nil, err
	}
	if _, err := t.choose(normal, o.At); err != nil { // before the slow build
		return nil, err
	}
	r.target, r.Hash, r.Unapplied = t, normal.Run.Hash, normal.Unapplied()
	if r.dir, err = os.MkdirTemp("", "vmreplay-debug"); err != nil {
		return nil, err
	}
	fmt.Fprintln(build.Stderr, "building the suite's module with debug information")
	// Without optimization a program allocates other maps, which shifts its random numbers. A finding may depend on those.
	for _, gcflags := range []string{"-N -l", ""} {
		if t.suite.Binary, err = buildSuite(ctx, t.suite, build.Args, gcflags, r.dir); err != nil {
			return nil, err
		}
		if isAlike, err := t.rehearse(ctx, r, normal); isAlike || err != nil {
			return r, err
		}
	}
	return nil, fmt.Errorf("finding %s: expected the test to end in the same way when it is built for a debugger, found that it does not: vmreplay run %[1]s --repeat 10 shows whether it is deterministic", t.race.ID)
}

// choose returns where a run stops.
func (t *raceTarget) choose(v *racefile.View, at string) (raceStop, error) {
	switch {
	case !v.Run.HasVerdict():
		return raceStop{}, fmt.Errorf("finding %s: expected a run that ends, found one that gets stuck: %s", t.race.ID, v.Run.Detail)
	case at != "":
		return rowAt(v, at)
	case v.Test.Failure == nil:
		return raceStop{}, fmt.Errorf("finding %s: expected a run that fails, found that the test passes: the race may be fixed. To stop in this run anyway, name a step with --at", t.race.ID)
	case stopsAtLines(v):
		return racingLines(v)
	}
	return causeOf(v, t.race.Cause)
}

// rehearse runs the build for the debugger without one. If the test ends as in the normal run, it sets the stop.
func (t *raceTarget) rehearse(ctx context.Context, r *Replay, normal *racefile.View) (isAlike bool, _ error) {
	c := racefile.ViewInvocation(t.suite, t.race)
	c.Debugger = &suite.Debugger{}
	result, err := t.runner(ctx, c)
	if err != nil {
		return false, err
	}
	v, err := racefile.NewView(t.suite, t.race, result)
	if err != nil {
		return false, err
	}
	if result.Hash != r.Hash {
		if r.options.At != "" || v.Test.Failure == nil || v.Test.Failure.Place != normal.Test.Failure.Place {
			return false, nil
		}
		r.Hash, r.Drift = result.Hash, "the test fails at the same line, but names or the order of steps differ from those of vmreplay show"
	}
	stop, err := t.choose(v, r.options.At)
	if err != nil {
		return false, err
	}
	if row := stop.row; row != nil {
		t.call = c.Debugger.CallOf(row.Operation)
		t.line = row.Stack()[0]
		r.Stop = Stop{Place: t.line.String() + " " + t.line.Function, At: row.At, Why: "right after " + rowText(v, row) + stop.why}
	} else {
		t.lines = stop.lines
		r.Stop = Stop{Place: describeLines(stop.lines), At: v.Test.Start, Why: "whenever a goroutine comes to this code"}
	}
	for _, row := range v.Rows {
		if text := row.Fault(); text != "" {
			r.Stop.Faults = append(r.Stop.Faults, rowText(v, row)+" "+text)
		}
	}
	return true, r.delve.supports(c.Debugger.GoVersion)
}

func (t *raceTarget) run(pause func(pid int), output io.Writer) (SessionEnd, error) {
	c := racefile.ViewInvocation(t.suite, t.race)
	c.Debugger, c.Stuck, c.Stdout, c.Stderr = &suite.Debugger{Pause: pause, Call: t.call}, forever, output, output
	result, err := t.runner(context.Background(), c) // a session ends the run by killing its process
	if err != nil {
		return SessionEnd{}, err
	}
	return SessionEnd{Finished: result.HasVerdict(), Hash: result.Hash}, nil
}

func (t *raceTarget) setStop(conn net.Conn, resume func()) error {
	if err := call(conn, "State", fields{}, nil); err != nil { // Delve answers once it has attached
		return err
	}
	if t.lines != nil {
		return breakAtLines(conn, t.suite.Module, t.lines)
	}
	resume()
	stop, err := approach(conn, t.suite.Module, t.line, t.call.Skip)
	if err != nil {
		return err
	}
	return setBreakpoint(conn, stop)
}
