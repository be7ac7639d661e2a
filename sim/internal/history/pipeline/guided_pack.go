package pipeline

import (
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// packScouts is how many scenarios of a pack run before any fault, in addition to those that try searches.
const packScouts = 3

// packScenariosFor returns all scenarios of the pack, unless the user has chosen kinds. Those that try searches come first,
// because they show which lines are ordinary. The others follow by their resemblance to the report.
func (p *Pipeline) packScenariosFor(goal *directed.Goal) []operator.ProfileScenario {
	chosen := p.Subject.PackScenarios()
	if len(chosen) == 0 {
		return nil
	}
	all := p.Subject.Operator.ProfileScenarios()
	var texts []string
	for _, sc := range all {
		texts = append(texts, string(sc.Text))
	}
	for _, i := range goal.ByResemblance(texts) {
		if all[i].Unsearched {
			chosen = append(chosen, all[i])
		}
	}
	return chosen
}

// runPackScenario runs a scenario of a pack without faults, and offers it to the guided search as a start.
func (gd *GuidedStrategy) runPackScenario(t *loop.T, of operator.ProfileScenario) error {
	search := gd.guide.Search
	runOnce := gd.Pack.RunOne
	if of.Unsearched {
		runOnce = gd.Pack.Scout
	}
	sc, r, err := runOnce(t, of)
	if r == nil || err != nil {
		return err
	}
	if of.Unsearched && search.Goal.ShowsOnlyBefore(r, of.SearchFrom) {
		search.Skip()
		return nil
	}
	search.Observe(gd.startOfPack(sc, r), r)
	hasViolation := slices.ContainsFunc(r.Failed(), func(name string) bool { return !cause.IsAboutScenario(name) })
	if !of.Unsearched || !hasViolation || !gd.guide.Wants(r) {
		return nil
	}
	if search.LinesAreOrdinary() { // most of these scenarios are about some bug, and many log the same lines
		search.NoteSuspect(of.Name)
		return nil
	}
	_, _, err = gd.Pack.RunOne(t, of)
	return err
}

// startOfPack returns a scenario, whose run without faults is r, as a start of the guided search.
func (gd *GuidedStrategy) startOfPack(sc *campaign.PackScenario, r *run.Result) *directed.Injectable {
	asWritten := func() (*campaign.PackScenario, error) { return sc, nil }
	start := &directed.Injectable{
		Action: sc.Name, Trigger: []string{strings.Join(strings.Fields(r.Scenario.Description), " ")}, Searchable: guidedPackScenario{gd, asWritten, !r.Red()},
		Limits: faults.Options{Windows: sc.Windows(), Longest: campaign.MaxDelay}, IsFallback: sc.Unsearched,
	}
	if !slices.ContainsFunc(r.Scenario.Expect, func(c check.Check) bool { return c.Name == oracle.RestartChangesNothing }) {
		probed := sync.OnceValues(func() (*campaign.PackScenario, error) { return gd.Pack.WithRestart(sc) })
		start.WithRestart = guidedPackScenario{gd, probed, !r.Red()}
	}
	return start
}

// A guidedPackScenario is a scenario of a pack that the guided search may inject faults into. It implements
// directed.Searchable.
type guidedPackScenario struct {
	strategy *GuidedStrategy
	// scenario writes the scenario's file when it is first needed.
	scenario func() (*campaign.PackScenario, error)
	passes   bool
}

func (s guidedPackScenario) Open(t *loop.T) (*faults.Player, error) {
	sc, err := s.scenario()
	if err != nil || !s.passes {
		return nil, err
	}
	return s.strategy.Searcher.Player(t, sc.Path)
}

func (s guidedPackScenario) Confirm(t *loop.T, g *faults.GuidedFailure) (bool, error) {
	sc, err := s.scenario()
	if err != nil {
		return false, err
	}
	gd := s.strategy
	before := gd.guide.selected
	err = gd.Pack.Confirm(t, sc, g)
	return gd.guide.selected > before, err
}

func (s guidedPackScenario) Keep(schedule fault.Schedule) string {
	sc, err := s.scenario()
	if err != nil {
		return ""
	}
	return s.strategy.keep(sc.Path, schedule)
}
