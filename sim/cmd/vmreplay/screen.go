package main

import (
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// logTo makes a command that takes an operator print all its notices and findings to w.
func (a *app) logTo(w io.Writer, o *pipeline.Options) {
	a.screen = &render.Screen{Out: w, Layout: a.layout()}
	if f := terminal(w); f != nil { // w may be standard error, while standard output goes to a file
		a.screen.Layout.Width = width(f)
	}
	o.BuildProgress, o.OnNotice = a.buildProgress(), a.screen.Notify
	o.OnFinding = func(text string) { a.screen.Print("\n" + text + "\n") }
}

// calmScreen is logTo for the commands that are calm without --verbose. They show all progress in the pulse's line, and
// save their full output in the cache.
func (a *app) calmScreen(command string, w io.Writer, o *pipeline.Options) {
	a.logTo(w, o)
	if a.verbose {
		return
	}
	a.screen.Calm, a.screen.OnProgress = true, a.pulse.report
	a.screen.Save = func(log string) (string, error) {
		path, err := diskcache.SaveLog(command, log)
		return fromHome(path), err
	}
	a.pulse.report("starting the operator")
	if m, ok := o.BuildProgress.(*buildMeter); ok {
		m.report = a.pulse.report
	}
	o.Search.Meter = func(name string, _ time.Duration) (func(faults.SearchProgress), func()) {
		show := func(p faults.SearchProgress) { a.pulse.report(name + ", " + render.Plural(p.Done, "schedule")) }
		return show, func() { a.pulse.report("searching") }
	}
}

// fromHome shortens a path in the home folder with "~", as a shell reads it.
func fromHome(path string) string {
	home, _ := os.UserHomeDir() // without one, Rel fails
	if relative, err := filepath.Rel(home, path); err == nil && filepath.IsLocal(relative) {
		return filepath.Join("~", relative)
	}
	return path
}

// hideRuns drops the notices of single runs and searches, unless --verbose is set.
func (a *app) hideRuns(o *pipeline.Options) {
	if show := o.OnNotice; !a.verbose {
		o.OnNotice = func(n render.Notice) {
			if n.Topic != render.Ran && n.Topic != render.Searched && n.Topic != render.Histories {
				show(n)
			}
		}
	}
}

// concludeOnScreen ends a command that prints through a.screen, such as try. It stops the progress line, and writes the
// results with concludeSearch. It prints the summary after all warnings, because the summary ends with what the user should
// do next.
func (a *app) concludeOnScreen(s *explore.Session, result *explore.SessionResult, interrupted bool, write func(io.Writer, *explore.SessionResult) error) error {
	a.pulse.stop()
	err := a.concludeSearch(s, result, interrupted, write)
	a.deprecations.Flush()
	a.reportUses()
	a.screen.Conclude(result.Summary)
	return err
}
