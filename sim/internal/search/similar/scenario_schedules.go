package similar

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxRuns limits the similar schedules of one scenario, apart from the longer delays at the points of the saved ones.
const maxRuns = 32

// defaultGrace is the time to converge after a fault that the scenario's author has not chosen.
const defaultGrace = 5 * time.Minute

// scenarioSchedules implements SimilarSchedules for a scenario that passes as it is written.
type scenarioSchedules struct {
	asWritten *run.Result
	scenario  *run.LoadedScenario
	judge     func(*run.LoadedScenario) *run.Result
	// bug names the checks that show the bug. If it is empty, any check does.
	bug []string
	// isKnown reports that the scenario has shown its bug on another revision.
	isKnown bool
	// unapplied lists the points of the faults that had no effect. It is empty if the bug needs none of them.
	unapplied []string

	queue    []candidate
	runsLeft int
	replay   ScenarioReplay
}

func newScenarioSchedules(asWritten *run.Result, known *KnownBug, judge func(*run.LoadedScenario) *run.Result) *scenarioSchedules {
	s := &scenarioSchedules{
		asWritten: asWritten, scenario: asWritten.Scenario, judge: judge, bug: savedCheck(asWritten), unapplied: asWritten.Unapplied,
		runsLeft: maxRuns, replay: ScenarioReplay{Run: asWritten, writtenUntil: asWritten.Scenario.Until},
	}
	if known != nil {
		s.bug = known.Checks
		s.isKnown = true
		isNeeded := func(point string) bool { return !slices.Contains(known.Unapplied, point) }
		if !slices.ContainsFunc(s.unapplied, isNeeded) {
			s.unapplied = nil
		}
	}
	written := candidate{schedule: s.scenario.Schedule}
	if len(s.unapplied) > 0 {
		s.queue = written.moved(asWritten, s.mayLengthen())
	}
	if s.mayLengthen() {
		longer := written.lengthened(asWritten)
		if len(s.unapplied) == 0 {
			longer = append(longer, written.lagged(asWritten)...)
		}
		s.queue = append(s.queue, longer...)
		s.runsLeft += len(longer)
	}
	if s.isSaved() {
		s.queue = append(s.queue, written.renumbered(asWritten)...)
	}
	return s
}

// savedCheck returns the check that a saved finding is named after. It returns none if the run lacks that check.
func savedCheck(r *run.Result) []string {
	name := r.Scenario.Metadata.Name
	id, _, isSaved := ids.SavedAs(name)
	var checks []string
	for _, c := range r.Checks {
		if isSaved && strings.HasSuffix(name, "-"+c.Name+"-"+id) {
			checks = append(checks, c.Name)
		}
	}
	return checks
}

// isSaved reports whether the scenario is a saved finding, whose checks hold under every fault of a search.
func (s *scenarioSchedules) isSaved() bool { return s.scenario.Grace > 0 }

func (s *scenarioSchedules) mayLengthen() bool { return s.isSaved() || s.isKnown }

// Next returns one schedule, the most similar, because the run of each may add others.
func (s *scenarioSchedules) Next() []candidate {
	if s.runsLeft == 0 || len(s.queue) == 0 {
		return nil
	}
	slices.SortStableFunc(s.queue, func(a, b candidate) int { return cmp.Compare(a.distance, b.distance) })
	nearest := s.queue[0]
	s.queue = s.queue[1:]
	s.runsLeft--
	return []candidate{nearest}
}

// Run implements SimilarSchedules.
func (s *scenarioSchedules) Run(all []candidate) (runs []*run.Result) {
	for _, c := range all {
		sc := WithSchedule(s.scenario, c.schedule, s.graceFor(c))
		if c.keepsOrder {
			postpone(sc.Scenario, s.savedEnd(c), c.longestDelay()+sc.Grace)
		}
		runs = append(runs, s.judge(sc))
	}
	return runs
}

// savedEnd returns when the last step that a candidate delays has happened in the scenario as it is written.
func (s *scenarioSchedules) savedEnd(c candidate) (end time.Duration) {
	for _, i := range c.changed {
		if step := stepOf(c.schedule[i], s.asWritten); step != nil {
			end = max(end, step.At)
		}
	}
	return end
}

// graceFor returns how long after its last fault a run may converge, or 0 for the author's deadlines and counts. These hold only
// for faults like the author's. They still judge a known bug whose fault has merely moved, because they may be what shows it.
// A back-off that has doubled during a delay can last as long again.
func (s *scenarioSchedules) graceFor(c candidate) time.Duration {
	if s.isKnown && !c.isLonger {
		return s.scenario.Grace
	}
	return max(cmp.Or(s.scenario.Grace, defaultGrace), c.longestDelay())
}

// Judge implements SimilarSchedules.
func (s *scenarioSchedules) Judge(c candidate, r *run.Result) Sighting {
	if r.Status != run.Judged {
		s.replay.Run = r
		if r.Status == run.Aborted {
			return Interrupted
		}
		return Stuck
	}
	if !c.appliesIn(r) {
		return Irrelevant
	}
	var other, overtaken []string
	for _, name := range slices.DeleteFunc(r.Failed(), cause.IsAboutScenario) {
		switch {
		case !s.showsBug(name):
			other = append(other, name)
		case c.isLonger && isOvertaken(name, c, r):
			overtaken = append(overtaken, name)
		default:
			s.replay.Run = r
			return ShowsBug
		}
	}
	if len(overtaken) > 0 {
		s.retryOvertaken(c, overtaken)
		return Irrelevant
	}
	if slices.Contains(r.Failed(), check.TimelineHappens) {
		return Irrelevant
	}
	s.replay.otherChecks = append(s.replay.otherChecks, other...)
	if len(s.unapplied) == 0 {
		return LacksBug
	}
	s.queue = append(s.queue, c.moved(r, s.mayLengthen())...)
	if !s.movesUnapplied(c) { // a longer delay of another fault does not replace the missing one
		return Irrelevant
	}
	return LacksBug
}

// retryOvertaken queues what may replace a candidate that some checks could not judge.
func (s *scenarioSchedules) retryOvertaken(c candidate, checks []string) {
	if c.keepsOrder {
		s.replay.overtakenChecks = append(s.replay.overtakenChecks, checks...)
	}
	retries := c.lessOvertaken()
	s.queue = append(retries, s.queue...)
	s.runsLeft += len(retries)
}

// LongestDelay implements SimilarSchedules.
func (s *scenarioSchedules) LongestDelay(c candidate) time.Duration { return c.longestDelay() }

// showsBug reports whether a failed check counts as the bug.
func (s *scenarioSchedules) showsBug(failed string) bool {
	endsRun := failed == check.HotLoop || failed == check.NoPanic // the bug's own check then has no chance to fail
	return endsRun || len(s.bug) == 0 || slices.Contains(s.bug, failed)
}

// movesUnapplied reports whether a candidate has changed a fault that had no effect in the scenario as it is written.
func (s *scenarioSchedules) movesUnapplied(c candidate) bool {
	return slices.ContainsFunc(c.changed, func(i int) bool { return slices.Contains(s.unapplied, s.scenario.Schedule[i].Point) })
}

// isOvertaken reports whether a check expects a passing state, and the next event of the timeline has come before the
// controller has had the check's time after a longer delay. A grace period does not help there: if the user scales to 3 and
// then to 1 during the delay, a correct controller never has 3 replicas.
func isOvertaken(name string, c candidate, r *run.Result) bool {
	i := slices.IndexFunc(r.Scenario.Expect, func(k check.Check) bool { return k.Name == name })
	if i < 0 {
		return false
	}
	demand, isEventually := r.Scenario.Expect[i].Demand.(*check.Eventually)
	if !isEventually || demand.Lasting {
		return false
	}
	isTrigger := func(e run.DoneEvent) bool {
		return demand.Of.Event != "" && r.Scenario.Timeline[e.Index].Name == demand.Of.Event
	}
	later := r.Events[slices.IndexFunc(r.Events, isTrigger)+1:]
	return slices.ContainsFunc(c.changed, func(index int) bool {
		return followsClosely(later, c.schedule[index], demand.Within, r)
	})
}

// followsClosely reports whether one of some events happens during the delay of a fault, or within a time after it.
func followsClosely(events []run.DoneEvent, f scenario.Fault, within time.Duration, r *run.Result) bool {
	delayed := stepOf(f, r)
	if delayed == nil {
		return false
	}
	return slices.ContainsFunc(events, func(e run.DoneEvent) bool {
		at := r.Trace.Steps[min(e.Step, len(r.Trace.Steps)-1)].At
		return at > delayed.Raised && at <= delayed.At+within
	})
}
