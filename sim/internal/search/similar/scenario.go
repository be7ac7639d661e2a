package similar

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A ScenarioReplay is the run of a scenario together with its similar schedules.
type ScenarioReplay struct {
	// Run gives the verdict. It is the run of a similar schedule if one shows the bug, has no verdict or was aborted, and
	// otherwise that of the scenario as it is written.
	Run *run.Result
	// Attempts is nil if the scenario needed no similar schedule.
	Attempts *Attempts

	// writtenUntil is the end of the scenario as it is written. A run with postponed events ends later.
	writtenUntil time.Duration
	// otherChecks names the checks that similar schedules have failed without showing the bug.
	otherChecks []string
	// overtakenChecks names the checks of the bug that a longer delay has kept from being judged: see isOvertaken.
	overtakenChecks []string
}

// A KnownBug is how a scenario fails on another revision.
type KnownBug struct {
	// Checks names the checks that fail there.
	Checks []string
	// Unapplied lists the points of the faults that had no effect there, which the bug therefore does not need.
	Unapplied []string
}

// Search follows a passing run with similar schedules, and has judge run each such scenario. It leaves built-in controllers
// alone, because a user cannot change their code.
//
//   - A fault that had no effect moves to similar decision points.
//   - The delays of a saved finding or of a known bug grow, also those of informerDelays. Any other scenario keeps the delays
//     that its author has chosen.
//   - The other faults of a saved finding move to repetitions of their requests and events.
//
// bug may be nil. The bug is then the check in the name of a saved finding, or else any check.
func Search(asWritten *run.Result, bug *KnownBug, judge func(*run.LoadedScenario) *run.Result) ScenarioReplay {
	if asWritten.Status != run.Judged || asWritten.Red() || asWritten.Scenario.Type() != run.TypeTree {
		return ScenarioReplay{Run: asWritten}
	}
	s := newScenarioSchedules(asWritten, bug, judge)
	if len(s.queue) > 0 || len(s.unapplied) > 0 {
		s.replay.Attempts = new(Try(s.unapplied, s))
	}
	return s.replay
}

// WithSchedule returns a copy of a scenario with other faults and another grace period.
func WithSchedule(sc *run.LoadedScenario, schedule []scenario.Fault, grace time.Duration) *run.LoadedScenario {
	content := *sc.Scenario
	content.Schedule = schedule
	content.Grace = grace
	changed := *sc
	changed.Scenario = &content
	return &changed
}

// Status says whether the scenario's bug is still there.
func (s ScenarioReplay) Status() ReplayStatus {
	switch {
	case s.Run.Status != run.Judged:
		return Inconclusive
	case s.FailsNearby():
		return FailsNearby
	case s.Run.Red():
		return Fails
	case s.UntestedFault() != nil:
		return Untested
	}
	return Passes
}

// FailsNearby reports whether the scenario passes as it is written, but a similar schedule shows the bug.
func (s ScenarioReplay) FailsNearby() bool {
	return s.Attempts != nil && s.Attempts.Status() == FailsNearby
}

// UntestedFault returns a fault that had no effect and that nothing could replace, or nil. An optional fault does not
// count, because its author expects that the request may be gone.
func (s ScenarioReplay) UntestedFault() *scenario.Fault {
	if s.Attempts == nil || s.Attempts.Status() != Untested {
		return nil
	}
	for _, f := range s.Run.Scenario.Schedule {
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
	if s.FailsNearby() || s.Run.Status != run.Judged {
		var faults []string
		for _, f := range s.Run.Scenario.Schedule {
			faults = append(faults, cause.DescribeFault(f.Fault))
		}
		if s.Run.Scenario.Until > s.writtenUntil {
			faults = append(faults, "the later events of the timeline wait for that")
		}
		return []string{text + ": " + strings.Join(faults, "; ")}
	}
	if len(s.otherChecks) > 0 {
		text += "; at least one fails another check (" + listOf(s.otherChecks) + "), so search again"
	}
	if len(s.overtakenChecks) > 0 {
		text += "; a longer delay could not be judged by " + listOf(s.overtakenChecks) +
			", because the next event came too soon: move that event, or add lasting: true to the check"
	}
	return []string{text}
}

func listOf(names []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
}
