package racegate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// A sighting says whether an earlier suite has a race.
type sighting struct {
	presence presence
	// evidence is a clause that says why the race is absent or unknown.
	evidence string
	// lacksTest reports that the race is absent because its test is.
	lacksTest bool
}

type presence int

const (
	unknown presence = iota
	absent
	present
)

// sightingWithoutSuite tells a base that lacks the tests from one whose tests cannot run.
func (e *earlierSuite) sightingWithoutSuite() sighting {
	if e.unusable != nil {
		return sighting{presence: unknown, evidence: e.unusable.Error()}
	}
	return sighting{presence: absent, evidence: "the suite does not exist"}
}

// look replays a race and its similar schedules on an earlier suite. If searches is set, a short search of its test follows.
func (j *suiteJudge) look(ctx context.Context, e *earlierSuite, race *races.Race, searches bool) (sighting, error) {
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
	pair := racePair{race: race, head: j.head, base: e.suite}
	if pair.activities, err = j.activitiesOf(ctx, race); err != nil {
		return sighting{}, err
	}
	if r.Failure != nil {
		isSame, err := j.showsSameRace(ctx, pair, r)
		if err != nil || isSame {
			return sighting{presence: present}, err
		}
	}
	if !searches {
		return sighting{presence: absent, evidence: "its schedule and similar ones do not show it"}, nil
	}
	pair.testInBase = r.Race.Test.Name
	isSame := func(found *races.Race) bool {
		failsTest := pair.countsIn(found.Test.Name) || slices.ContainsFunc(found.Also, pair.countsIn)
		return !found.IsUnfinished && failsTest && pair.isSame(found, false)
	}
	report, same, err := j.searchBriefly(ctx, j.testsOf(race, r.Race).applyTo(withoutFilters(e.suite)), race, isSame)
	if err != nil || same != nil || slices.ContainsFunc(report.Races, isSame) { // the test may have joined a race later
		return sighting{presence: present}, err
	}
	isHidden, err := newRepeatJudge(j).findAmongRepeats(ctx, pair, report)
	if err != nil || isHidden {
		return sighting{presence: present}, err
	}
	return sightingOfSearch(report, pair, r.Race.Test.Name), nil
}

// replayOn replays a race with the names that its tests have in an earlier suite. A replay also follows a test by its likeness, but a
// test that the working tree still has is no former version of another.
func (j *suiteJudge) replayOn(ctx context.Context, e *earlierSuite, race *races.Race) (_ replay.Replayed, err error) {
	if e == j.base {
		if race, _, err = j.runOnBase(ctx, race); err != nil {
			return replay.Replayed{}, err
		}
	}
	r, err := replay.Run(ctx, e.suite, race, j.options.Runner, j.options.Jobs)
	if err != nil || r.Race.Test.Name == race.Test.Name {
		return r, err
	}
	kept, err := j.plainTest(ctx, j.head, r.Race.Test.Name)
	if kept != nil {
		r = replay.Replayed{Outcome: similar.Absent, Race: race, Missing: replay.MissingTest{Name: race.Test.Name}}
	}
	return r, err
}

// activitiesOf returns racePair.activities.
func (j *suiteJudge) activitiesOf(ctx context.Context, race *races.Race) (names []string, _ error) {
	if len(race.Stalled) == 0 {
		return nil, nil
	}
	c := j.head.Case(race.Schedule.Seed, race.Schedule.WithoutFaults().Plan())
	c.Plan.SurveysStalls = true
	r, err := j.run(ctx, j.head, c)
	if err != nil {
		return nil, err
	}
	for _, test := range r.Tests {
		if test.Sync == nil {
			continue
		}
		for i := range test.Sync.Places {
			names = append(names, runquery.ActivityAt(j.head.Module, &test.Sync.Places[i].SyncPlace))
		}
	}
	return names, nil
}

// sightingOfReplay returns the answer of a replay that cannot run the race's test.
func sightingOfReplay(r replay.Replayed) (_ sighting, isFinal bool) {
	switch {
	case r.Outcome == similar.Inconclusive:
		return sighting{presence: unknown, evidence: strings.TrimSuffix("a run gets stuck, or the suite's set-up fails: "+r.StuckBy, ": ")}, true
	case r.Outcome == similar.FailsAnyway:
		return sighting{presence: unknown, evidence: "its test fails" + findings.AtPlace(r.Failure.Place) + " without any fault"}, true
	case r.Outcome != similar.Absent:
		return sighting{}, false
	case r.Lacks != nil:
		return sighting{presence: unknown, evidence: r.Lacks.Explain()}, true
	case r.NeedsDetector || r.Missing.Reason == replay.NoSpecs:
		return sighting{presence: unknown, evidence: "the binary cannot replay it"}, true
	}
	lacksFailingTest := r.Missing.Name == r.Race.Schedule.Last().Name
	return sighting{presence: absent, evidence: "its test does not exist or is skipped", lacksTest: lacksFailingTest}, lacksFailingTest
}

// sightingOfSearch returns the answer of a search of one test that has not found the race.
func sightingOfSearch(report *races.SuiteReport, pair racePair, test string) sighting {
	isOfTest := func(f races.Failed) bool { return f.Test.Name == test }
	mayBeRace := func(f races.Failed) bool { return pair.failsAlike(&f.Failure) }
	isUnfinishedLikeness := func(found *races.Race) bool { return found.IsUnfinished && pair.failsAlike(&found.Failure) }
	switch {
	case report.NoVerdict != "":
		return sighting{presence: unknown, evidence: report.NoVerdict}
	case slices.ContainsFunc(slices.Concat(report.Broken, report.Retried), isOfTest):
		return sighting{presence: unknown, evidence: "its test fails without any fault"}
	case slices.ContainsFunc(report.Unsettled, mayBeRace), slices.ContainsFunc(report.Races, isUnfinishedLikeness):
		return sighting{presence: unknown, evidence: "its test fails at the same line, and the time has ended before the analysis"}
	case report.Rounds <= report.Stuck && findings.HasTrials(report):
		return sighting{presence: unknown, evidence: "no schedule of a search of its test has finished"}
	case report.Rounds == 0:
		return sighting{presence: absent, evidence: "its schedule does not show it, and its test has nothing that a search could vary"}
	}
	return sighting{presence: absent, evidence: fmt.Sprintf("its schedule, similar ones and a search of its test with %s do not show it", render.Plural(report.Rounds, "schedule"))}
}

// showsSameRace decides whether the failure of a replay is the replayed race. A replay by itself accepts any failure in the
// race's file, because its usual question is whether a fix works.
func (j *suiteJudge) showsSameRace(ctx context.Context, pair racePair, r replay.Replayed) (bool, error) {
	if pair.race.Failure.DataRace != nil { // the replay has compared both accesses
		return r.Failure.DataRace != nil, nil
	}
	hasSameSchedule := r.Outcome == similar.Fails
	seen := &races.Race{Test: r.Race.Test, Failure: *r.Failure, Schedule: r.Schedule}
	if len(pair.race.Stalled) > 0 { // a point with the same name may hold another goroutine in the base
		again, err := j.run(ctx, pair.base, pair.base.Case(r.Schedule.Seed, r.Schedule.Plan()))
		if err != nil {
			return false, err
		}
		seen.Stalled = runquery.StalledActivities(pair.base.Module, runquery.StallsIn(again))
	}
	if hasSameSchedule && pair.failsAtSameAssertion(r.Failure) && !pair.stallsOtherCode(seen) {
		return true, nil
	}
	return j.analysesAsSame(ctx, pair, seen, hasSameSchedule)
}

// analysesAsSame reports whether the analysis of a failure of an earlier suite gives the pair's race.
func (j *suiteJudge) analysesAsSame(ctx context.Context, pair racePair, seen *races.Race, hasSameSchedule bool) (bool, error) {
	analysed, err := search.Finish(ctx, pair.base, seen, search.Options{Run: j.options.Runner, Jobs: j.options.Jobs})
	return slices.ContainsFunc(analysed.Races, func(found *races.Race) bool { return pair.isSame(found, hasSameSchedule) }), err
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

// A short search has twice the rounds that have found the race, within these bounds. With --for, it takes at most half of that
// time, or minBriefTime.
const (
	minBriefRounds = 40
	maxBriefRounds = 400
	minBriefTime   = 30 * time.Second
)

// briefTime returns the limit of a short search, or 0 for none.
func (j *suiteJudge) briefTime() time.Duration {
	if j.limits.For == 0 {
		return 0
	}
	return max(j.limits.For/2, minBriefTime)
}

// searchBriefly searches a suite for the sake of a race, until it has a wanted race.
func (j *suiteJudge) searchBriefly(ctx context.Context, s *suite.BuiltSuite, race *races.Race, isWanted func(*races.Race) bool) (_ *races.SuiteReport, wanted *races.Race, _ error) {
	limited, release := stop.WithOvertime(ctx, j.briefTime())
	defer release()
	limited, end := context.WithCancel(limited)
	defer end()
	o := search.Options{Run: j.options.Runner, Jobs: j.options.Jobs, Budget: min(max(2*race.First, minBriefRounds), maxBriefRounds), KeepsFailures: true}
	o.Found = func(_ *suite.BuiltSuite, found *races.Race) {
		if wanted == nil && !found.IsUnfinished && isWanted(found) {
			wanted = found
			end()
		}
	}
	reports, err := search.Run(limited, []*suite.BuiltSuite{s}, o)
	if wanted != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	return reports[0], wanted, err
}
