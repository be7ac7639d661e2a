package cli

import (
	"io"
	"os"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// Usage texts of --quiet and --verbose for the commands that replay scenarios.
const (
	QuietRuns   = "print only the unexpected runs and the total"
	VerboseRuns = "print every run, and also explain the expected failures"
)

// VerbosityFlags adds --quiet, and --verbose if it has a usage text.
func (a *App) VerbosityFlags(f *pflag.FlagSet, quiet, verbose string) {
	f.BoolVarP(&a.Quiet, "quiet", "q", false, quiet)
	if verbose != "" {
		f.BoolVarP(&a.Verbose, "verbose", "v", false, verbose)
	}
}

// Table writes results for a terminal.
func (a *App) Table(w io.Writer, rs []report.Result) error {
	if a.Verbose || a.Quiet {
		return report.Table(w, rs, a.TableOptions(a.Verbose))
	}
	return report.Summary(w, rs, a.TableOptions(false))
}

// TableOptions fits tables to the terminal. If output is redirected, they are neither wrapped nor
// colored.
func (a *App) TableOptions(verbose bool) report.TableOptions {
	o := report.TableOptions{Verbose: verbose, Quiet: a.Quiet}
	f, ok := terminal.FileOf(a.Out.(*terminal.Output).Writer)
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

// Progress starts a bar for total steps.
func (a *App) Progress(total int) *terminal.ProgressBar {
	return terminal.NewProgressBar(a.Err, total, a.Quiet)
}

// watchOutput starts the pulse, unless --quiet is set.
func (a *App) watchOutput(inLog bool) {
	if a.Quiet {
		return
	}
	a.Pulse, a.Err = terminal.StartPulse(a.Out.(*terminal.Output), a.Err, inLog)
	if a.Pulse != nil {
		a.stderr = a.Err
	}
}

// Meter returns the progress display for a session's searches. With total, each ends with its duration and rate.
func (a *App) Meter(total bool) func(string, time.Duration) (func(faults.SearchProgress), func()) {
	return func(name string, limit time.Duration) (func(faults.SearchProgress), func()) {
		if a.Quiet {
			return terminal.SearchMeter(io.Discard, name, limit, total)
		}
		return terminal.SearchMeter(a.Err, name, limit, total)
	}
}
