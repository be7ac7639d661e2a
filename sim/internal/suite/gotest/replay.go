package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// describeNonFinding says what an argument of --replay is instead of a finding, and what to do.
func describeNonFinding(arg string) string {
	if traced, _ := plainrun.Find(arg); traced != nil { // a damaged record is of no use to show either
		return fmt.Sprintf("the trace %s of a plain run: vmreplay show %[1]s repeats its tests", arg)
	}
	if userfile.Exists(arg) {
		return fmt.Sprintf("that %q exists, but holds none: pass a file that --save has written, or use vmreplay run for a scenario", arg)
	}
	return fmt.Sprintf("%q neither in this module nor in the cache: repeat the search that reported it, or use vmreplay run for a scenario", arg)
}

// Replay builds the package of one finding, and replays that finding with the suite's own output. It first finishes
// an analysis that the search has not. o.Start, if it is set, replaces the finding's date.
func Replay(ctx context.Context, o Options, idOrFile string) (*SearchOutcome, error) {
	f, err := racefile.Find(idOrFile)
	if err != nil {
		return nil, err
	} else if f == nil {
		return nil, fmt.Errorf("--replay: expected the ID or the file of a suite's finding, found %s", describeNonFinding(idOrFile))
	}
	if o.Save && f.Race.Advice != "" {
		return nil, fmt.Errorf("--save: expected a finding, found the advice %s, which fails no run: add an assertion that objects to it, and search again", f.Race.ID)
	}
	s, release, err := Open(ctx, f, o)
	if err != nil {
		return nil, err
	}
	defer release()
	s.Start = cmp.Or(o.Start, s.Start)
	l := newLedger(&o, s)
	l.savesReplayed = o.Save
	f, err = l.finish(ctx, f)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return conclude(ctx, &o, []*ledger{l}), nil
	}
	s.Seed = f.Race.Schedule.Seed
	l.kept = []*racefile.RaceFile{f}
	r, err := o.replay(ctx, s, f)
	if err != nil {
		return nil, err
	} else if r.Outcome == races.Absent {
		return nil, errors.New(absence(s, f, r))
	}
	l.addReplayed(s, f, r)
	current := *f
	current.Race = *r.Race
	if r.Outcome == races.FailsNearby {
		current.Race = *raceNow(r)
		current.Start = s.Start
	}
	if err := runAloud(ctx, &o, s, current.Race.Schedule); err != nil {
		return nil, err
	}
	if o.Save {
		l.save(&current)
	}
	return conclude(ctx, &o, []*ledger{l}), nil
}

// outputFlags are the switches of a test binary that only change what it prints.
var outputFlags = strings.Fields("test.v ginkgo.v ginkgo.vv ginkgo.no-color")

// runAloud runs a schedule to the end of the binary, because a suite prints a failure only after its test.
func runAloud(ctx context.Context, o *Options, s *races.BuiltSuite, schedule races.Schedule) error {
	c := s.Case(schedule.Seed, schedule.Plan())
	c.Plan.Until, c.Stdout, c.Stderr = "", o.Stdout, o.Stderr
	for _, arg := range s.Args {
		if slices.Contains(outputFlags, flagName(arg)) {
			c.Args = append(suite.Args{arg}, c.Args...)
		}
	}
	_, err := o.Runner(ctx, c)
	return err
}

func flagName(arg string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return name
}

// hasSavedFindings reports whether a binary that runs in the working directory needs to be kept for replays.
func hasSavedFindings(args suite.Args) bool {
	entries, err := os.ReadDir(racefile.Folder)
	return (len(entries) > 0 || errors.Is(err, fs.ErrPermission)) && !onlyLists(args)
}

// onlyLists reports whether a binary names its tests in place of running them.
func onlyLists(args suite.Args) bool {
	return slices.ContainsFunc(args, func(arg string) bool { return flagName(arg) == "test.list" || flagName(arg) == "ginkgo.dry-run" })
}

// replayAfterTests replays the saved findings of the suites that go test has run, prints the result and returns its exit code.
func (s *session) replayAfterTests(ctx context.Context, o *Options, left omissions) (int, error) {
	built, err := s.keptSuites(suites)
	if err != nil {
		return 0, err
	}
	all, err := s.openLedgers(o, built)
	if err != nil {
		return 0, err
	}
	if len(all) == 0 {
		all = append(all, newLedger(o, &races.BuiltSuite{Dir: s.WorkDir, Module: moduleOf(s.WorkDir)}))
	}
	if err := s.noteOutsideSuites(all, left); err != nil {
		return 0, err
	}
	if !slices.ContainsFunc(all, func(l *ledger) bool { return len(l.kept)+len(l.report.Suite.Notes) > 0 }) {
		return exitPassed, nil
	}
	if err := replaySaved(ctx, all); err != nil {
		return 0, err
	}
	out := conclude(ctx, o, all)
	_, err = io.WriteString(o.Stderr, out.Text())
	return out.exitCode(), err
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
		say(w, describeRename(f, renamed)+updateHint(f))
	}
	if r.Outcome == races.Absent {
		say(w, absence(s, f, r))
	}
	if r.Tried > 0 || r.Untested() {
		say(w, f.Race.ID+": "+attempts(r))
	}
	f.Race = *r.Race
	if r.Outcome == races.FailsNearby {
		f.Race = *raceNow(r)
	}
	return r, nil
}

func (l *ledger) addReplayed(s *races.BuiltSuite, f *racefile.RaceFile, r races.Replayed) {
	l.addKubernetes(s.Kubernetes)
	for _, renamed := range r.Renamed {
		l.note(noteSaved, exitPassed, "%s", describeRename(f, renamed)+l.unlessSaving(updateHint(f)))
	}
	if f.Race.Advice != "" && (r.Outcome == races.Fails || r.Outcome == races.Passes) {
		l.noteReplayedAdvice(r)
		return
	}
	switch id := f.Race.ID; r.Outcome {
	case races.Inconclusive:
		if r.Conclusion() == nearby.NoVerdict {
			l.note(noteNoVerdict, exitNoVerdict, "%s may still fail: %s, so look for a loop that never waits", id, attempts(r))
			return
		}
		l.note(noteNoVerdict, exitNoVerdict, "the replay of %s got stuck or was interrupted, or the suite's set-up fails: %s prints the suite's output", id, replayCommand(id))
	case races.Absent:
		l.noteUntested(absence(s, f, r))
	case races.FailsAnyway:
		code := exitFailed
		if slices.Contains(l.acceptedIDs(), id) {
			code = exitPassed
		}
		l.noteFailure(noteBroken, code, races.Failed{Test: r.Race.Test, Failure: *r.Failure}, " in the replay of "+id+", even without its faults")
	case races.Passes:
		if r.Untested() {
			l.noteUntested(fmt.Sprintf("%s has tested nothing: %s; then delete %s", id, attempts(r), userfile.Relative(f.Path)))
			return
		}
		l.note(noteSaved, exitPassed, "%s no longer fails: %s", id, attempts(r))
	case races.Fails, races.FailsNearby:
		race := raceNow(r)
		found := Finding(s, race)
		if f.IsSaved() {
			found.File = userfile.Relative(f.Path)
			found.Notes = append(found.Notes, "saved in "+found.File)
		} else if byID, _ := racefile.Find(id); byID == nil || byID.Path != f.Path && byID.Text() != f.Text() { // an error is about another file
			found.Replay = replayCommand(userfile.Relative(f.Path))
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
	return ": " + replayCommand(f.Race.ID) + " --save updates the file"
}

// unlessSaving returns a hint at --replay with --save, or "" if that is the running command.
func (l *ledger) unlessSaving(hint string) string {
	if l.savesReplayed {
		return ""
	}
	return hint
}

// attempts says what a replay that passes has tried.
func attempts(r races.Replayed) string {
	text := r.Describe("race")
	if r.Other != nil {
		text += "; one fails" + at(r.Other.Place) + " for another cause, so search again"
	}
	return text
}
