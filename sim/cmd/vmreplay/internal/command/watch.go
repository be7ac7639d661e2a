package command

import (
	"context"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
)

// pollInterval is how often the files are checked. Polling works on every file system.
const pollInterval = 300 * time.Millisecond

// A ScenarioWatcher replays scenarios whenever their files change, and serves the report over HTTP on a loopback address.
type ScenarioWatcher struct {
	Selection scenariofiles.Selection
	Paths     []string
	Runner    replay.PlanRunner
	// Versions are shown at the bottom of the page.
	Versions []string
	// OnReplay is called when the page changes: fresh of total runs were repeated.
	OnReplay func(fresh, total, unexpected int)
	// OnListen is called once the page is served.
	OnListen func(net.Addr) error
	// OnError is called when a changed file cannot be loaded.
	OnError func(error)

	cache     map[string]cachedRuns // by scenario file
	broken    bool                  // the page shows an error
	scenarios []*run.LoadedScenario
	sources   []string // the modules of the real programs
	board     board
}

// cachedRuns holds the runs of a scenario and the fingerprint of their inputs.
type cachedRuns struct {
	fingerprint string
	runs        []page.Run
}

// Watch serves the report on l until ctx ends.
func (w *ScenarioWatcher) Watch(ctx context.Context, l net.Listener) (err error) {
	w.board.versions = w.Versions
	// The file is never written. Requesting it makes runs record their timelines.
	if w.Runner.Reports.Files, err = files.Parse([]string{"html=report.html"}); err != nil {
		return err
	}
	// Take the snapshot before reading the files, so that a save in between counts as a change.
	state := snapshot(w.files())
	if err := w.replay(ctx); err != nil || ctx.Err() != nil {
		return err
	}
	server := &http.Server{Handler: w.board.handler(l.Addr().String()), ReadHeaderTimeout: 5 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(l) }()
	defer server.Close()
	if err := w.OnListen(l.Addr()); err != nil {
		return err
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-failed:
			return err
		case <-time.After(pollInterval):
		}
		if now := snapshot(w.files()); now != state {
			state = now
			if err := w.replay(ctx); err != nil {
				w.OnError(err)
				w.broken = true
				w.board.problem(err.Error())
			}
		}
	}
}

// replay loads the scenarios and runs those that changed. If ctx ends, it changes nothing.
func (w *ScenarioWatcher) replay(ctx context.Context) error {
	p, err := w.Selection.Plan(w.Paths)
	if err != nil {
		return err
	}
	defer p.Close()
	w.sources = nil
	for _, actor := range p.Cast {
		w.sources = append(w.sources, actor.Module())
	}
	cache := map[string]cachedRuns{}
	var scenarios []*run.LoadedScenario
	var all []page.Run
	fresh := 0
	patches := snapshot(w.patches())
	for cases := range p.ByScenario() {
		if ctx.Err() != nil {
			return nil
		}
		sc := cases[0].Scenario
		scenarios = append(scenarios, sc)
		now := cachedRuns{fingerprint: fingerprint(sc)}
		if slices.ContainsFunc(cases, func(c scenariofiles.PlannedRun) bool { return c.Runner != nil }) {
			now.fingerprint += p.SourceKey() + patches
		}
		if old, ok := w.cache[sc.Pos.File]; ok && old.fingerprint == now.fingerprint {
			now.runs = old.runs
		} else {
			now.runs = w.Runner.Run(cases)
			fresh += len(now.runs)
		}
		cache[sc.Pos.File] = now
		all = append(all, now.runs...)
	}
	unchanged := fresh == 0 && len(cache) == len(w.cache) && !w.broken
	w.cache, w.scenarios, w.broken = cache, scenarios, false
	if unchanged {
		return nil
	}
	unexpected := 0
	for _, r := range all {
		if !r.AsExpected() {
			unexpected++
		}
	}
	w.OnReplay(fresh, len(all), unexpected)
	return w.board.put(all)
}
