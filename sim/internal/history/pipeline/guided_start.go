package pipeline

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// startOf returns a scenario as a start of the guided search. learned reports that it has its checks.
func (gd *GuidedStrategy) startOf(sc *history.Scenario, learned bool) *directed.Injectable {
	script := sc.Script()
	start := &directed.Injectable{Action: sc.Name, Trigger: campaign.TriggerOf(sc), Searchable: guidedScenario{gd, sc, learned}}
	if len(start.Trigger) == 0 {
		start.Trigger = script.Sentences
	}
	if steps := sc.History.Steps; sc.Generated {
		start.Action = sc.Prefix()
		if len(steps) > 0 {
			start.Action += fmt.Sprintf(" %T", steps[len(steps)-1].Action)
			sc.SearchFrom = script.Starts[len(steps)-1]
		}
	}
	start.Limits = faults.Options{Windows: campaign.WindowsOf(sc), Longest: campaign.MaxDelay}
	if sc.Period == 0 { // the objects of a cron schedule change with or without a restart
		start.WithRestart = &restartedScenario{original: sc, guidedScenario: guidedScenario{strategy: gd}}
	}
	return start
}

// A guidedScenario is a generated scenario that the guided search may inject faults into. It implements
// directed.Searchable.
type guidedScenario struct {
	strategy *GuidedStrategy
	scenario *history.Scenario
	// learned reports that the scenario has its checks.
	learned bool
}

// Open learns the scenario's checks if it has none yet. The player is nil if the scenario fails without faults.
func (s guidedScenario) Open(t *loop.T) (*faults.Player, error) {
	gd, sc := s.strategy, s.scenario
	if sc.Generated {
		sc.Name, sc.Checks.Oracles = gd.Histories.Names.New(sc.Prefix(), sc.Script()), false
	}
	if !s.learned {
		if ok, err := gd.Learner.Ensure(t, sc); !ok || err != nil {
			return nil, err
		}
	}
	return s.player(t)
}

func (s guidedScenario) player(t *loop.T) (*faults.Player, error) {
	path, err := s.strategy.Scratch.WriteScenario(s.scenario)
	if err != nil {
		return nil, err
	}
	return s.strategy.Searcher.Player(t, path)
}

func (s guidedScenario) Confirm(t *loop.T, g *faults.GuidedFailure) (bool, error) {
	gd := s.strategy
	before := gd.guide.selected
	err := gd.Searcher.Confirm(t, s.scenario, g)
	return gd.guide.selected > before, err
}

func (s guidedScenario) Keep(schedule fault.Schedule) string {
	path, err := s.strategy.Scratch.WriteScenario(s.scenario)
	if err != nil {
		return ""
	}
	return s.strategy.keep(path, schedule)
}

// A restartedScenario is a generated scenario with the restart probe in place of its checks.
type restartedScenario struct {
	guidedScenario
	original *history.Scenario
}

// Open makes the copy, because a generated history gets its name only when it is searched.
func (s *restartedScenario) Open(t *loop.T) (*faults.Player, error) {
	s.scenario = s.strategy.Learner.WithRestart(s.original)
	return s.player(t)
}

// keep implements directed.Searchable's Keep for a scenario in the temporary folder.
func (gd *GuidedStrategy) keep(path string, schedule fault.Schedule) string {
	entry := gd.guide.Search.Goal.NearestRecord()
	gd.Folders.Cache(entry, func(cached *workspace.Folders) error {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		entry.File = filepath.Join(cached.Found, directed.NearestFile)
		doc, err := cached.Relocate(text, entry.File)
		if err != nil {
			return err
		}
		loaded, err := gd.Scratch.LoadFile(path)
		if err != nil {
			return err
		}
		workspace.InlineFixtures(doc, loaded)
		directed.SetRun(doc, schedule, gd.Searcher.Session.Seed, gd.Searcher.Session.Bound)
		if text, err = doc.Bytes(); err == nil {
			_, err = cached.Export(entry.File, text)
		}
		return err
	})
	return explore.IndexedID(entry)
}
