package try

import (
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// startOf returns a scenario as a start of the guided search. learned reports that it has its checks.
func (s *session) startOf(sc *workload.Scenario, learned bool) *reproduce.Start {
	script := sc.Script()
	start := &reproduce.Start{Action: sc.Name, Story: triggerOf(sc)}
	if len(start.Story) == 0 {
		start.Story = script.Story
	}
	if steps := sc.History.Steps; sc.Generated {
		if start.Action = sc.Prefix(); len(steps) > 0 {
			start.Action += fmt.Sprintf(" %T", steps[len(steps)-1].Action)
			sc.SearchFrom = script.Starts[len(steps)-1]
		}
	}
	start.Limits = search.Options{Windows: windowsOf(sc), Longest: maxDelay}
	start.Open = func() (*search.Player, error) {
		if sc.Generated {
			sc.Name, sc.Checks.Oracles = s.history.names.New(sc.Prefix(), script), false
		}
		return s.playerOf(sc, learned)
	}
	start.Confirm = func(g *search.Guided) (bool, error) {
		e, before := &s.searcher, s.guide.accepted
		defer func(jobs int) { e.Options.Guided, e.Jobs = nil, jobs }(e.Jobs)
		e.Options.Guided, e.Jobs = g, 1
		path, err := s.writeScenario(sc)
		if err == nil {
			err = s.search(s.selection(), path, s.newReport(sc), sc, 1)
		}
		return s.guide.accepted > before, err
	}
	start.Keep = func(schedule fault.Schedule) string { return s.keepNearest(sc, schedule) }
	return start
}

// playerOf learns the checks of a scenario if it has none, and returns its player. That is nil unless it passes them.
func (s *session) playerOf(sc *workload.Scenario, learned bool) (*search.Player, error) {
	if !learned {
		if ok, err := s.learn(sc); !ok || err != nil {
			return nil, err
		}
		relaxAfterDeletedReference(sc)
	}
	path, err := s.writeScenario(sc)
	if err != nil {
		return nil, err
	}
	s.searcher.Selection = s.selection()
	starts, done, err := s.searcher.Starts([]string{path})
	if err != nil {
		return nil, err
	}
	s.guide.release = append(s.guide.release, done)
	return s.searcher.Player(&starts[0])
}

// keepNearest saves a scenario with a schedule in the user's cache. It returns its ID, or "" if that fails.
func (s *session) keepNearest(sc *workload.Scenario, schedule fault.Schedule) string {
	entry := s.guide.NearestRecord()
	s.cache(entry, func() error {
		text, err := s.scenarioText(sc)
		if err != nil {
			return err
		}
		entry.File = filepath.Join(s.files.found, reproduce.NearestFile)
		doc, err := s.relocate(text, entry.File)
		if err != nil {
			return err
		}
		loaded, err := s.load(sc)
		if err != nil {
			return err
		}
		inlineFixtures(doc, loaded)
		reproduce.SetRun(doc, schedule, s.searcher.Seed, s.searcher.Bound)
		if text, err = doc.Bytes(); err == nil {
			_, err = s.export(entry.File, text)
		}
		return err
	})
	return explore.IndexedID(entry)
}

// load writes a scenario and loads it, without building anything.
func (s *session) load(sc *workload.Scenario) (*sim.Story, error) {
	path, err := s.writeScenario(sc)
	if err != nil {
		return nil, err
	}
	selection := s.selection()
	loaded, err := selection.Load([]string{path})
	if err != nil {
		return nil, err
	}
	return loaded[0], nil
}
