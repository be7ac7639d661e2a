package terminal

import (
	"io"
	"os"

	"golang.org/x/term"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Of returns w as a file if it is a terminal, or else nil.
func Of(w io.Writer) *os.File {
	f, ok := FileOf(w)
	if !ok || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return nil
	}
	return f
}

// Width returns the number of columns of a terminal.
func Width(f *os.File) int {
	if w, _, err := term.GetSize(int(f.Fd())); err == nil && w > 0 {
		return w
	}
	return 80
}

// FileOf returns the file behind a writer, if there is one.
func FileOf(w io.Writer) (_ *os.File, ok bool) {
	w = mask.Unmasked(w)
	if h, is := w.(heard); is {
		w = h.stream
	}
	f, ok := w.(*os.File)
	return f, ok
}
