package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/predict"
)

// predictedFor returns the schedules that package predict derives from a player's run without faults. It repeats that run with call stacks.
func predictedFor(p *Player, in windows) []fault.Schedule {
	g := p.generator()
	mayFault, owners := map[engine.Point]bool{}, watchedOwners(p.reference.steps)
	for s := range g.candidateSteps(g.firstUserStep(), in) {
		mayFault[s.Point] = isWork(s) && !owners.orphans(s)
	}
	for _, s := range p.reference.steps {
		if s.Point.Process == engine.User {
			mayFault[s.Point] = in.contain(s.At) && !g.inScenarioSchedule(s.Point.String())
		}
	}
	var readers []func(engine.Ref) bool
	for c := range p.checks() {
		if reads := cause.ObjectsOf(p.Scenario, c.Name); reads != nil {
			readers = append(readers, reads)
		}
	}
	reference := predict.FaultFreeRun{
		Trace:    p.detailedReference().Trace,
		MayFault: func(s *engine.Step) bool { return mayFault[s.Point] },
		IsChecked: func(ref engine.Ref) bool { // checks without an expression, such as settles, are about all objects
			return len(readers) == 0 || slices.ContainsFunc(readers, func(reads func(engine.Ref) bool) bool { return reads(ref) })
		},
	}
	predicted := distinct(reference.Schedules())
	first := min(len(predicted), beforeMapOrders)
	return slices.Concat(predicted[:first], predict.Alternate(g.otherMapOrders(), predicted[first:]))
}

// beforeMapOrders is how many predicted schedules precede the first other order of maps: one of each type.
const beforeMapOrders = 5

// otherMapOrders returns a few schedules that only let the tested code iterate over its maps in another order. Go chooses that
// order anew in each run, so a bug that the default seed hides needs no other bad luck.
func (g generator) otherMapOrders() (all []fault.Schedule) {
	isStart := func(s engine.Step) bool { return s.Point.Verb == engine.VerbStart && g.underTest[s.Point.Process] }
	i := slices.IndexFunc(g.reference.steps, isStart)
	if i < 0 {
		return nil
	}
	for _, t := range g.moment(&g.reference.steps[i]).Try() {
		if chance, isChance := t.Effect.(fault.Chance); isChance && chance.Of == fault.OfMaps && !g.inScenarioSchedule(t.Point) {
			all = append(all, fault.Schedule{t.Fault})
		}
	}
	return all
}

// A countedSchedule is a schedule with the report's counter for its type.
type countedSchedule struct {
	fault.Schedule
	count *int
}

// firstPhase lets the predicted schedules and the batches take turns, because the batches guard against what the prediction misses.
func (plan phasePlanner) firstPhase(predicted, batches []fault.Schedule) phase {
	s := plan.search
	counted := func(schedules []fault.Schedule, count *int) (all []countedSchedule) {
		for _, schedule := range schedules {
			all = append(all, countedSchedule{schedule, count})
		}
		return all
	}
	counts := &s.report.Schedules
	all := predict.Alternate(counted(predicted, &counts.Predicted), counted(batches, &counts.Together))
	name := "batches of faults"
	if len(predicted) > 0 {
		name = "predicted faults"
	}
	return phase{
		name: name, n: len(all),
		countOf: func(i int) *int { return all[i].count },
		make:    func(i int) fault.Schedule { return s.capDelays(all[i].Schedule) },
	}
}
