package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// OptionsFor returns the session's options for the search of a scenario. The deadlines in a pack's scenario assume a
// program that has started, so a fault that only slows the first start down would give a false alarm.
func (s *Session) OptionsFor(start *Seed) faults.Options {
	o := s.Options
	o.Predicts = o.Budget == Unlimited // a baseline takes a finding for fixed if the same budget no longer shows it
	if from := start.searchFrom(); from > 0 {
		o.Windows = []faults.Window{{From: from}}
	}
	return o
}

// searchFrom returns the time before which a search of the scenario injects no fault.
func (s *Seed) searchFrom() time.Duration {
	if s.Tree == nil {
		return 0
	}
	return max(s.startUpOfPack(), startUpOfNeighbours(s.Scenario))
}

// startUpOfNeighbours returns how long a scenario waits for its real neighbours to start. It leaves out those that are still
// starting at the scenario's first event.
func startUpOfNeighbours(sc *run.LoadedScenario) (longest time.Duration) {
	times := eventTimes(sc.Scenario)
	if !sc.HasRealNeighbour() || len(times) == 0 {
		return 0
	}
	for _, c := range sc.Controllers {
		if p := operator.NeighbourProfile(c.Tree); p != nil && p.Neighbour.StartUp <= slices.Min(times) {
			longest = max(longest, p.Neighbour.StartUp)
		}
	}
	return longest
}

// eventTimes returns the times of the events that name one.
func eventTimes(sc *scenario.Scenario) (times []time.Duration) {
	for _, e := range sc.Timeline {
		if e.At != nil {
			times = append(times, *e.At)
		}
	}
	return times
}

func (s *Seed) startUpOfPack() time.Duration {
	_, known := operator.ProfileAround(userfile.Absolute(s.Tree.Module))
	if known == nil {
		return 0
	}
	return awaitedStartUp(s.Scenario.Scenario, known.Scenarios())
}

// awaitedStartUp returns how long a pack's scenario, or a project's copy of one, waits for the program to start. It
// returns 0 for any other scenario, and for one that is about the start: its timeline begins earlier, or names no time.
func awaitedStartUp(sc *scenario.Scenario, ofPack []operator.ProfileScenario) time.Duration {
	times := eventTimes(sc)
	i := slices.IndexFunc(ofPack, func(known operator.ProfileScenario) bool { return known.Name == sc.Metadata.Name })
	if i < 0 || len(times) == 0 || slices.Min(times) < ofPack[i].SearchFrom {
		return 0
	}
	return ofPack[i].SearchFrom
}

// sparedStartUps tells the user which searches have left out the program's first start.
func sparedStartUps(searched []Seed) []render.Section {
	var spared []string
	advice := "a copy of a scenario under another name gets those too"
	for i := range searched {
		if from := searched[i].searchFrom(); from > 0 {
			spared = append(spared, fmt.Sprintf("%s (%s)", searched[i].Scenario.Metadata.Name, syntax.ShortDuration(from)))
		}
		if startUpOfNeighbours(searched[i].Scenario) > 0 {
			advice = "a scenario gets those too if it names the tree of each neighbour and has an earlier event"
		}
	}
	if len(spared) == 0 {
		return nil
	}
	text := "faults during the program's first start, in " + strings.Join(spared, ", ") + ": " + advice
	return []render.Section{{Label: render.LabelNotRun, Text: text}}
}
