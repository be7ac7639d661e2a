// Package console holds the output streams of vmreplay test, and prints its own lines among the output of the tests.
package console

import (
	"fmt"
	"io"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// Streams are where a process and its children write.
type Streams struct {
	Stdout, Stderr io.Writer
	// BuildProgress, if set, receives the messages of the builder in place of Stderr.
	BuildProgress io.Writer
}

// Prefix begins each line of Say.
const Prefix = "vmreplay: "

// Say prints a line of vmreplay among the output of the tests.
func Say(w io.Writer, line string) { fmt.Fprintln(w, Prefix+render.OnOneLine(line)) }
