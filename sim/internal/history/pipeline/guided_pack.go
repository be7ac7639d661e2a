package pipeline

import (
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// runPackScenario runs a scenario of a pack without faults, and offers it to the guided search as a start.
func (gd *GuidedStrategy) runPackScenario(t *loop.T, of operator.ProfileScenario) error {
	sc, r, err := gd.Pack.RunOne(t, of)
	if r != nil {
		start := &directed.Injectable{Action: sc.Name, Trigger: []string{r.Story.Description}, Searchable: guidedPackScenario{gd, sc, !r.Red()}}
		start.Limits = faults.Options{Windows: sc.Windows(), Longest: campaign.MaxDelay}
		gd.guide.Search.Observe(start, r)
	}
	return err
}

// A guidedPackScenario is a scenario of a pack that the guided search may inject faults into. It implements
// reproduce.Searchable.
type guidedPackScenario struct {
	strategy *GuidedStrategy
	scenario *campaign.PackScenario
	passes   bool
}

func (s guidedPackScenario) Open(t *loop.T) (*faults.Player, error) {
	if !s.passes {
		return nil, nil
	}
	return s.strategy.Searcher.Player(t, s.scenario.Path)
}

func (s guidedPackScenario) Confirm(t *loop.T, g *faults.GuidedFailure) (bool, error) {
	gd := s.strategy
	before := gd.guide.selected
	err := gd.Pack.Confirm(t, s.scenario, g)
	return gd.guide.selected > before, err
}

func (s guidedPackScenario) Keep(schedule fault.Schedule) string {
	return s.strategy.keep(s.scenario.Path, schedule)
}
