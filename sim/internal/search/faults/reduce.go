package faults

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A reduction is a scenario without the parts that a finding does not need.
type reduction struct {
	scenario *run.LoadedScenario
	player   *Player
	failing  *run.Result // the run of the finding's schedule
	events   []int       // the indexes of the removed timeline events
	clocks   []int       // the indexes of the removed informer delays
	checks   []int       // the indexes of the removed checks
	dropped  []string    // the names of the removed events
}

// reduce removes timeline events, last first, as long as the schedule still fails for the same
// cause and the run without faults still passes. It then ends the run as early as the scenario allows.
func (p *Player) reduce(s fault.Schedule, c cause.Cause) reduction {
	best := reduction{scenario: p.Scenario, player: p}
	for i := len(p.Scenario.Timeline) - 1; i >= 0; i-- {
		candidate, ok := p.without(append(slices.Clone(best.events), i), p.Scenario.Until, c.Check)
		if ok && candidate.fails(p, s, c) {
			best = candidate
		}
	}
	if until := best.shortest(); until < p.Scenario.Until {
		if candidate, ok := p.without(best.events, until, c.Check); ok && candidate.fails(p, s, c) {
			best = candidate
		}
	}
	return best
}

// fails reports whether the reduced scenario fails for cause c, and only because of the schedule.
// If the original scenario fails without faults, the reduced one must fail with the same message,
// not only the same check.
func (r *reduction) fails(of *Player, s fault.Schedule, c cause.Cause) bool {
	setting := of.Setting
	setting.Scenario = r.scenario
	var err error
	if r.player, err = newPlayer(of.task, setting, of.simulate, of.lost); err != nil {
		return false
	}
	if w := r.player.reference.outcome; (w.Red || w.Unplayed) && !of.reference.outcome.Red {
		return false
	}
	r.failing = r.player.run(s)
	o := r.player.outcome(r.failing, s)
	if of.analyzer.FailsAnyway(c.Check) != r.player.analyzer.FailsAnyway(c.Check) {
		return false
	}
	if of.analyzer.FailsAnyway(c.Check) && cause.Normalize(o.message) != cause.Normalize(of.reference.outcome.message) {
		return false
	}
	return o.shows(c) && len(o.Unapplied) == 0
}

// without returns the scenario without the given events, and without the checks and informer delays
// that refer to them. ok is false if another event or the needed check depends on them.
func (p *Player) without(events []int, until time.Duration, needed string) (r reduction, ok bool) {
	gone := map[string]bool{}
	short := *p.Scenario.Scenario
	short.Until, short.Timeline, short.Informers, short.Expect = until, nil, nil, nil
	r.events = events
	for i, ev := range p.Scenario.Timeline {
		if slices.Contains(events, i) {
			gone[ev.Name] = ev.Name != ""
			r.dropped = append(r.dropped, nameOfEvent(&p.Scenario.Timeline[i]))
		} else {
			short.Timeline = append(short.Timeline, ev)
		}
	}
	for _, ev := range short.Timeline {
		if gone[ev.Once] {
			return r, false
		}
	}
	for i, c := range p.Scenario.Informers {
		if c.Hold != nil && (gone[c.Hold.From.Event] || c.Hold.Until != nil && gone[c.Hold.Until.Event]) {
			r.clocks = append(r.clocks, i)
		} else {
			short.Informers = append(short.Informers, c)
		}
	}
	for i, c := range p.Scenario.Expect {
		if traits := c.Demand.Traits(); gone[traits.From.Event] {
			r.checks = append(r.checks, i)
			if c.Name == needed {
				return r, false
			}
		} else {
			short.Expect = append(short.Expect, c)
		}
	}
	loaded, err := p.Scenario.Simulator().Compile(&short)
	r.scenario = loaded
	return r, err == nil
}

func nameOfEvent(ev *scenario.Event) string {
	return cmp.Or(ev.Name, fmt.Sprintf("the event on line %d", ev.Pos.Line))
}

// shortest returns the earliest end of the run that still includes every time in the scenario.
func (r *reduction) shortest() time.Duration {
	least := time.Second
	reach := func(at time.Duration) { least = max(least, at) }
	for i := range r.scenario.Timeline {
		if at := r.scenario.Timeline[i].At; at != nil {
			reach(*at)
		}
		reach(r.scenario.Timeline[i].After)
	}
	if r.player != nil {
		reach(r.player.reference.lastUser)
	}
	for _, c := range r.scenario.Informers {
		if c.Hold != nil {
			reach(c.Hold.From.Offset)
			if c.Hold.Until != nil {
				reach(c.Hold.Until.Offset)
			}
		}
	}
	for i := range r.scenario.Expect {
		traits := r.scenario.Expect[i].Demand.Traits()
		reach(traits.From.Offset + traits.Lasts)
	}
	return (least + time.Second - 1).Truncate(time.Second)
}
