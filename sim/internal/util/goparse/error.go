package goparse

import (
	"fmt"
	"runtime"
)

// A FileError is the first place in a file that the parser cannot read. It is a mistake, or the syntax of a newer Go.
type FileError struct {
	File string
	// Line and Column ignore //line directives.
	Line, Column int
	Problem      string
}

// Error has the place, the problem and the remedy.
func (e *FileError) Error() string { return e.Brief() + "; " + Remedy() }

// Brief leaves out the remedy, for a list of files.
func (e *FileError) Brief() string {
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.Problem)
}

// Remedy says what to do about a FileError.
func Remedy() string {
	return "if the code needs a newer Go than " + runtime.Version() + ", which has built vmreplay, build vmreplay with that newer Go"
}
