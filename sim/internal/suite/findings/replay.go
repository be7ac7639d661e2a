package findings

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// ReplayAfterTests replays the saved findings of the suites that go test has run. It returns nil if there are none.
func ReplayAfterTests(ctx context.Context, j *Judging, s *session.TestSession, left packages.Omissions) (*SearchOutcome, error) {
	built, err := s.KeptSuites(session.Suites)
	if err != nil {
		return nil, err
	}
	all, err := Open(j, s, built)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		all = append(all, NewCollector(j, &suite.BuiltSuite{Dir: s.WorkDir, Module: suite.ModuleOf(s.WorkDir)}))
	}
	if err := NoteOutsideSuites(s, all, left); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(all, func(l *SuiteCollector) bool { return len(l.kept)+len(l.report.Suite.Notes) > 0 }) {
		return nil, nil
	}
	if err := ReplaySaved(ctx, all); err != nil {
		return nil, err
	}
	return Conclude(ctx, j, all), nil
}

// replay finds out what has become of a finding. s has the finding's settings.
func (l *SuiteCollector) replay(ctx context.Context, s *suite.BuiltSuite, f *racefile.RaceFile) (replay.Replayed, error) {
	r, err := replay.Run(ctx, s, &f.Race, l.Judging.Runner, l.Judging.Jobs)
	return r.CountingAnyFailure(func(other *races.Race) bool { return l.Accepts(other) || isAcceptedByFile(other, f) }), err
}

// isAcceptedByFile reports whether a saved finding beside the replayed one accepts a race. The schedule of that race has not been
// shrunk, so its ID may differ, and the failing line suffices.
func isAcceptedByFile(race *races.Race, replayed *racefile.RaceFile) bool {
	saved, _ := racefile.Saved(replayed.Dir) // a damaged file accepts nothing
	return slices.ContainsFunc(saved, func(f *racefile.RaceFile) bool {
		failsAtSameLine := f.Race.Test.Name == race.Test.Name && f.Race.Failure.Place.String() == race.Failure.Place.String()
		isSameRace := failsAtSameLine || race.Identity().Matches(f.Race.ID, f.Race.Test.Name)
		return f.Accepted != "" && f.Race.ID != replayed.Race.ID && isSameRace
	})
}

// AddReplayed enters what has become of a saved finding.
func (l *SuiteCollector) AddReplayed(s *suite.BuiltSuite, f *racefile.RaceFile, r replay.Replayed) {
	l.addKubernetes(s.Kubernetes)
	for _, renamed := range r.Renamed {
		l.note(NoteSaved, verdict.Passed, "%s", describeRename(f, renamed)+l.unlessSaving(updateHint(f)))
	}
	if r.Outcome == similar.Passes && slices.ContainsFunc(f.Args, mask.HasStandIn) {
		result := similar.Untested.Result(l.policyFor(f))
		l.note(NoteUntested, result, "%s was found with a flag whose value is masked, and passes without it: pass that flag again, or remove it from args in %s", f.Race.ID, userfile.Relative(f.Path))
		return
	}
	isDecided := r.Outcome == similar.Fails || r.Outcome == similar.Passes
	if f.Race.Advice != "" && isDecided {
		l.noteReplayedAdvice(r)
		return
	}
	id := f.Race.ID
	policy := l.policyFor(f)
	policy.NeedsOtherTags = r.Outcome == similar.Absent && needsOtherTags(f, s)
	result := r.Outcome.Result(policy)
	switch r.Outcome {
	case similar.Inconclusive:
		if r.WithoutVerdict > 0 {
			l.note(NoteNoVerdict, result, "%s may still fail: %s, so look for a loop that never waits", id, attempts(r))
			return
		}
		if r.StuckBy != "" {
			l.note(NoteNoVerdict, result, "the replay of %s has no verdict: %s", id, r.StuckBy)
			return
		}
		l.note(NoteNoVerdict, result, "the replay of %s got stuck or was interrupted, or the suite's set-up fails: %s prints the suite's output", id, ReplayCommand(id))
	case similar.Absent:
		l.note(NoteUntested, result, "%s", absence(s, f, r))
	case similar.Untested:
		l.note(NoteUntested, result, "%s has tested nothing: %s; %s", id, cmp.Or(r.NotProbed, attempts(r)), remedyForUntested(f))
	case similar.FailsAnyway:
		l.noteFailure(NoteBroken, result, races.Failed{Test: r.Race.Test, Failure: *r.Failure}, " in the replay of "+id+", even without its faults")
	case similar.Passes:
		l.note(NoteSaved, result, "%s no longer fails: %s", id, attempts(r))
	case similar.Fails, similar.FailsNearby: // it is a finding again, to which --fail-on and --update-baseline apply too
		race := raceNow(r)
		found := Finding(s, race)
		if f.IsSaved() {
			found.File = userfile.Relative(f.Path)
			found.Notes = append(found.Notes, "saved in "+found.File)
		} else if !isFoundByID(f) {
			found.Replay = ReplayCommand(userfile.Relative(f.Path))
		}
		if r.Outcome == similar.FailsNearby {
			found.Notes = append(found.Notes, DescribeNearby(r)+l.unlessSaving("; --replay with --save keeps it"))
			found.Notes = append(found.Notes, "the cause and the evidence are those of the saved schedule, so search again for those of this one")
		}
		if quoted := found.Account.Source; quoted != nil && r.Violation == nil && f.HasCauseMoved() {
			quoted.Lines, found.Notes = nil, append(found.Notes, render.OutdatedSource)
		}
		l.add(found, failingRun{s, race})
	}
}

// remedyForUntested is for a finding whose fault has nothing left to act on, as after a fix that removes the faulted request.
func remedyForUntested(f *racefile.RaceFile) string {
	search := "search its test again"
	if f.Race.Schedule.Probe != nil {
		search += " with --probes"
	}
	if !f.IsSaved() {
		return search
	}
	return "if your fix has removed what the finding needs, delete " + userfile.Relative(f.Path) + ", and " + search
}

func (l *SuiteCollector) policyFor(f *racefile.RaceFile) similar.ReplayPolicy {
	return similar.ReplayPolicy{Strict: l.Judging.Strict, Accepted: l.Accepts(&f.Race)}
}

// isFoundByID reports whether the ID of a finding leads to its file, or to an equal one.
func isFoundByID(f *racefile.RaceFile) bool {
	byID, _ := racefile.Find(f.Race.ID) // an error is about another file
	if byID == nil {
		return false
	}
	return byID.Path == f.Path || byID.Text() == f.Text()
}

// raceNow returns a saved race with the failure that its replay has shown.
func raceNow(r replay.Replayed) *races.Race {
	race := *r.Race
	race.Schedule = r.Schedule
	if r.Outcome == similar.FailsNearby && len(r.Schedule.Faults()) > 0 {
		race.Trigger = nil
		for _, f := range r.Schedule.Faults() {
			race.Trigger = append(race.Trigger, cmp.Or(kinds.DescribePoint(f), cause.DescribeFault(f)))
		}
	}
	if !slices.EqualFunc(r.Race.Schedule.Faults(), r.Schedule.Faults(), func(a, b engine.Fault) bool { return a.Point == b.Point }) {
		race.Sides = nil
		for _, side := range r.Race.Sides { // their points may name other operations now
			race.Sides = append(race.Sides, races.RaceSide{Text: side.Text, Stack: side.Stack})
		}
	}
	if now := r.Violation; now != nil {
		race.Trigger = now.Trigger
		race.Sides = now.Sides
		race.Verdict = now.Verdict
		race.Cause = now.Cause
	}
	race.SetFailure(r.Failure)
	return &race
}

func describeRename(f *racefile.RaceFile, r replay.RenamedTest) string {
	return fmt.Sprintf(`%s follows the renamed test "%s" to "%s", which has %s`, f.Race.ID, r.From, r.To, strings.Join(r.Evidence, ", "))
}

func updateHint(f *racefile.RaceFile) string {
	return ": " + ReplayCommand(f.Race.ID) + " --save updates the file"
}

// unlessSaving returns a hint at --replay with --save, or "" if that is the running command.
func (l *SuiteCollector) unlessSaving(hint string) string {
	if l.SavesReplayed {
		return ""
	}
	return hint
}

// DescribeNearby says how a replay has failed although its saved schedule passes.
func DescribeNearby(r replay.Replayed) string {
	if p := r.Schedule.Probe; p != nil {
		return "the saved probe passes, but the same mistake shows with another " + p.Target.Kind
	}
	return r.Describe("race")
}

// attempts says what a replay that passes has tried.
func attempts(r replay.Replayed) string {
	if r.Race.Schedule.Probe != nil {
		return "the probe finds nothing wrong"
	}
	text := r.Describe("race")
	if r.Other != nil {
		text += "; one fails" + AtPlace(r.Other.Place) + " for another cause, so search again"
	}
	return text
}
