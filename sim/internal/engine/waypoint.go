package engine

import (
	"fmt"
	"strconv"
	"strings"
)

// A Waypoint is a place in the program's own code that a traced run passed: the start of a function or of
// a conditional block, or a return statement.
type Waypoint struct {
	Kind WaypointKind
	// File is relative to the module. Line and End are the first and the last line of the function, the
	// block with its condition, or the statement.
	File      string
	Line, End int
	// Start is the first line of the innermost function, which may be a closure. Function names the
	// declaration around it.
	Start    int
	Function string
	// Condition is the source text of a block's condition, on one line.
	Condition string
}

// A WaypointKind is a type of place in the code.
type WaypointKind byte

// The kinds of waypoint.
const (
	EntersFunction WaypointKind = 'f'
	EntersBlock    WaypointKind = 'b'
	// ReturnsNil is a return statement that has no result, or whose last result is the identifier nil.
	ReturnsNil WaypointKind = 'n'
	// ReturnsValue is any other return statement. It is passed before its results are evaluated.
	ReturnsValue WaypointKind = 'v'
)

// Encode returns the form in which an instrumented program reports w, among the functions that ran.
func (w Waypoint) Encode() string {
	return fmt.Sprintf("\t%c\t%s\t%d\t%d\t%d\t%s\t%s", w.Kind, w.File, w.Line, w.End, w.Start, w.Function, w.Condition)
}

// decodeWaypoint is the inverse of Waypoint.Encode. It returns nil for the position of a function.
func decodeWaypoint(text string) *Waypoint {
	f := strings.SplitN(text, "\t", 8)
	if len(f) < 8 || f[0] != "" || len(f[1]) != 1 {
		return nil
	}
	number := func(text string) int {
		n, _ := strconv.Atoi(text) // Encode wrote it
		return n
	}
	return &Waypoint{Kind: WaypointKind(f[1][0]), File: f[2], Line: number(f[3]), End: number(f[4]), Start: number(f[5]), Function: f[6], Condition: f[7]}
}

// admitCode records the code that a process reports as executed since the last step.
func (e *Engine) admitCode(process string, places []string) {
	ran := Ran{Process: process, At: e.now, After: len(e.trace.Steps)}
	for _, text := range places {
		w, known := e.waypoints[text]
		if !known {
			if e.waypoints == nil {
				e.waypoints = map[string]*Waypoint{}
			}
			w = decodeWaypoint(text)
			e.waypoints[text] = w
		}
		if w != nil {
			ran.Path = append(ran.Path, w)
		} else {
			ran.Functions = append(ran.Functions, text)
		}
	}
	e.trace.Ran = append(e.trace.Ran, ran)
}
