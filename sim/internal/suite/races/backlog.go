package races

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A backlog holds the failures of a suite that wait for their analysis. One round may have dozens, most of which repeat
// each other, so those at new lines go first.
type backlog struct {
	waiting []*suspect
	// interrupted holds the suspects whose analysis has not finished.
	interrupted []*suspect
	// inAnalysis holds the suspects whose analysis is in progress.
	inAnalysis []*suspect
	analysts   int
	// analysed counts the analyses by suspect.line and by suspect.symptom.
	analysed map[string]int
	// explained holds the first race that makes each line fail.
	explained map[string]*Race
	// triggers holds the faultPlaces of each shrunk failure.
	triggers [][]string
	// urgent counts the analyses in progress that the rounds wait for: those of the reported failure, of data races,
	// and of open suspects.
	urgent int
	// finished counts the analyses that have come to their end.
	finished      map[failureSort]int
	prerequisites prerequisiteCounts
}

const (
	// maxAnalysts is how many analyses proceed side by side. Each run of one depends on the run before it.
	maxAnalysts = 3
	// maxAnalyses is how many failures with one symptom are analysed, since they may have different causes.
	maxAnalyses = 2
	// maxFaults is the most that a finding may need, unless a user has seen its failure.
	maxFaults = 8
)

// A failureSort holds the failures of one line that are likely to get the same excuse.
type failureSort struct {
	site                      string
	hasErrors, followsFailure bool
}

func sortOf(s *suspect) failureSort {
	return failureSort{siteOf(s.test.Test, s.test.Failure), slices.ContainsFunc(s.test.Faults, suite.IsError), s.followsFailure}
}

// isOpen reports whether the report has no answer yet to a suspect's failure. Repeated excuses are an answer, or else a
// spec that counts calls would hold up every round.
func (b *backlog) isOpen(s *suspect) bool {
	sort := sortOf(s)
	return b.explained[sort.site] == nil && b.finished[sort] < maxAnalyses
}

// isUrgent reports whether the analysis of a waiting suspect comes before further rounds.
func (b *backlog) isUrgent(s *suspect) bool { return b.isOpen(s) || b.familiarity(s) == 0 }

// isBehind reports whether the rounds should wait for the analysts.
func (b *backlog) isBehind() bool {
	return b.urgent > 0 || slices.ContainsFunc(b.waiting, b.isUrgent)
}

// awaitAnalysts holds up the rounds. The condition depends only on results that the loop has handed over, and thus not on
// the number of jobs.
func (b *backlog) awaitAnalysts(t *loop.T) {
	t.Await(func() bool { return t.Stopped() || !b.isBehind() })
}

// familiarity is 0 for a suspect that probably has a new cause: it fails at a new line, and has no known trigger.
func (b *backlog) familiarity(s *suspect) int {
	n := 2 * b.analysed[s.line]
	for _, trigger := range b.triggers {
		if !s.isRejected && !slices.ContainsFunc(trigger, func(place string) bool { return !slices.Contains(s.places, place) }) {
			n++
		}
	}
	return n
}

// file adds a suspect, and starts an analyst if one is free.
func (s *search) file(t *loop.T, found *suspect) {
	s.waiting = append(s.waiting, found)
	if s.analysts >= maxAnalysts && !s.meetsGoal(found) {
		return
	}
	s.analysts++
	t.Spawn(loop.NewSuspect, func(t *loop.T) {
		defer func() { s.analysts-- }()
		for len(readySuspects(s)) > 0 && !stop.Hurried(t.Context()) {
			next := s.takeSuspect()
			hasJoined := joinKnownRace(s, next)
			if hasJoined {
				continue
			}
			if s.deservesAnalysis(next) {
				s.settle(t, next)
			} else if known := s.explained[siteOf(next.test.Test, next.test.Failure)]; known != nil {
				known.Runs++
			}
		}
	})
}

// deservesAnalysis reports whether a suspect may show something new. A stall that fails an explained line does not: it is
// most likely another way to the same order.
func (s *search) deservesAnalysis(found *suspect) bool {
	isExplained := s.explained[siteOf(found.test.Test, found.test.Failure)] != nil
	isNewDeadlock := found.test.Failure.Deadlock != nil && s.analysed[found.symptom] == 0
	mayBeAnotherWay := found.schedule.hasStalls() || found.isNarrowed
	if isExplained && !isNewDeadlock && mayBeAnotherWay {
		return s.meetsGoal(found)
	}
	return s.analysed[found.symptom] < maxAnalyses || s.meetsGoal(found)
}

func (s *search) meetsGoal(found *suspect) bool {
	return s.options.Goal.IsMetBy(found.test.Test, found.test.Failure)
}

func (s *search) takeSuspect() *suspect {
	i := slices.IndexFunc(s.waiting, s.meetsGoal)
	if i < 0 {
		candidates := slices.DeleteFunc(readySuspects(s), func(found *suspect) bool { return !s.isUrgent(found) })
		if len(candidates) == 0 {
			candidates = readySuspects(s)
		}
		i = slices.Index(s.waiting, slices.MinFunc(candidates, func(a, b *suspect) int {
			return cmp.Or(s.familiarity(a)-s.familiarity(b), s.analysed[a.symptom]-s.analysed[b.symptom], len(a.test.Faults)-len(b.test.Faults))
		}))
	}
	next := s.waiting[i]
	s.waiting = slices.Delete(s.waiting, i, i+1)
	return next
}

const passesLater = "a later attempt passes; -ginkgo.flake-attempts=1 allows none"

// settle analyses a suspect, and adds the outcome to the report.
func (s *search) settle(t *loop.T, found *suspect) {
	switch {
	case s.meetsGoal(found):
		t.Reorder(loop.WantedSuspect)
	case s.familiarity(found) > 0:
		t.Reorder(loop.FamiliarSuspect)
	default:
		t.Reorder(loop.NewSuspect)
	}
	if s.meetsGoal(found) || s.isUrgent(found) {
		s.urgent++
		defer func() { s.urgent-- }()
	}
	s.analysed[found.line]++
	s.analysed[found.symptom]++
	a := newAnalysis(t, s, found)
	s.inAnalysis = append(s.inAnalysis, found)
	s.analyse(t, a)
	s.inAnalysis = slices.DeleteFunc(s.inAnalysis, func(other *suspect) bool { return other == found })
	if !a.isCutShort {
		s.finished[sortOf(found)]++
	} else if a.result != nil {
		found.schedule = a.schedule // Finish goes on from there
	}
}

// analyse shrinks and judges a suspect, which ends as a race, as an entry of another list, or as interrupted.
func (s *search) analyse(t *loop.T, a *analysis) {
	found := a.suspect
	repeats := a.shrink()
	if !repeats && !a.isCutShort && a.neededShortcuts != nil {
		s.Excused = withFailed(s.Excused, failedOf(found.test, excuseForShortcuts(a.neededShortcuts)))
		return
	}
	if !repeats {
		s.analysed[found.symptom]--
		switch {
		case a.isCutShort:
			s.interrupted = append(s.interrupted, found)
		case found.followsFailure:
			s.Excused = withFailed(s.Excused, found.excuseAsSequel())
		default:
			s.Unrepeatable = withFailed(s.Unrepeatable, failedOf(found.test, ""))
		}
		return
	}
	if len(a.schedule.Faults()) > maxFaults && !a.isCutShort && !s.meetsGoal(found) {
		s.analysed[found.symptom]-- // another schedule may need fewer
		s.Excused = withFailed(s.Excused, failedOf(a.failing, fmt.Sprintf("shrinking leaves more than %d faults, which is too much bad luck", maxFaults)))
		return
	}
	retryAlone(a)
	if places := faultPlaces(a.failing); places != nil && !found.isRejected {
		s.triggers = append(s.triggers, places)
	}
	if a.schedule.hasErrors() && !found.isRejected {
		if bug := a.race(verdict{class: ControllerBug}); s.hasBug(bug.ID) { // the line has been judged
			s.add(a, bug)
			return
		}
	}
	v := a.judge()
	isForgiven := found.passesLater() && !s.meetsGoal(found)
	mayRepeatKnownRace := slices.ContainsFunc(s.Races, isOfFailingTest) && !s.meetsGoal(found)
	needsWholeAnalysis := a.schedule.hasErrors() || isForgiven || mayRepeatKnownRace
	switch {
	case a.isCutShort && needsWholeAnalysis:
		s.interrupted = append(s.interrupted, found)
		return
	case a.isCutShort:
		v = verdictSoFar(a)
	case v.excuse != "":
		s.Excused = withFailed(s.Excused, failedOf(a.failing, v.excuse))
		return
	case isForgiven && v.class != ControllerBug: // repeating a spec does not repair a controller
		s.Excused = withFailed(s.Excused, failedOf(a.failing, passesLater))
		return
	}
	s.add(a, a.race(v))
	if s.meetsGoal(found) {
		t.Stop()
	}
}

// maxUnprovoked is how many failures of the reference run are analysed. More suggest that the suite is simply broken.
const maxUnprovoked = 3

// settleUnprovoked finds out whether a test that fails without faults has a race. SuiteReport.Broken has the test in any case.
func (s *search) settleUnprovoked(t *loop.T, found *suspect) {
	a := newAnalysis(t, s, found)
	repeats := a.shrink()
	if !repeats {
		return
	}
	v := a.judge()
	if v.excuse == "" && !a.isCutShort {
		s.add(a, a.race(v))
	}
}

// add adds a race to the report, or to the known race with the same cause.
func (s *search) add(a *analysis, race *Race) {
	i := slices.IndexFunc(s.Races, func(known *Race) bool { return known.ID == race.ID })
	isFirstProofOfBug := race.Class == ControllerBug && !s.hasBug(race.ID)
	isScheduleToShow := s.meetsGoal(a.suspect) || isFirstProofOfBug
	if i >= 0 && isScheduleToShow {
		old := s.Races[i]
		race.Runs, race.Also = race.Runs+old.Runs, slices.DeleteFunc(append(old.Also, old.Test.Name), func(name string) bool { return name == race.Test.Name })
		race.AlsoAt = slices.DeleteFunc(old.AlsoAt, func(place wire.StackLine) bool { return place == race.Failure.Place })
		s.Races, i = slices.Delete(s.Races, i, i+1), -1
	}
	known := race
	if i >= 0 {
		known = s.Races[i]
	}
	site := siteOf(race.Test, &race.Failure)
	s.explained[site] = cmp.Or(s.explained[site], known)
	if known != race {
		known.addFailure(race.Test.Name, race.Failure.Place)
		return
	}
	s.Races = append(s.Races, race)
	pinpoint(a, race)
	if a.isCutShort && race.Class == Undecided { // the remaining runs may decide the class
		race.IsUnfinished = true
	}
	judged := a.result
	a.shortenDelays()
	a.relocate(race.Sides, judged)
	race.Schedule = a.schedule
	if race.IsUnfinished {
		race.SearchSeed = s.Suite.Seed
	}
	race.Trigger = a.trigger()
	race.SetFailure(a.failing.Failure)
	race.OtherSpecs = otherSpecs(a.result.Order, a.schedule)
	if s.options.Found != nil {
		s.options.Found(s.Suite, race)
	}
}

func (s *search) hasBug(id string) bool {
	return slices.ContainsFunc(s.Races, func(known *Race) bool { return known.ID == id && known.Class == ControllerBug })
}
