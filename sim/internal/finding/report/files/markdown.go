package files

import (
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
)

// WithMarkdown returns the same reports, except that write produces those in Markdown. It is for a command whose
// result is more than its runs.
func (s Set) WithMarkdown(write func(io.Writer) error) Set {
	s = slices.Clone(s)
	for i := range s {
		if s[i].name == "markdown" {
			s[i].write = func(w io.Writer, _ []page.Run, _ page.Options) error { return write(w) }
		}
	}
	return s
}
