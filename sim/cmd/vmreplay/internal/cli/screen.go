package cli

import (
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// LogTo makes a command that takes an operator print all its notices and findings to w.
func (a *App) LogTo(w io.Writer, o *pipeline.Options) {
	a.Screen = &render.Screen{Out: w, Layout: a.Layout()}
	if f := terminal.Of(w); f != nil { // w may be standard error, while standard output goes to a file
		a.Screen.Layout.Width = terminal.Width(f)
	}
	o.BuildProgress, o.OnNotice = a.BuildProgress(), a.Screen.Notify
	o.OnFinding = func(text string) { a.Screen.Print("\n" + text + "\n") }
}

// CalmScreen is logTo for the commands that are calm without --verbose. They show all progress in the pulse's line, and
// save their full output in the cache.
func (a *App) CalmScreen(command string, w io.Writer, o *pipeline.Options) {
	a.LogTo(w, o)
	if a.Verbose {
		return
	}
	a.Screen.Calm, a.Screen.OnProgress = true, a.Pulse.Report
	a.Screen.Save = func(log string) (string, error) {
		path, err := diskcache.SaveLog(command, log)
		return fromHome(path), err
	}
	a.Pulse.Report("starting the operator")
	if m, ok := o.BuildProgress.(*terminal.BuildMeter); ok {
		m.Report = a.Pulse.Report
	}
	o.Search.Meter = func(name string, _ time.Duration) (func(faults.SearchProgress), func()) {
		show := func(p faults.SearchProgress) { a.Pulse.Report(name + ", " + render.Plural(p.Done, "schedule")) }
		return show, func() { a.Pulse.Report("searching") }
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

// HideRuns drops the notices of single runs and searches, unless --verbose is set.
func (a *App) HideRuns(o *pipeline.Options) {
	if show := o.OnNotice; !a.Verbose {
		o.OnNotice = func(n render.Notice) {
			if n.Topic != render.Ran && n.Topic != render.Searched && n.Topic != render.Histories {
				show(n)
			}
		}
	}
}

// ConcludeOnScreen ends a command that prints through a.screen, such as try. It stops the progress line, and writes the
// results with concludeSearch. It prints the summary after all warnings, because the summary ends with what the user should
// do next.
func (a *App) ConcludeOnScreen(s *explore.Session, result *explore.SessionResult, interrupted bool, write func(io.Writer, *explore.SessionResult) error) error {
	a.Pulse.Stop()
	err := a.ConcludeSearch(s, result, interrupted, write)
	a.Deprecations.Flush()
	a.reportUses()
	a.Screen.Conclude(result.Summary)
	return err
}
