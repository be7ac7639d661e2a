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
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Replay builds the package of one finding, and replays that finding with the suite's own output. o.Start, if it is set,
// replaces the finding's date.
func Replay(ctx context.Context, o Options, idOrFile string) (*SearchOutcome, error) {
	f, err := racefile.Find(idOrFile)
	if err != nil {
		return nil, err
	} else if f == nil {
		return nil, fmt.Errorf("--replay: expected the ID or the file of a suite's finding, found %q neither in this module nor in the cache: repeat the search that reported it, or use vmreplay run for a scenario", idOrFile)
	}
	s, release, err := Open(ctx, f, o)
	if err != nil {
		return nil, err
	}
	defer release()
	s.Start = cmp.Or(o.Start, s.Start)
	l := newLedger(&o, s)
	l.kept = []*racefile.RaceFile{f}
	r, err := l.replay(ctx, s, f)
	if err != nil {
		return nil, err
	} else if r.Outcome == races.Absent {
		return nil, errors.New(absence(s, f))
	}
	current := *f
	if r.Outcome == races.FailsNearby {
		current.Race, current.Start = *raceNow(f, r), s.Start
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
func (s *session) replayAfterTests(ctx context.Context, o *Options) (int, error) {
	built, err := s.keptSuites()
	if err != nil {
		return 0, err
	}
	all, err := openLedgers(o, built)
	if err != nil || !slices.ContainsFunc(all, func(l *ledger) bool { return len(l.kept) > 0 }) {
		return exitPassed, err
	}
	if err := replaySaved(ctx, all); err != nil {
		return 0, err
	}
	out := conclude(ctx, o, all)
	_, err = io.WriteString(o.Stderr, out.Text())
	return out.exitCode(), err
}

// replaySaved replays each saved finding once, if the filters of some run of its package select its test.
func replaySaved(ctx context.Context, all []*ledger) error {
	replayed := map[string]bool{}
	for i, l := range all {
		waiting := slices.DeleteFunc(slices.Clone(l.kept), func(f *racefile.RaceFile) bool { return replayed[f.Path] })
		chosen, err := l.selected(ctx, waiting)
		if err != nil {
			return err
		}
		for _, f := range chosen {
			replayed[f.Path] = true
			if _, err := l.replay(ctx, f.Configure(l.built), f); err != nil {
				return err
			}
		}
		if left := len(waiting) - len(chosen); left > 0 && (i == len(all)-1 || all[i+1].built.Dir != l.built.Dir) {
			l.note(noteSaved, exitPassed, "the filters leave out %s", render.Plural(left, "saved finding"))
		}
	}
	return nil
}

// selected returns the findings whose tests the user's arguments select, and those whose specs are gone. Only the binary
// can evaluate Ginkgo's filters, so it runs the findings' tests with them.
func (l *ledger) selected(ctx context.Context, files []*racefile.RaceFile) (chosen []*racefile.RaceFile, _ error) {
	args := l.built.SearchArgs()
	if len(files) == 0 || len(args) == 0 {
		return files, nil
	}
	plan := new(suite.FaultPlan)
	for _, f := range files {
		plan.Tests = append(plan.Tests, f.Race.Schedule.Plan().Tests...)
	}
	c := l.built.Case(l.built.Seed, plan)
	c.Args = args
	r, err := l.options.Runner(ctx, c)
	if err != nil || !r.Passed() { // a failure may have made the suite skip a test that is selected
		return files, err
	}
	for _, f := range files {
		t := f.Race.Test
		isGone := t.Kind == wire.Spec && r.Order != nil && !slices.Contains(slices.Concat(r.Order...), t.Name)
		if ran := r.Test(t.Name); isGone || ran != nil && ran.State != wire.Skipped {
			chosen = append(chosen, f)
		}
	}
	return chosen, nil
}

// replay enters what has become of a finding. s has the finding's settings.
func (l *ledger) replay(ctx context.Context, s *races.BuiltSuite, f *racefile.RaceFile) (races.Replayed, error) {
	r, err := races.Replay(ctx, s, &f.Race, races.Options{Run: l.options.Runner, Jobs: l.options.Jobs})
	if err == nil {
		l.addReplayed(s, f, r)
	}
	return r, err
}

func (l *ledger) addReplayed(s *races.BuiltSuite, f *racefile.RaceFile, r races.Replayed) {
	switch id := f.Race.ID; r.Outcome {
	case races.Inconclusive:
		l.note(noteNoVerdict, exitNoVerdict, "the replay of %s got stuck or was interrupted, or the suite's set-up fails: %s prints the suite's output", id, replayCommand(id))
	case races.Absent:
		l.note(noteSaved, exitPassed, "%s", absence(s, f))
	case races.FailsAnyway:
		code := exitFailed
		if slices.Contains(l.acceptedIDs(), id) {
			code = exitPassed
		}
		l.noteFailure(noteBroken, code, races.Failed{Test: f.Race.Test, Failure: *r.Failure}, " in the replay of "+id+", even without its faults")
	case races.Passes:
		l.note(noteSaved, exitPassed, "%s no longer fails: %s", id, attempts(r))
	case races.Fails, races.FailsNearby:
		race := raceNow(f, r)
		found := Finding(s, race)
		if f.IsSaved() {
			found.File = userfile.Relative(f.Path)
			found.Notes = append(found.Notes, "saved in "+found.File)
		} else if byID, _ := racefile.Find(id); byID == nil || byID.Path != f.Path { // an error is about another file
			found.Replay = replayCommand(userfile.Relative(f.Path))
		}
		if r.Outcome == races.FailsNearby {
			found.Notes = append(found.Notes, savedSchedule(r)+", but this similar one fails; --replay with --save keeps it")
		}
		if quoted := found.Account.Source; quoted != nil && f.HasCauseMoved() {
			quoted.Lines, found.Notes = nil, append(found.Notes, render.OutdatedSource)
		}
		l.add(found, failingRun{s, race})
	}
}

// raceNow returns a saved race with the failure that its replay has shown.
func raceNow(f *racefile.RaceFile, r races.Replayed) *races.Race {
	race := f.Race
	if race.Failure, race.Schedule = *r.Failure, r.Schedule; r.Outcome == races.FailsNearby && len(r.Schedule.Faults()) > 0 {
		race.Trigger = cause.DescribeFaults(r.Schedule.Faults())
	}
	if !slices.EqualFunc(f.Race.Schedule.Faults(), r.Schedule.Faults(), func(a, b engine.Fault) bool { return a.Point == b.Point }) {
		race.Sides = nil
		for _, side := range f.Race.Sides { // their points may name other operations now
			race.Sides = append(race.Sides, races.Contender{Text: side.Text, Stack: side.Stack})
		}
	}
	return &race
}

func absence(s *races.BuiltSuite, f *racefile.RaceFile) string {
	remedy := "correct the name in " + userfile.Relative(f.Path) + ", or delete that file"
	if entries := f.Race.Schedule.Entries; len(entries) > 1 {
		remedy = "correct its name or that of " + entries[0].Name + " in " + userfile.Relative(f.Path) + ", or delete that file"
	}
	if len(f.BuildFlags) > 0 && !slices.Equal(f.BuildFlags, s.BuildFlags) {
		remedy = "it was found with " + strings.Join(f.BuildFlags, " ")
	}
	return fmt.Sprintf(`%s was not replayed, because "%s" is gone or skipped: %s`, f.Race.ID, f.Race.Test.Name, remedy)
}

func savedSchedule(r races.Replayed) string {
	if len(r.Unapplied) == 0 {
		return "the saved schedule passes"
	}
	return `the saved schedule no longer applies (the run has no "` + strings.Join(r.Unapplied, `", "`) + `")`
}

// attempts says what a replay that passes has tried.
func attempts(r races.Replayed) string {
	text := savedSchedule(r) + ", and there is no similar one to try, so only a new search can show that the race is gone"
	if r.Nearby > 0 {
		text = savedSchedule(r) + ", and " + render.Plural(r.Nearby, "similar schedule") + " did not show the race"
	}
	if r.Longest > 0 {
		text += fmt.Sprintf(", with delays of up to %v", r.Longest.Round(time.Millisecond))
	}
	if r.Other != nil {
		text += "; one fails" + at(r.Other.Place) + " for another cause, so search again"
	}
	return text
}
