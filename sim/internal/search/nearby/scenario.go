package nearby

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// maxRuns limits the similar schedules of one scenario.
const maxRuns = 32

// defaultGrace is the time to converge after a fault that the scenario's author has not chosen.
const defaultGrace = 5 * time.Minute

// A ScenarioReplay is the run of a scenario together with its similar schedules.
type ScenarioReplay struct {
	// Run gives the verdict. It is the run of a similar schedule if one shows the bug, has no verdict or was aborted, and
	// otherwise that of the scenario as it is written.
	Run *run.Result
	// Attempts is nil if the scenario needed no similar schedule.
	Attempts *Attempts

	// otherChecks names the checks that similar schedules have failed without showing the bug.
	otherChecks []string
}

// Search moves the faults that had no effect in a passing run to similar decision points, and has judge run each such
// scenario. It leaves built-in controllers alone, because a user cannot change their requests.
//
// bug names the checks by which the scenario is known to show its bug, such as those that fail on another revision. If it
// is empty, the bug is the check in the name of a saved finding, or else any check.
func Search(asWritten *run.Result, bug []string, judge func(*run.Story) *run.Result) ScenarioReplay {
	replay := ScenarioReplay{Run: asWritten}
	sc := asWritten.Story
	if asWritten.Status != run.Judged || asWritten.Red() || len(asWritten.Unapplied) == 0 || sc.Type() != run.TypeTree {
		return replay
	}
	replay.Attempts = &Attempts{Unapplied: asWritten.Unapplied}
	grace := sc.Grace
	if grace == 0 && len(bug) == 0 { // the author's deadlines and counts hold only for the author's faults
		grace = defaultGrace
	}
	if len(bug) == 0 {
		bug = savedCheck(asWritten)
	}
	queue := candidate{schedule: sc.Schedule}.next(asWritten)
	for runs := 0; runs < maxRuns && len(queue) > 0; runs++ {
		slices.SortStableFunc(queue, func(a, b candidate) int { return cmp.Compare(a.distance, b.distance) })
		nearest := queue[0]
		queue = queue[1:]
		r := judge(WithSchedule(sc, nearest.schedule, grace))
		failed := slices.DeleteFunc(r.Failed(), cause.IsAboutScenario)
		switch {
		case r.Status != run.Judged: // each further run that hangs would take many seconds
			replay.Attempts.AddNoVerdict()
			replay.Run = r
			return replay
		case !nearest.appliesIn(r):
			continue
		case slices.ContainsFunc(failed, func(name string) bool { return showsBug(name, bug) }):
			replay.Attempts.AddFailure()
			replay.Run = r
			return replay
		case slices.Contains(r.Failed(), check.TimelineHappens): // the steps that lead to the bug have not all happened
			continue
		}
		replay.Attempts.AddPass(nearest.longestDelay())
		replay.otherChecks = append(replay.otherChecks, failed...)
		queue = append(queue, nearest.next(r)...)
	}
	return replay
}

// WithSchedule returns a copy of a scenario with other faults and another grace period.
func WithSchedule(sc *run.Story, schedule []story.Fault, grace time.Duration) *run.Story {
	content := *sc.Scenario
	content.Schedule = schedule
	content.Grace = grace
	changed := *sc
	changed.Scenario = &content
	return &changed
}

// savedCheck returns the check that a saved finding is named after. It returns none if the run lacks that check.
func savedCheck(r *run.Result) []string {
	name := r.Story.Metadata.Name
	id, _, isSaved := ids.SavedAs(name)
	var checks []string
	for _, c := range r.Checks {
		if isSaved && strings.HasSuffix(name, "-"+c.Name+"-"+id) {
			checks = append(checks, c.Name)
		}
	}
	return checks
}

// showsBug reports whether a failed check counts as the bug.
func showsBug(failed string, bug []string) bool {
	endsRun := failed == check.HotLoop || failed == check.NoPanic // the bug's own check then has no chance to fail
	return endsRun || len(bug) == 0 || slices.Contains(bug, failed)
}

// FailsNearby reports whether the scenario passes as it is written, but a similar schedule shows the bug.
func (s ScenarioReplay) FailsNearby() bool {
	return s.Attempts != nil && s.Attempts.Conclusion() == Failed
}

// UntestedFault returns a fault that had no effect and that nothing could replace, or nil. An optional fault does not
// count, because its author expects that the request may be gone.
func (s ScenarioReplay) UntestedFault() *story.Fault {
	if s.Attempts == nil || !s.Attempts.Untested() {
		return nil
	}
	for _, f := range s.Run.Story.Schedule {
		if !f.Optional && slices.Contains(s.Attempts.Unapplied, f.Point) {
			return &f
		}
	}
	return nil
}

// Remarks says what was tried, in at most one line.
func (s ScenarioReplay) Remarks() []string {
	if s.Attempts == nil {
		return nil
	}
	text := s.Attempts.Describe("bug")
	switch {
	case s.FailsNearby() || s.Run.Status != run.Judged:
		var faults []string
		for _, f := range s.Run.Story.Schedule {
			faults = append(faults, cause.DescribeFault(f.Fault))
		}
		text += ": " + strings.Join(faults, "; ")
	case len(s.otherChecks) > 0:
		names := slices.Compact(slices.Sorted(slices.Values(s.otherChecks)))
		text += "; at least one fails another check (" + strings.Join(names, ", ") + "), so search again"
	}
	return []string{text}
}
