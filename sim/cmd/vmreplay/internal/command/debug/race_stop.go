package debug

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// canStopAt reports whether a row is a request or read that returns to the suite's module before the run ends.
func canStopAt(v *racefile.View, r *racefile.Row) bool {
	if r.Operation == nil || len(r.Stack()) == 0 || r.Operation.At == 0 {
		return false
	}
	late, _ := r.Operation.Fault.Effect.(fault.LateReply)
	return fault.LateReply(v.Run.Elapsed-r.At) >= late
}

// causeOf chooses the operation at which a failing run stops, and says why.
func causeOf(v *racefile.View, cause wire.StackLine) (raceStop, error) {
	for _, choice := range []struct {
		why string
		is  func(*racefile.Row) bool
	}{
		{"the cause of the finding", func(r *racefile.Row) bool { return r.Side != 0 && r.Stack()[0].String() == cause.String() }},
		{"the request that its fault fails", func(r *racefile.Row) bool { return suite.IsError(r.Operation.Fault) }},
		{"one of the operations that race", func(r *racefile.Row) bool { return r.Side != 0 && cause != v.Test.Failure.Place }},
		{"the test's last operation before it fails", func(r *racefile.Row) bool { return r.Operation.ByTest() }},
		{"the last operation before the test fails", func(*racefile.Row) bool { return true }},
	} {
		for _, r := range slices.Backward(v.Rows) {
			if canStopAt(v, r) && choice.is(r) {
				return raceStop{row: r, why: ", which is " + choice.why}, nil
			}
		}
	}
	return raceStop{}, errors.New("expected a request or a read from a cache to stop at, found that the test fails before the first: vmreplay show prints its message")
}

// rowAt returns the operation that Options.At names or, if that does not return to the suite's code, the next one that does.
// Each test counts its own decision points, so a name is one of the last test.
func rowAt(v *racefile.View, at string) (raceStop, error) {
	all, rows := v.Unfolded(), v.Rows
	if _, err := strconv.Atoi(at); err != nil {
		rows = slices.DeleteFunc(slices.Clone(all), func(r *racefile.Row) bool { return r.Test != nil && r.Test != v.Test })
	}
	var steps []engine.Step
	for _, r := range rows {
		steps = append(steps, engine.Step{Point: r.Name()})
	}
	i, err := findStep(steps, at)
	if err != nil {
		return raceStop{}, err
	}
	if named := rows[i]; named.Operation == nil && len(named.Stack()) > 0 { // a stall or its overtaker
		return raceStop{lines: named.Stack()[:1]}, nil
	}
	why := ""
	for _, r := range all[slices.Index(all, rows[i]):] {
		if canStopAt(v, r) {
			return raceStop{row: r, why: why}, nil
		}
		why = ", which is the first operation of your code after " + rowText(v, rows[i])
	}
	return raceStop{}, fmt.Errorf("--at: expected a step that a request or a read of your code follows, found none after %s: name an earlier one", rowText(v, rows[i]))
}

func rowText(v *racefile.View, r *racefile.Row) string {
	if i := slices.Index(v.Rows, r); i >= 0 {
		return fmt.Sprintf("step %d (%s)", i+1, r.Name())
	}
	return r.Name().String()
}

// maxFrames is how deep Delve searches a stack for a line of the suite.
const maxFrames = 128

// approach lets a paused binary run until a line makes a request or reads from a cache, skipping that many earlier calls. It
// returns the visit at which the call returns to the line.
func approach(conn net.Conn, module suite.Module, line wire.StackLine, skip int) (v visit, _ error) {
	const name = "origin"
	if err := call(conn, "CreateBreakpoint", fields{"Breakpoint": fields{"name": name, "functionName": suite.OriginFunction}}, nil); err != nil {
		return v, err
	}
	type frame struct {
		PC   uintptr
		File string
		Line int
	}
	for v.Place = line.String(); skip >= 0; {
		var stopped struct {
			State struct {
				Exited        bool
				CurrentThread struct{ GoroutineID int }
			}
		}
		if err := call(conn, "Command", fields{"name": "continue"}, &stopped); err != nil {
			return v, err
		}
		if stopped.State.Exited {
			return v, fmt.Errorf("the test binary has ended before it reached %s", line)
		}
		var stack struct{ Locations []frame }
		v.Goroutine = stopped.State.CurrentThread.GoroutineID
		if err := call(conn, "Stacktrace", fields{"Id": v.Goroutine, "Depth": maxFrames}, &stack); err != nil {
			return v, err
		}
		if i := slices.IndexFunc(stack.Locations, func(f frame) bool { return module.Relative(f.File) == line.File && f.Line == line.Line }); i >= 0 {
			v.PC, skip = stack.Locations[i].PC, skip-1
		}
	}
	return v, call(conn, "ClearBreakpoint", fields{"Name": name}, nil)
}
