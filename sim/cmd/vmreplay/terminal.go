package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/report"
)

// Usage texts of --quiet and --verbose for the commands that replay scenarios.
const (
	quietRuns   = "print only the unexpected runs and the total"
	verboseRuns = "print every run, and also explain the expected failures"
)

// verbosityFlags adds --quiet, and --verbose if it has a usage text.
func (a *app) verbosityFlags(f *pflag.FlagSet, quiet, verbose string) {
	f.BoolVarP(&a.quiet, "quiet", "q", false, quiet)
	if verbose != "" {
		f.BoolVarP(&a.verbose, "verbose", "v", false, verbose)
	}
}

// table writes results for a terminal.
func (a *app) table(w io.Writer, rs []report.Result) error {
	if a.verbose || a.quiet {
		return report.Table(w, rs, a.tableOptions(a.verbose))
	}
	return report.Summary(w, rs, a.tableOptions(false))
}

// tableOptions fits tables to the terminal. If output is redirected, they are neither wrapped nor
// colored.
func (a *app) tableOptions(verbose bool) report.TableOptions {
	o := report.TableOptions{Verbose: verbose, Quiet: a.quiet}
	f, ok := fileOf(a.out.(*output).Writer)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return o
	}
	if width, _, err := term.GetSize(int(f.Fd())); err == nil {
		o.Width = width
	}
	_, plain := os.LookupEnv("NO_COLOR")
	o.Colour = !plain && os.Getenv("TERM") != "dumb"
	return o
}

// An output wraps standard output and remembers the first write error. Some writers, such as
// cobra's help, drop errors, and truncated output must not exit with 0.
type output struct {
	io.Writer
	failed error
}

func (o *output) Write(text []byte) (int, error) {
	n, err := o.Writer.Write(text)
	if err == nil {
		return n, nil
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err // the path is only /dev/stdout
	}
	if o.failed == nil {
		o.failed = fmt.Errorf("standard output was not written: %w", err)
	}
	return n, o.failed
}

// Unmasked implements mask.Masking.
func (o *output) Unmasked() io.Writer { return mask.Unmasked(o.Writer) }

// A progress is a progress bar. It is shown only on a terminal, so that it never reaches a log.
type progress struct {
	mu    sync.Mutex
	out   io.Writer // nil hides the bar
	width int
	done  int
	total int
}

// progress starts a bar for total steps.
func (a *app) progress(total int) *progress {
	p := &progress{total: total}
	if f := terminal(a.err); f != nil && !a.quiet && total > 1 {
		p.out, p.width = a.err, width(f)
	}
	return p
}

// terminal returns w as a file if it is a terminal, or else nil.
func terminal(w io.Writer) *os.File {
	f, ok := fileOf(w)
	if !ok || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return nil
	}
	return f
}

// add counts one finished step.
func (p *progress) add() {
	if p.out == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	fmt.Fprintf(p.out, "\r%s", p.line(p.width))
}

// line renders the bar. It leaves the last column free, because some terminals wrap when it is
// filled.
func (p *progress) line(width int) string {
	count := fmt.Sprintf(" %d/%d", p.done, p.total)
	room := min(40, width-len(count)-3)
	if room < 4 {
		return count[1:]
	}
	full := room * p.done / max(1, p.total)
	return "[" + strings.Repeat("=", full) + strings.Repeat(" ", room-full) + "]" + count
}

// end erases the bar.
func (p *progress) end() {
	if p.out != nil && p.done > 0 {
		fmt.Fprintf(p.out, "\r%s\r", strings.Repeat(" ", min(p.width-1, 80)))
	}
}

func width(f *os.File) int {
	if w, _, err := term.GetSize(int(f.Fd())); err == nil && w > 0 {
		return w
	}
	return 80
}
