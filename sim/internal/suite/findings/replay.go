package findings

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
)

// Replay replays a finding on its built suite, with the suite's own output. It first finishes an analysis that the search has
// not. seed stands in for the seed of that search if the finding does not have it.
func Replay(ctx context.Context, j *Judging, s *races.BuiltSuite, f *racefile.RaceFile, seed uint64, streams console.Streams) (*SearchOutcome, error) {
	l := NewCollector(j, s)
	l.SavesReplayed = j.Save
	f, err := l.finish(ctx, f, seed, streams.Stderr)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return Conclude(ctx, j, []*SuiteCollector{l}), nil
	}
	s.Seed = f.Race.Schedule.Seed
	l.kept = []*racefile.RaceFile{f}
	r, err := j.replay(ctx, s, f)
	if err != nil {
		return nil, err
	} else if r.Outcome == races.Absent {
		return nil, errors.New(absence(s, f, r))
	}
	l.AddReplayed(s, f, r)
	current := *f
	current.Race = *r.Race
	if r.Outcome == races.FailsNearby {
		current.Race = *raceNow(r)
		current.Start = s.Start
	}
	if err := runAloud(ctx, j.Runner, streams, s, current.Race.Schedule); err != nil {
		return nil, err
	}
	if j.Save {
		l.save(&current)
	}
	return Conclude(ctx, j, []*SuiteCollector{l}), nil
}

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
		all = append(all, NewCollector(j, &races.BuiltSuite{Dir: s.WorkDir, Module: suite.ModuleOf(s.WorkDir)}))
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

// outputFlags are the switches of a test binary that only change what it prints.
var outputFlags = strings.Fields("test.v ginkgo.v ginkgo.vv ginkgo.no-color")

// runAloud runs a schedule to the end of the binary, because a suite prints a failure only after its test.
func runAloud(ctx context.Context, run races.CaseRunner, streams console.Streams, s *races.BuiltSuite, schedule races.Schedule) error {
	c := s.Case(schedule.Seed, schedule.Plan())
	c.Plan.Until = ""
	c.Stdout = streams.Stdout
	c.Stderr = streams.Stderr
	for _, arg := range s.Args {
		if slices.Contains(outputFlags, suite.FlagName(arg)) {
			c.Args = append(suite.Args{arg}, c.Args...)
		}
	}
	_, err := run(ctx, c)
	return err
}

// replay finds out what has become of a finding. s has the finding's settings.
func (j *Judging) replay(ctx context.Context, s *races.BuiltSuite, f *racefile.RaceFile) (races.Replayed, error) {
	return races.Replay(ctx, s, &f.Race, races.Options{Run: j.Runner, Jobs: j.Jobs})
}

// Refresh is for the commands that show one run of a finding. It gives the finding the present names of its tests, and a
// similar schedule that fails if the saved one does not. It prints what it has changed or tried.
func Refresh(ctx context.Context, j Judging, s *races.BuiltSuite, f *racefile.RaceFile, w io.Writer) (races.Replayed, error) {
	r, err := j.replay(ctx, s, f)
	if err != nil {
		return r, err
	}
	for _, renamed := range r.Renamed {
		console.Say(w, describeRename(f, renamed)+updateHint(f))
	}
	if r.Outcome == races.Absent {
		console.Say(w, absence(s, f, r))
	}
	if r.Tried > 0 || r.Untested() {
		console.Say(w, f.Race.ID+": "+attempts(r))
	}
	f.Race = *r.Race
	if r.Outcome == races.FailsNearby {
		f.Race = *raceNow(r)
	}
	return r, nil
}

func (l *SuiteCollector) AddReplayed(s *races.BuiltSuite, f *racefile.RaceFile, r races.Replayed) {
	l.addKubernetes(s.Kubernetes)
	for _, renamed := range r.Renamed {
		l.note(NoteSaved, verdict.Passed, "%s", describeRename(f, renamed)+l.unlessSaving(updateHint(f)))
	}
	isDecided := r.Outcome == races.Fails || r.Outcome == races.Passes
	if f.Race.Advice != "" && isDecided {
		l.noteReplayedAdvice(r)
		return
	}
	switch id := f.Race.ID; r.Outcome {
	case races.Inconclusive:
		if r.Conclusion() == nearby.NoVerdict {
			l.note(noteNoVerdict, verdict.Unfinished, "%s may still fail: %s, so look for a loop that never waits", id, attempts(r))
			return
		}
		l.note(noteNoVerdict, verdict.Unfinished, "the replay of %s got stuck or was interrupted, or the suite's set-up fails: %s prints the suite's output", id, ReplayCommand(id))
	case races.Absent:
		l.noteUntested(absence(s, f, r))
	case races.FailsAnyway:
		result := verdict.Failed
		if slices.Contains(l.acceptedIDs(), id) {
			result = verdict.Passed
		}
		l.noteFailure(NoteBroken, result, races.Failed{Test: r.Race.Test, Failure: *r.Failure}, " in the replay of "+id+", even without its faults")
	case races.Passes:
		if r.Untested() {
			l.noteUntested(fmt.Sprintf("%s has tested nothing: %s; then delete %s", id, attempts(r), userfile.Relative(f.Path)))
			return
		}
		l.note(NoteSaved, verdict.Passed, "%s no longer fails: %s", id, attempts(r))
	case races.Fails, races.FailsNearby:
		race := raceNow(r)
		found := Finding(s, race)
		if f.IsSaved() {
			found.File = userfile.Relative(f.Path)
			found.Notes = append(found.Notes, "saved in "+found.File)
		} else if !isFoundByID(f) {
			found.Replay = ReplayCommand(userfile.Relative(f.Path))
		}
		if r.Outcome == races.FailsNearby {
			found.Notes = append(found.Notes, r.Describe("race")+l.unlessSaving("; --replay with --save keeps it"))
		}
		if quoted := found.Account.Source; quoted != nil && f.HasCauseMoved() {
			quoted.Lines, found.Notes = nil, append(found.Notes, render.OutdatedSource)
		}
		l.add(found, failingRun{s, race})
	}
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
func raceNow(r races.Replayed) *races.Race {
	race := *r.Race
	race.Schedule = r.Schedule
	if r.Outcome == races.FailsNearby && len(r.Schedule.Faults()) > 0 {
		race.Trigger = cause.DescribeFaults(r.Schedule.Faults())
	}
	if !slices.EqualFunc(r.Race.Schedule.Faults(), r.Schedule.Faults(), func(a, b engine.Fault) bool { return a.Point == b.Point }) {
		race.Sides = nil
		for _, side := range r.Race.Sides { // their points may name other operations now
			race.Sides = append(race.Sides, races.Contender{Text: side.Text, Stack: side.Stack})
		}
	}
	race.SetFailure(r.Failure)
	return &race
}

func describeRename(f *racefile.RaceFile, r races.RenamedTest) string {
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

// attempts says what a replay that passes has tried.
func attempts(r races.Replayed) string {
	text := r.Describe("race")
	if r.Other != nil {
		text += "; one fails" + AtPlace(r.Other.Place) + " for another cause, so search again"
	}
	return text
}
