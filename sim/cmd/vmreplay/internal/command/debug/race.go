package debug

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A raceTarget is the finding of a suite, or a test of a plain run. The user gets its process when one of its operations
// returns.
type raceTarget struct {
	// name begins each error. ifUnlike is the remedy if the build for a debugger behaves differently.
	name, ifUnlike string
	suite          *suite.BuiltSuite
	runner         suite.CaseRunner
	// invocation returns the run with the suite's present binary, and view reads the result of that run.
	invocation func() suite.Invocation
	view       func(*suite.SuiteResult) (*racefile.View, error)
	// cause is the zero value for a plain run. ifPassing chooses the stop of a test that passes.
	cause     wire.StackLine
	ifPassing func(*racefile.View) (raceStop, error)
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
func PrepareRace(ctx context.Context, o Options, f *racefile.RaceFile, build launch.Options) (_ *Replay, err error) {
	r, err := newReplay(o)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	race := &f.Race
	t := &raceTarget{name: "finding " + race.ID, cause: race.Cause, ifUnlike: "vmreplay run " + race.ID + " --repeat 10 shows whether it is deterministic"}
	if t.suite, r.release, err = launch.Open(ctx, f, build); err != nil {
		return nil, err
	}
	t.runner = symptom.RunnerFor(t.suite, race, execute.Simulate(o.T))
	t.invocation = func() suite.Invocation { return racefile.ViewInvocation(t.suite, race) }
	t.view = func(result *suite.SuiteResult) (*racefile.View, error) {
		return racefile.NewView(t.suite, race, result)
	}
	t.ifPassing = func(*racefile.View) (raceStop, error) {
		return raceStop{}, fmt.Errorf("%s: expected a run that fails, found that the test passes: the race may be fixed. To stop in this run anyway, name a step with --at", t.name)
	}
	normal, err := racefile.Replay(ctx, execute.Simulate(o.T), t.suite, race)
	if err != nil {
		return nil, err
	}
	return r, t.prepare(ctx, r, normal, build)
}

// prepare builds the suite for a debugger, and sets the stop. normal is the run of the usual build.
func (t *raceTarget) prepare(ctx context.Context, r *Replay, normal *racefile.View, build launch.Options) (err error) {
	if _, err := t.choose(normal, r.options.At); err != nil { // before the slow build
		return err
	}
	r.target = t
	r.Hash = normal.Run.Hash
	r.Unapplied = normal.Unapplied()
	if r.dir, err = os.MkdirTemp("", "vmreplay-debug"); err != nil {
		return err
	}
	fmt.Fprintln(build.Stderr, "building the suite's module with debug information")
	// Without optimization a program allocates other maps, which shifts its random numbers. A finding may depend on those.
	for _, gcflags := range []string{"-N -l", ""} {
		if t.suite.Binary, err = buildSuite(ctx, t.suite, build.Args, gcflags, r.dir); err != nil {
			return err
		}
		if isAlike, err := t.rehearse(ctx, r, normal); isAlike || err != nil {
			return err
		}
	}
	return fmt.Errorf("%s: expected the test to end in the same way when it is built for a debugger, found that it does not: %s", t.name, t.ifUnlike)
}

// choose returns where a run stops.
func (t *raceTarget) choose(v *racefile.View, at string) (raceStop, error) {
	switch {
	case !v.Run.HasVerdict():
		return raceStop{}, fmt.Errorf("%s: expected a run that ends, found one that gets stuck: %s", t.name, v.Run.Detail)
	case at != "":
		return rowAt(v, at)
	case v.Test.Failure == nil:
		return t.ifPassing(v)
	case stopsAtLines(v):
		return racingLines(v)
	}
	return causeOf(v, t.cause)
}

// rehearse runs the build for the debugger without one. If the test ends as in the normal run, it sets the stop.
func (t *raceTarget) rehearse(ctx context.Context, r *Replay, normal *racefile.View) (isAlike bool, _ error) {
	c := t.invocation()
	c.Debugger = &suite.Debugger{}
	result, err := t.runner(ctx, c)
	if err != nil {
		return false, err
	}
	v, err := t.view(result)
	if err != nil {
		return false, err
	}
	if result.Hash != r.Hash {
		if r.options.At != "" || !endAlike(v.Test, normal.Test) {
			return false, nil
		}
		r.Hash = result.Hash
		r.Drift = "the test ends in the same way, but names or the order of steps differ from those of vmreplay show"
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

// endAlike reports whether two runs of a test both pass, or fail at the same line.
func endAlike(a, b *suite.TestRun) bool {
	if a.Failure == nil || b.Failure == nil {
		return a.Failure == b.Failure
	}
	return a.Failure.Place == b.Failure.Place
}

func (t *raceTarget) run(pause func(pid int), output io.Writer) (SessionEnd, error) {
	c := t.invocation()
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
