package conformance

import (
	"cmp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// controllers are the built-in controllers whose scenarios also run on a real server.
var controllers = []string{"kube-ovn", "deckhouse"}

// sampleRuns are the runs that `make conformance` makes on real servers.
var sampleRuns = []string{
	"kube-ovn/live-migration/wake",
	"kube-ovn/restart-in-running/none",
	"kube-ovn/target-pod-not-created/none",
	"kube-ovn/target-pod-not-created/wake",
	"deckhouse/node-selector-edited-while/none",
	"deckhouse/node-selector-edited-while/level-ee",
}

func inSample(p *scenarioRun) bool { return slices.Contains(sampleRuns, p.name()) }

// builtinScenarios returns the built-in scenarios of a controller.
func builtinScenarios(tb testing.TB, controller string) []*run.LoadedScenario {
	tb.Helper()
	loaded, err := loadBuiltin()
	if err != nil {
		tb.Fatal(err)
	}
	return slices.DeleteFunc(slices.Clone(loaded), func(s *run.LoadedScenario) bool { return s.Type() != controller })
}

// loadBuiltin compiles the built-in scenarios once, because that takes most of a second.
var loadBuiltin = sync.OnceValues(func() ([]*run.LoadedScenario, error) { return packs.Simulator().Load() })

// A scenarioRun is one scenario under one variant (version of the controller), to be run on a real
// server.
type scenarioRun struct {
	scenario  *run.LoadedScenario
	variant   string
	primary   bool // the variant is the unpatched controller or our own fix
	simulated *sim.Result
	length    time.Duration // how long the run on the real server lasts
}

func (p *scenarioRun) name() string {
	return p.scenario.Type() + "/" + p.scenario.Metadata.Name + "/" + p.variant
}

// scenarioRuns returns the wanted runs of a controller. For each that cannot be made on a real
// server, it calls exclude with the reason instead.
func scenarioRuns(tb testing.TB, controller string, wanted func(*scenarioRun) bool, exclude func(*scenarioRun, string)) []*scenarioRun {
	tb.Helper()
	var all []*scenarioRun
	for _, scenario := range builtinScenarios(tb, controller) {
		variants := scenario.Variants()
		for i, variant := range variants {
			p := &scenarioRun{scenario: scenario, variant: variant, primary: i == 0 || i == len(variants)-1}
			switch reason := exclusionReason(scenario); {
			case !wanted(p):
			case reason != "":
				exclude(p, reason)
			default:
				all = append(all, p)
			}
		}
	}
	return all
}

// simulate makes the simulated run, which determines the length of the real one.
func (p *scenarioRun) simulate(t *testing.T) {
	t.Helper()
	p.simulated = sim.Run(t, p.scenario, p.variant, sim.Options{Seed: 1})
	p.length = lengthOf(p.simulated)
}

// A budget limits the total time of the runs on several servers.
type budget struct {
	servers   int
	limit     time.Duration // time available per server; 0 means no limit
	spent     time.Duration // time reserved so far on all servers together
	exhausted bool          // at least one run did not fit into the budget
}

// reserve adds a run to the budget and reports whether it fits. A run longer than half of one
// server's time never fits, because it could not share a server.
func (b *budget) reserve(p *scenarioRun) bool {
	if b.limit == 0 {
		return true
	}
	if p.length > b.limit/2 || b.spent+p.length > time.Duration(b.servers)*b.limit {
		b.exhausted = true
		return false
	}
	b.spent += p.length
	return true
}

// choose returns as many runs as fit into the time budget. It prefers runs of the unpatched
// controller and of this project's fix, and then short ones. The result has the longest run first,
// so that all servers stay busy until the end.
func choose(t *testing.T, all []*scenarioRun, b budget, exclude func(*scenarioRun, string)) []*scenarioRun {
	t.Helper()
	var chosen []*scenarioRun
	for _, primary := range []bool{true, false} {
		group := slices.DeleteFunc(slices.Clone(all), func(p *scenarioRun) bool { return p.primary != primary })
		if !b.exhausted {
			for _, p := range group {
				p.simulate(t)
			}
			slices.SortFunc(group, shortFirst)
			chosen = append(chosen, b.choose(t, group, exclude)...)
			continue
		}
		for _, p := range group {
			exclude(p, excludedTooLong)
		}
	}
	slices.SortStableFunc(chosen, func(a, b *scenarioRun) int { return shortFirst(b, a) })
	return chosen
}

func (b *budget) choose(t *testing.T, group []*scenarioRun, exclude func(*scenarioRun, string)) (chosen []*scenarioRun) {
	t.Helper()
	for _, p := range group {
		switch {
		case !b.reserve(p):
			exclude(p, excludedTooLong)
		case p.isTimingSensitive(t):
			b.spent -= p.length
			exclude(p, excludedTiming)
		default:
			chosen = append(chosen, p)
		}
	}
	return chosen
}

func shortFirst(a, b *scenarioRun) int {
	return cmp.Or(cmp.Compare(a.length, b.length), cmp.Compare(a.name(), b.name()))
}
