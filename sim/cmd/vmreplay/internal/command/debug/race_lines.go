package debug

import (
	"errors"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// stopsAtLines reports whether a failing run is about goroutines. Such a run gets ordinary breakpoints, because no request
// marks its cause, and an operation that stalls may never return.
func stopsAtLines(v *racefile.View) bool {
	hasStall := slices.ContainsFunc(v.Rows, func(r *racefile.Row) bool { return r.Stall != nil })
	hasRequest := slices.ContainsFunc(v.Rows, func(r *racefile.Row) bool { return canStopAt(v, r) })
	return hasStall || !hasRequest || v.Test.Failure.DataRace != nil
}

// racingLines returns the lines of a failing run's stalls and of their overtakers, and those of its failure.
func racingLines(v *racefile.View) (raceStop, error) {
	var stacks [][]wire.StackLine
	for _, r := range v.Rows {
		if r.Operation == nil {
			stacks = append(stacks, r.Stack())
		}
	}
	if race := v.Test.Failure.DataRace; race != nil {
		stacks = append(stacks, race.Accesses[1].Stack)
	}
	var stop raceStop
	for _, stack := range append(stacks, v.Test.Failure.Stack) {
		if len(stack) > 0 && !slices.ContainsFunc(stop.lines, func(known wire.StackLine) bool { return known.String() == stack[0].String() }) {
			stop.lines = append(stop.lines, stack[0])
		}
	}
	if stop.lines == nil {
		return stop, errors.New("expected a request, a stall or a failure at a line of your module to stop at, found none: vmreplay show prints the test's message")
	}
	return stop, nil
}

func describeLines(lines []wire.StackLine) string {
	var all []string
	for _, line := range lines {
		all = append(all, line.String()+" "+line.Function)
	}
	return strings.Join(all, ", ")
}

// breakAtLines sets a breakpoint at each line.
func breakAtLines(conn net.Conn, module suite.Module, lines []wire.StackLine) error {
	for _, line := range lines {
		create := func(file string) error {
			return call(conn, "CreateBreakpoint", fields{"Breakpoint": fields{"file": file, "line": line.Line}}, nil)
		}
		err := create(module.Absolute(line.File))
		if err == nil {
			continue
		}
		errWithTrimpath := create(path.Join(module.Path, line.File))
		if errWithTrimpath != nil {
			return fmt.Errorf("set a breakpoint at %s: %w", line, err)
		}
	}
	return nil
}
