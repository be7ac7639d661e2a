package findings

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// This file accounts for each saved finding: a command replays it, its filters leave it out, or it is untested.

// ReplaySaved replays each saved finding once, if the filters of some run of its package select its test.
func ReplaySaved(ctx context.Context, all []*SuiteCollector) error {
	planned := all[0].planned
	for _, l := range all {
		for _, f := range l.kept {
			planned.Plan(replayItem(f))
		}
	}
	replayed := map[string]bool{}
	for i, l := range all {
		later := slices.DeleteFunc(slices.Clone(all[i+1:]), func(other *SuiteCollector) bool { return other.Built.Dir != l.Built.Dir })
		left := 0
		for _, f := range l.kept {
			hasItsTags := func(l *SuiteCollector) bool { return goargs.HaveSameTests(l.Built.BuildFlags, f.BuildFlags) }
			belongsToLater := !hasItsTags(l) && slices.ContainsFunc(later, hasItsTags)
			if replayed[f.Path] || belongsToLater {
				continue
			}
			r, err := l.replayIfSelected(ctx, f)
			switch {
			case err != nil:
				return err
			case r == nil:
				left++
				planned.Set(replayItem(f), verdict.Passed, "")
			case r.Outcome != similar.Absent || len(later) == 0: // a build with other tags may have the test
				replayed[f.Path] = true
				planned.Set(replayItem(f), verdict.Passed, "") // the notes and findings have the result
				l.AddReplayed(l.suiteFor(f), f, *r)
			}
		}
		if left > 0 && len(later) == 0 {
			l.note(NoteSaved, verdict.Passed, "the filters leave out %s", render.Plural(left, "saved finding"))
		}
	}
	return nil
}

func replayItem(f *racefile.RaceFile) verdict.Item {
	return verdict.Item{Kind: verdict.Finding, Name: "the replay of " + userfile.Relative(f.Path)}
}

// replayIfSelected returns nil if the user's arguments leave out the finding's test, under its saved name or a new one.
func (l *SuiteCollector) replayIfSelected(ctx context.Context, f *racefile.RaceFile) (*replay.Replayed, error) {
	s := l.suiteFor(f)
	isLeftOut, err := l.leavesOut(ctx, s, f.Race.Schedule)
	if err != nil || isLeftOut {
		return nil, err
	}
	r, err := l.replay(ctx, s, f)
	if err == nil && len(r.Renamed) > 0 {
		isLeftOut, err = l.leavesOut(ctx, s, r.Race.Schedule)
	}
	if err != nil || isLeftOut {
		return nil, err
	}
	return &r, l.noteSavedDate(ctx, f, &r)
}

// leavesOut reports whether the last test of a schedule runs with the finding's arguments, which s has, but not with the
// user's. Only the binary can evaluate Ginkgo's filters.
func (l *SuiteCollector) leavesOut(ctx context.Context, s *suite.BuiltSuite, schedule races.Schedule) (bool, error) {
	if len(l.Built.SearchArgs()) == 0 {
		return false, nil
	}
	skips := func(args suite.Args) (bool, error) {
		plan := schedule.Plan()
		plan.Faults = nil
		c := s.Case(s.Seed, plan)
		c.Args = args
		r, err := analysis.RunOnce(ctx, s, l.Judging.Runner, c)
		if err != nil || r == nil {
			return false, err
		}
		// A failure may have made the suite skip a test that is selected.
		hasFailed := !r.Passed() || len(r.Failures) > 0
		test := r.Test(plan.Until)
		hasNotRun := test == nil || test.State == wire.Skipped
		return !hasFailed && hasNotRun, nil
	}
	isSkipped, err := skips(l.Built.SearchArgs())
	if err != nil || !isSkipped {
		return false, err
	}
	isSkippedAnyway, err := skips(s.ReplayArgs())
	return !isSkippedAnyway, err
}

// NoteOutsideSuites enters the saved findings of the folders in which the session has built no suite into the first collector.
func NoteOutsideSuites(s *session.TestSession, all []*SuiteCollector, left packages.Omissions) error {
	for _, path := range left.Misplaced {
		result := similar.Absent.Result(similar.ReplayPolicy{Strict: all[0].Judging.Strict})
		all[0].note(NoteUntested, result, "%s was not replayed, because only the files directly in a package's %s are read: move it there, or delete it",
			userfile.Relative(path), racefile.Folder)
	}
	for _, dir := range left.WithFindings {
		if slices.ContainsFunc(all, func(l *SuiteCollector) bool { return len(l.kept) > 0 && userfile.RealPath(l.Built.Dir) == dir }) {
			continue
		}
		files, err := racefile.Saved(dir)
		if err != nil {
			return err
		}
		reason := "has no tests in this build: pass their -tags, move the file to their package, or delete it"
		tagged := slices.IndexFunc(left.Tagged, func(f packages.TaggedFile) bool { return f.Dir == dir })
		if tagged >= 0 {
			reason = "needs -tags " + left.Tagged[tagged].Tags + ": pass them, or add them to the buildFlags of that file if another command does"
		} else if packages.MatchesAny(s.Scope.RealEnvtest, dir) {
			reason = "is listed under realEnvtest in vmreplay.yaml: remove it there, or delete the file"
		} else if slices.Contains(left.BuiltForReplays, dir) {
			reason = "could not be built for the replay: see above"
		}
		for _, f := range files {
			policy := all[0].policyFor(f)
			policy.Accepted = policy.Accepted || f.Accepted != ""
			policy.NeedsOtherTags = tagged >= 0 && hasTags(f)
			result := similar.Absent.Result(policy)
			all[0].note(NoteUntested, result, "%s was not replayed, because its package %s", userfile.Relative(f.Path), reason)
		}
	}
	return nil
}

func hasTags(f *racefile.RaceFile) bool { return !goargs.HaveSameTests(f.BuildFlags, nil) }

// needsOtherTags reports whether a finding was saved with other build tags than those of a suite.
func needsOtherTags(f *racefile.RaceFile, s *suite.BuiltSuite) bool {
	return hasTags(f) && !goargs.HaveSameTests(f.BuildFlags, s.BuildFlags)
}

// absence says why a finding was not replayed, and what to do.
func absence(s *suite.BuiltSuite, f *racefile.RaceFile, r replay.Replayed) string {
	if r.Lacks != nil {
		return fmt.Sprintf("%s could not be tested, because %s", f.Race.ID, r.Lacks.Explain())
	}
	if r.NeedsDetector {
		return fmt.Sprintf("%s was not replayed, because it is a data race, and no binary with the detector could be built: pass -race to see why", f.Race.ID)
	}
	missing := r.Missing
	file := userfile.Relative(f.Path)
	reason := "is gone, and no other test is clearly the same: correct the name in " + file + ", or delete that file"
	switch {
	case missing.Reason == replay.Skipped:
		reason = "is skipped: let it run, or delete " + file
	case missing.Reason == replay.Unfocused:
		reason = "is left out while other specs have the focus: " + RemoveFocus
	case needsOtherTags(f, s):
		reason = "is not in this build: " + file + " was found with " + strings.Join(f.BuildFlags, " ")
	case missing.Reason == replay.NoSpecs:
		reason = "is a spec, and the suite reports none: let the specs run, or delete " + file
	}
	return fmt.Sprintf(`%s was not replayed, because "%s" %s`, f.Race.ID, missing.Name, reason)
}

// RemoveFocus is the remedy for a suite in which some specs have the focus.
const RemoveFocus = "remove FIt, FDescribe or Focus from the source, or run ginkgo unfocus"
