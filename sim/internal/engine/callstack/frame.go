package callstack

import (
	"strconv"
	"strings"
)

// A Frame is a position in the operator's own code.
type Frame struct {
	// File is relative to the file's Go module, with forward slashes.
	File string
	Line int
	// Function is named as in a Go stack trace, without its package. It is empty if only the line is known.
	Function string
}

// Parse reads a frame of the form "file:line function" or "file:line". If the line is missing or is no number,
// Line is 0, because the file alone still tells a user where to look.
func Parse(text string) Frame {
	colon := strings.LastIndexByte(text, ':') // the name of a file may contain colons and spaces, that of a function neither
	if colon < 0 {
		file, function, _ := strings.Cut(text, " ")
		return Frame{File: file, Function: function}
	}
	number, function, _ := strings.Cut(text[colon+1:], " ")
	line, _ := strconv.Atoi(number)
	return Frame{File: text[:colon], Line: line, Function: function}
}

// ParseAll reads the frames of a call stack, and keeps their order.
func ParseAll(stack []string) (frames []Frame) {
	for _, text := range stack {
		frames = append(frames, Parse(text))
	}
	return frames
}

// String is the inverse of Parse.
func (f Frame) String() string {
	return strings.TrimSuffix(f.File+":"+strconv.Itoa(f.Line)+" "+f.Function, " ")
}

// closureMark is what the compiler adds to the name of a function, with a number, to name a closure in it.
const closureMark = ".func"

// Declaration returns the name of the declared function that contains the frame: "ensure" for the closure
// "ensure.func1". The IDs of findings digest this name, so the rule must not change.
func (f Frame) Declaration() string {
	name, _, _ := strings.Cut(f.Function, closureMark)
	return name
}

// InClosure reports whether the frame is in a function literal.
func (f Frame) InClosure() bool { return strings.Contains(f.Function, closureMark) }
