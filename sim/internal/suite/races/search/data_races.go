package search

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/shrink"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// fileDataRaces starts an analysis of each new data race of a round. The detector's report proves a race, so it needs
// no control run, and nothing excuses it.
func (s *suiteSearch) fileDataRaces(t *loop.T, of planning.SearchRound, r *suite.SuiteResult) {
	for _, detected := range r.DataRaces {
		test := symptom.TestFor(r, detected)
		if g := s.options.Goal; g != nil && g.Matches(detected.Failure) {
			test = cmp.Or(r.Test(g.TestName()), test)
		}
		if test == nil {
			s.Broken = races.WithFailed(s.Broken, races.Failed{Test: wire.Test{Kind: wire.SuiteNode, Name: "the suite's set-up"}, Failure: *detected.Failure})
			continue
		}
		site := races.SiteOf(test.Test, detected.Failure)
		if known := s.explained[site]; known != nil {
			known.Runs++
			if test == detected.Test && test.Name != known.Test.Name && !slices.Contains(known.Also, test.Name) {
				known.Also = append(known.Also, test.Name)
				keepFailure(s, suspectOfDataRace(of, r, test, detected))
			}
			continue
		}
		isPending := slices.ContainsFunc(s.interrupted, func(other *suspect) bool { return races.SiteOf(other.Test.Test, other.Test.Failure) == site })
		if isPending || s.analysed[site] >= maxAnalyses {
			continue
		}
		found := suspectOfDataRace(of, r, test, detected)
		s.analysed[site]++
		s.interrupted = append(s.interrupted, found)
		t.Spawn(loop.NewSuspect, func(t *loop.T) { s.settleDataRace(t, found) })
	}
}

// suspectOfDataRace leaves the run as it is, because the test may have other failures too.
func suspectOfDataRace(of planning.SearchRound, r *suite.SuiteResult, test *suite.TestRun, detected suite.DetectedRace) *suspect {
	failing := *test
	symptom.FailWith(&failing, detected)
	run := *r
	run.Tests = slices.Clone(r.Tests)
	run.Tests[slices.Index(r.Tests, test)] = &failing
	found := newSuspect(of, &run, &failing, false)
	found.IsUnprovoked = true // a race that the test has alone and without faults counts, whichever round has shown it
	return found
}

// settleDataRace shrinks the schedule of a data race, and adds the race to the report.
func (s *suiteSearch) settleDataRace(t *loop.T, found *suspect) {
	s.urgent++
	defer func() { s.urgent-- }()
	if s.meetsGoal(found) {
		t.Reorder(loop.WantedSuspect)
	}
	lines := found.Test.Failure.DataRace.Lines()
	seeker := s.runner.Through(func(run suite.CaseRunner) suite.CaseRunner {
		return symptom.SeekingDataRace(run, func(other *wire.DataRace) bool { return other.Lines() == lines })
	})
	a := analysis.New(t, seeker, s.knowledge, &found.SeenFailure)
	repeats := shrink.Minimize(a)
	if !repeats { // the shrinker rejects a schedule in which another test fails too
		repeats = a.AdoptIfFails(found.Schedule)
	}
	if !repeats && a.IsCutShort {
		return
	}
	s.interrupted = slices.DeleteFunc(s.interrupted, func(other *suspect) bool { return other == found })
	if !repeats {
		s.Unrepeatable = races.WithFailed(s.Unrepeatable, races.FailedOf(found.Test, ""))
		return
	}
	s.add(a, cause.DataRaceOf(a))
	if s.meetsGoal(found) {
		t.Stop()
	}
}
