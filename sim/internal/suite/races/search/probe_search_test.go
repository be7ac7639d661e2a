package search

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

func TestFurtherProbesWaitForThePlannedTrialsOfAllSuites(t *testing.T) {
	own := searchAfter(readingAndWritingTest("TestA"))
	other := searchAfter(readingAndWritingTest("TestB"))
	own.allSuites = []*suiteSearch{own, other}
	p := &prober{search: own, roundCost: 1, left: []numberedProbe{{}}}
	runAllTrials := func(s *suiteSearch) {
		for !s.hasRunAllTrials() {
			s.rounds.next()
			s.Rounds++
		}
	}
	racestest.ExpectEqual(t, "due at the start", p.isDue(), false)
	runAllTrials(own)
	racestest.ExpectEqual(t, "due while another suite has trials", p.isDue(), false)
	runAllTrials(other)
	racestest.ExpectEqual(t, "due after all trials", p.isDue(), true)
	own.urgent++
	racestest.ExpectEqual(t, "due during an analysis", p.isDue(), false)
}

func TestNovelProbesAndThoseOfABudgetBeginEarly(t *testing.T) {
	for want, isNovel := range map[loop.Order]bool{loop.NovelProbe: true, loop.FurtherProbe: false} {
		s := searchAfter(readingAndWritingTest("TestA"))
		if !isNovel {
			s.options.Budget = 1
		}
		s.allSuites = []*suiteSearch{s}
		s.Rounds = 1
		p := &prober{search: s, roundCost: 1, left: []numberedProbe{{isNovel: isNovel}}}
		racestest.ExpectEqual(t, "due", p.isDue(), true)
		racestest.ExpectEqual(t, "place", p.nextPlace(), want)
		p.dealtCost = 2
		racestest.ExpectEqual(t, "due beyond the cost of the rounds", p.isDue(), isNovel)
	}
}
