package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// A sighting says whether an earlier suite has a race.
type sighting struct {
	presence finding.RevisionPresence
	// evidence is a clause that says why the race is absent or unknown.
	evidence string
	// lacksTest reports that the race is absent because its test is.
	lacksTest bool
}

// sightingWithoutSuite tells a base that lacks the tests from one whose tests cannot run.
func (e *earlierSuite) sightingWithoutSuite() sighting {
	if e.unusable != nil {
		return sighting{presence: finding.PresenceUnknown, evidence: e.unusable.Error()}
	}
	return sighting{presence: finding.Absent, evidence: "the suite does not exist"}
}

// look replays a race and its similar schedules on an earlier suite. A short search of its test follows, unless the change has
// failed already.
func (j *suiteJudge) look(ctx context.Context, e *earlierSuite, race *races.Race) (sighting, error) {
	if e.suite == nil {
		return e.sightingWithoutSuite(), nil
	}
	r, err := j.replayOn(ctx, e, race)
	if err != nil {
		return sighting{}, err
	}
	if s, isFinal := sightingOfReplay(r); isFinal {
		return s, nil
	}
	pair := racePair{earlier: e, testInBase: r.Race.Test.Name}
	if pair.race, err = j.withSites(ctx, j.head, race); err != nil {
		return sighting{}, err
	}
	if r.Failure != nil {
		isSame, err := j.showsSameRace(ctx, pair, r)
		if err != nil || isSame {
			return sighting{presence: finding.Present}, err
		}
	}
	if lacks, err := j.lacksGoroutines(ctx, pair, r.Race); err != nil || lacks {
		lines := pair.race.goroutines()[0].lines
		at := lines[slices.IndexFunc(lines, e.lines.isNew)]
		return sighting{presence: finding.Absent, evidence: fmt.Sprintf("its test does not have the goroutine of %s", at)}, err
	}
	if j.failedBy != "" {
		return sighting{presence: finding.Absent, evidence: "its schedule and similar ones do not show it"}, nil
	}
	report, isFound, err := j.searchBriefly(ctx, pair, j.testsOf(race, r.Race))
	if err == nil && !isFound {
		isFound, err = j.findAmongRepeats(ctx, pair, report)
	}
	if err != nil || isFound {
		return sighting{presence: finding.Present}, err
	}
	return sightingOfSearch(report, pair), nil
}

// lacksGoroutines reports whether a race only stalls goroutines that the change adds, so that no search of the earlier suite could
// find it. renamed is the race with the names that its tests have there.
func (j *suiteJudge) lacksGoroutines(ctx context.Context, pair racePair, renamed *races.Race) (bool, error) {
	stalled := pair.race.goroutines()
	isAtOldLine := func(site faultSite) bool { return !slices.ContainsFunc(site.lines, pair.earlier.lines.isNew) }
	if len(stalled) == 0 || !pair.race.Schedule.HasOnlyStalls() || slices.ContainsFunc(stalled, isAtOldLine) {
		return false, nil
	}
	replacements, err := j.replacementsFor(ctx, pair, seenRace{Race: renamed})
	replacesOne := func(site faultSite) bool { return replacements[site.key()] != "" }
	return err == nil && !slices.ContainsFunc(stalled, replacesOne), err
}

// replayOn replays a race with the names that its tests have in an earlier suite. A replay also follows a test by its likeness, but a
// test that the working tree still has is no former version of another.
func (j *suiteJudge) replayOn(ctx context.Context, e *earlierSuite, race *races.Race) (replay.Replayed, error) {
	renamed, first, err := j.runOn(ctx, e, race)
	if err != nil {
		return replay.Replayed{}, err
	}
	j.log.sites[renamed] = sitesIn(e.suite.Module, first.Tests...)
	r, err := replay.Run(ctx, e.suite, renamed, j.runCounted, j.options.Jobs)
	if err != nil || r.Race.Test.Name == renamed.Test.Name {
		return r, err
	}
	onHead, err := j.plainRun(ctx, j.head)
	if err == nil && onHead.Test(r.Race.Test.Name) != nil {
		r = replay.Replayed{Outcome: similar.Absent, Race: renamed, Missing: replay.MissingTest{Name: renamed.Test.Name}}
	}
	return r, err
}

// sightingOfReplay returns the answer of a replay that cannot run the race's test.
func sightingOfReplay(r replay.Replayed) (_ sighting, isFinal bool) {
	switch {
	case r.Outcome == similar.Inconclusive:
		return sighting{presence: finding.PresenceUnknown, evidence: strings.TrimSuffix("a run gets stuck, or the suite's set-up fails: "+r.StuckBy, ": ")}, true
	case r.Outcome == similar.FailsAnyway:
		return sighting{presence: finding.PresenceUnknown, evidence: "its test fails" + findings.AtPlace(r.Failure.Place) + " without any fault"}, true
	case r.Outcome != similar.Absent:
		return sighting{}, false
	case r.Lacks != nil:
		return sighting{presence: finding.PresenceUnknown, evidence: r.Lacks.Explain()}, true
	case r.NeedsDetector || r.Missing.Reason == replay.NoSpecs:
		return sighting{presence: finding.PresenceUnknown, evidence: "the binary cannot replay it"}, true
	}
	lacksFailingTest := r.Missing.Name == r.Race.Schedule.Last().Name
	return sighting{presence: finding.Absent, evidence: "its test does not exist or is skipped", lacksTest: lacksFailingTest}, lacksFailingTest
}

// sightingOfSearch returns the answer of a search of one test that has not found the race.
func sightingOfSearch(report *races.SuiteReport, pair racePair) sighting {
	isOfTest := func(f races.Failed) bool { return f.Test.Name == pair.testInBase }
	mayBeRace := func(f races.Failed) bool { return pair.failsAlike(&f.Failure) }
	isUnfinishedLikeness := func(found *races.Race) bool { return found.IsUnfinished && pair.failsAlike(&found.Failure) }
	switch {
	case report.NoVerdict != "":
		return sighting{presence: finding.PresenceUnknown, evidence: report.NoVerdict}
	case slices.ContainsFunc(slices.Concat(report.Broken, report.Retried), isOfTest):
		return sighting{presence: finding.PresenceUnknown, evidence: "its test fails without any fault"}
	case slices.ContainsFunc(report.Unsettled, mayBeRace), slices.ContainsFunc(report.Races, isUnfinishedLikeness):
		return sighting{presence: finding.PresenceUnknown, evidence: "its test fails at the same line, and the time has ended before the analysis"}
	case report.Rounds <= report.Stuck && findings.HasTrials(report):
		return sighting{presence: finding.PresenceUnknown, evidence: "no schedule of a search of its test has finished"}
	case report.Rounds == 0:
		return sighting{presence: finding.Absent, evidence: "its schedule does not show it, and its test has nothing that a search could vary"}
	}
	return sighting{presence: finding.Absent, evidence: fmt.Sprintf("its schedule, similar ones and a search of its test with %s do not show it", render.Plural(report.Rounds, "schedule"))}
}

// showsSameRace decides whether the failure of a replay is the replayed race. A replay by itself accepts any failure in the
// race's file, because its usual question is whether a fix works.
func (j *suiteJudge) showsSameRace(ctx context.Context, pair racePair, r replay.Replayed) (bool, error) {
	if pair.race.Failure.DataRace != nil { // the replay has compared both accesses
		return r.Failure.DataRace != nil, nil
	}
	hasSameSchedule := r.Outcome == similar.Fails
	failing := &races.Race{Test: r.Race.Test, Failure: *r.Failure, Schedule: r.Schedule}
	if sites, hasRun := j.log.sites[r.Race]; hasRun && hasSameSchedule {
		j.log.sites[failing] = sites
	}
	seen, err := j.withSites(ctx, pair.earlier.suite, failing)
	if err != nil {
		return false, err
	}
	old, err := j.relate(ctx, pair, seen)
	old.hasSameSchedule = hasSameSchedule
	switch {
	case err != nil, pair.isElsewhere(old):
		return false, err
	case pair.isEvidentlySame(old):
		return true, nil
	}
	return j.analysesAsSame(ctx, pair, failing, hasSameSchedule)
}

// analysesAsSame reports whether the analysis of a failure of an earlier suite gives the pair's race.
func (j *suiteJudge) analysesAsSame(ctx context.Context, pair racePair, failing *races.Race, hasSameSchedule bool) (bool, error) {
	analysed, err := search.Finish(ctx, pair.earlier.suite, failing, j.searchOptions())
	if err != nil || len(analysed.Races) == 0 {
		return false, err
	}
	return j.isRaceOf(ctx, pair, analysed.Races[0], hasSameSchedule)
}

// testsOf selects the tests of a race's schedule. renamed is that race with the names that its tests have in an earlier suite.
func (j *suiteJudge) testsOf(race, renamed *races.Race) *selection {
	s := &selection{}
	added := len(renamed.Schedule.Entries) - len(race.Schedule.Entries) // a replay may put Go tests in front
	for i, e := range renamed.Schedule.Entries {
		if i >= added && slices.Contains(j.report.Specs, race.Schedule.Entries[i-added].Name) {
			s.specs = append(s.specs, e.Name)
		} else {
			s.goTests = append(s.goTests, e.Name)
		}
	}
	return s
}

// withoutFilters returns a suite without the user's choice of tests, which may not fit the names in the base.
func withoutFilters(s *suite.BuiltSuite) *suite.BuiltSuite {
	unfiltered := *s
	if !strings.Contains(s.Args.Value("test.run"), "/") { // otherwise the user has left out subtests
		unfiltered.Args = unfiltered.Args.Without("test.run")
	}
	unfiltered.Args = unfiltered.Args.Without("ginkgo.focus", "ginkgo.focus-file")
	return &unfiltered
}

// A short search has twice the rounds that have found the race, within these bounds.
const (
	minBriefRounds = 40
	maxBriefRounds = 400
)

// searchBriefly searches some tests of the pair's earlier suite until it finds the pair's race.
func (j *suiteJudge) searchBriefly(ctx context.Context, pair racePair, tests *selection) (_ *races.SuiteReport, isFound bool, failure error) {
	limited, end := context.WithCancel(ctx)
	defer end()
	examine := func(_ *suite.BuiltSuite, found *races.Race) {
		failsTest := pair.countsIn(found.Test.Name) || slices.ContainsFunc(found.Also, pair.countsIn)
		if isFound || failure != nil || found.IsUnfinished || !failsTest {
			return
		}
		if isFound, failure = j.isRaceOf(ctx, pair, found, false); isFound || failure != nil {
			end()
		}
	}
	o := j.searchOptions()
	o.Budget = min(max(2*pair.race.First, minBriefRounds), maxBriefRounds)
	o.KeepsFailures = true
	o.Found = examine
	searched := tests.applyTo(withoutFilters(pair.earlier.suite))
	reports, err := search.Run(limited, []*suite.BuiltSuite{searched}, o)
	if err != nil && !isFound {
		return nil, false, cmp.Or(failure, err)
	}
	for _, found := range reports[0].Races { // the test may have joined a race later
		examine(searched, found)
	}
	return reports[0], isFound, failure
}

// maxAnalyses is how many failures of an earlier suite are analysed in the hope that one of them is a given race.
const maxAnalyses = 3

// findAmongRepeats reports whether a race hides behind another one in the search of an earlier suite. It analyses the failures
// that have had the race's faults.
func (j *suiteJudge) findAmongRepeats(ctx context.Context, pair racePair, report *races.SuiteReport) (bool, error) {
	analyses := 0
	for _, f := range repeatsIn(report, pair.earlier.suite.Module) {
		if analyses == maxAnalyses || !pair.countsIn(f.Test.Name) || !pair.failsAlike(f.Failure) {
			continue
		}
		old, err := j.relate(ctx, pair, f.alone)
		if err != nil {
			return false, err
		}
		if len(pair.race.sites) > 0 && !pair.sharesFault(old) {
			continue
		}
		analyses++
		if isSame, err := j.analysesAsSame(ctx, pair, raceOf(f.RoundFailure, f.Schedule), false); err != nil || isSame {
			return isSame, err
		}
	}
	return false, nil
}
