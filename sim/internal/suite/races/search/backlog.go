package search

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/cause"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/shrink"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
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
	explained map[string]*races.Race
	// triggers holds the recorded.FaultPlaces of each shrunk failure.
	triggers [][]string
	// proven holds the triggers of the races.
	proven []provenTrigger
	// urgent counts the analyses in progress that the rounds wait for: those of the reported failure, of data races,
	// and of open suspects.
	urgent int
	// finished counts the analyses that have come to their end.
	finished map[failureSort]int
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
	return failureSort{races.SiteOf(s.Test.Test, s.Test.Failure), slices.ContainsFunc(s.Test.Faults, suite.IsError), s.FollowsFailure}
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

// noteTrigger records the places of the faults that the failure of a suspect needs.
func (b *backlog) noteTrigger(found *suspect, places []string) {
	if places != nil && !found.isRejected {
		b.triggers = append(b.triggers, places)
	}
}

// file adds a suspect, and starts an analyst if one is free.
func (s *suiteSearch) file(t *loop.T, found *suspect) {
	s.waiting = append(s.waiting, found)
	keepFailure(s, found)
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
			} else if known := s.explained[races.SiteOf(next.Test.Test, next.Test.Failure)]; known != nil {
				known.Runs++
			}
		}
	})
}

// withoutInherited returns those suspects of a round that the base of a change lacks, and lists the others in the report.
func (s *suiteSearch) withoutInherited(of planning.SearchRound, suspects []*suspect) (left []*suspect) {
	filter := s.options.Bases[s.given]
	if filter == nil || len(suspects) == 0 || of.IsKnown {
		return suspects
	}
	var failures []races.RoundFailure
	for _, found := range suspects {
		failures = append(failures, found.asRoundFailure())
	}
	for i, isOld := range filter(failures) {
		if isOld {
			s.Inherited = append(s.Inherited, failures[i])
		} else {
			left = append(left, suspects[i])
		}
	}
	return left
}

func keepFailure(s *suiteSearch, found *suspect) {
	if s.options.KeepsFailures {
		s.Failures = append(s.Failures, found.asRoundFailure())
	}
}

// deservesAnalysis reports whether a suspect may show something new. A stall that fails an explained line does not: it is
// most likely another way to the same order, unless it holds other code than the stall of a race that no wait of the test cures.
func (s *suiteSearch) deservesAnalysis(found *suspect) bool {
	if found.isKnown {
		return true
	}
	known := s.explained[races.SiteOf(found.Test.Test, found.Test.Failure)]
	stalled := runquery.StalledActivities(s.Suite.Module, found.Test.Stalls)
	mayBeOtherMistake := known != nil && known.Class != races.TestRace && races.StallOtherCode(known.Stalled, stalled)
	isExplained := known != nil && !mayBeOtherMistake
	isNewDeadlock := found.Test.Failure.Deadlock != nil && s.analysed[found.symptom] == 0
	isOtherOrder := found.IsNarrowed && !found.Schedule.HasErrors()
	mayBeAnotherWay := found.Schedule.HasStalls() || isOtherOrder
	if isExplained && !isNewDeadlock && mayBeAnotherWay {
		return s.meetsGoal(found)
	}
	return s.analysed[found.symptom] < maxAnalyses || s.meetsGoal(found)
}

func (s *suiteSearch) meetsGoal(found *suspect) bool {
	return s.options.Goal.IsMetBy(found.Test.Test, found.Test.Failure)
}

func (s *suiteSearch) takeSuspect() *suspect {
	i := slices.IndexFunc(s.waiting, s.meetsGoal)
	if i < 0 {
		candidates := slices.DeleteFunc(readySuspects(s), func(found *suspect) bool { return !s.isUrgent(found) })
		if len(candidates) == 0 {
			candidates = readySuspects(s)
		}
		i = slices.Index(s.waiting, slices.MinFunc(candidates, func(a, b *suspect) int {
			return cmp.Or(s.familiarity(a)-s.familiarity(b), s.analysed[a.symptom]-s.analysed[b.symptom], len(a.Test.Faults)-len(b.Test.Faults))
		}))
	}
	next := s.waiting[i]
	s.waiting = slices.Delete(s.waiting, i, i+1)
	return next
}

func (s *suiteSearch) analysisFor(t *loop.T, found *suspect) *analysis.FailureAnalysis {
	return analysis.New(t, s.runner, s.knowledge, &found.SeenFailure)
}

// settle analyses a suspect, and adds the outcome to the report.
func (s *suiteSearch) settle(t *loop.T, found *suspect) {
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
	a := s.analysisFor(t, found)
	s.inAnalysis = append(s.inAnalysis, found)
	s.analyse(t, a, found)
	s.inAnalysis = slices.DeleteFunc(s.inAnalysis, func(other *suspect) bool { return other == found })
	if !a.IsCutShort {
		s.finished[sortOf(found)]++
	} else if a.Result != nil {
		found.Schedule = a.Schedule // Finish goes on from there
	}
}

// analyse shrinks and judges a suspect, which ends as a race, as an entry of another list, or as interrupted.
func (s *suiteSearch) analyse(t *loop.T, a *analysis.FailureAnalysis, found *suspect) {
	repeats := shrink.Minimize(a)
	if !repeats && !a.IsCutShort && a.NeededShortcuts != nil {
		s.Excused = races.WithFailed(s.Excused, races.FailedOf(found.Test, analysis.ExcuseForShortcuts(a.NeededShortcuts)))
		return
	}
	if !repeats {
		s.analysed[found.symptom]--
		switch {
		case a.IsCutShort:
			s.interrupted = append(s.interrupted, found)
		case found.FollowsFailure:
			s.Excused = races.WithFailed(s.Excused, found.excuseAsSequel())
		default:
			s.Unrepeatable = races.WithFailed(s.Unrepeatable, races.FailedOf(found.Test, ""))
		}
		return
	}
	if len(a.Schedule.Faults()) > maxFaults && !a.IsCutShort && !s.meetsGoal(found) {
		s.analysed[found.symptom]-- // another schedule may need fewer
		excuse(s, races.FailedOf(a.Failing, fmt.Sprintf("shrinking leaves more than %d faults, which is too much bad luck", maxFaults)), a.Schedule)
		return
	}
	shrink.RetryAlone(a)
	s.noteTrigger(found, runquery.FaultPlaces(a.Failing))
	if a.Schedule.HasErrors() && !found.isRejected && !runquery.EndsAbruptly(a.Result) {
		if bug := cause.RaceOf(a, analysis.ControlVerdict{Class: races.ControllerBug}); s.hasBug(bug.ID) { // the line has been judged
			s.add(a, bug)
			return
		}
	}
	judgeShrunk(s, t, a, found)
}

// judgeShrunk makes the control runs of a suspect whose shrunk schedule repeats, and enters the result.
func judgeShrunk(s *suiteSearch, t *loop.T, a *analysis.FailureAnalysis, found *suspect) {
	stuckWhileShrinking := a.StuckRuns
	v := classify.Decide(a, classify.Reviewed).ControlVerdict
	lacksControlRun := a.StuckRuns > stuckWhileShrinking && !v.ClearsController()
	mayHideBug := a.LacksResync && v.Class != races.ControllerBug
	if mayHideBug && !a.IsCutShort {
		denyVerdict(s, "%q fails at %s, and only a control run that enqueues every key again could rule out a lost wake-up: see the advice on resync",
			a.Failing.Name, races.SiteOf(a.Failing.Test, a.Failing.Failure))
	}
	mayRepeatKnownRace := slices.ContainsFunc(s.Races, races.IsOfFailingTest) && !s.meetsGoal(found)
	needsWholeAnalysis := a.Schedule.HasErrors() || mayRepeatKnownRace
	switch {
	case a.IsCutShort && needsWholeAnalysis:
		s.interrupted = append(s.interrupted, found)
		return
	case a.IsCutShort:
		v = classify.VerdictSoFar(a)
	case v.Excuse != "" && mayHideBug && s.options.Goal == nil:
		return
	case v.Excuse != "" && lacksControlRun && s.options.Goal == nil:
		denyVerdict(s, "%q fails at %s, and a control run that might have excused the failure got stuck: look for a loop that never waits",
			a.Failing.Name, races.SiteOf(a.Failing.Test, a.Failing.Failure))
		return
	case v.Excuse != "":
		excuse(s, races.FailedOf(a.Failing, v.Excuse), a.Schedule)
		return
	}
	if found.passesLater() {
		v.Evidence = append(v.Evidence, "FlakeAttempts hides this failure, because a later attempt passes")
	}
	s.add(a, cause.RaceOf(a, v))
	if s.meetsGoal(found) {
		t.Stop()
	}
}

// maxUnprovoked is how many failures of the reference run are analysed. More suggest that the suite is simply broken.
const maxUnprovoked = 3

// settleUnprovoked finds out whether a test that fails without faults has a race. races.SuiteReport.Broken has the test in any case.
func (s *suiteSearch) settleUnprovoked(t *loop.T, found *suspect) {
	a := s.analysisFor(t, found)
	repeats := shrink.Minimize(a)
	if !repeats {
		return
	}
	v := classify.Decide(a, classify.Reviewed).ControlVerdict
	if v.Excuse == "" && !a.IsCutShort {
		s.add(a, cause.RaceOf(a, v))
	}
}

// add adds a race to the report, or to the known race with the same cause.
func (s *suiteSearch) add(a *analysis.FailureAnalysis, race *races.Race) {
	if trigger, isWhole := provenTriggerOf(race.ID, a.Schedule, a.Failing, runquery.FaultPlaces(a.Failing)); isWhole && !a.IsCutShort {
		s.proven = append(s.proven, trigger)
	}
	i := slices.IndexFunc(s.Races, func(known *races.Race) bool { return known.ID == race.ID })
	isFirstProofOfBug := race.Class == races.ControllerBug && !s.hasBug(race.ID)
	isScheduleToShow := s.options.Goal.IsMetBy(a.Seen.Test.Test, a.Seen.Test.Failure) || isFirstProofOfBug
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
	site := races.SiteOf(race.Test, &race.Failure)
	s.explained[site] = cmp.Or(s.explained[site], known)
	if known != race {
		known.AddFailure(race.Test.Name, race.Failure.Place)
		return
	}
	s.Races = append(s.Races, race)
	cause.FindCulprit(a, race)
	if a.IsCutShort && race.Class == races.Undecided { // the remaining runs may decide the class
		race.IsUnfinished = true
	}
	if a.Result.StartedPrograms() {
		race.Evidence = append(race.Evidence, "a replay may differ, because "+a.Result.DescribePrograms())
	}
	judged := a.Result
	shrink.ShortenDelays(a)
	a.Relocate(race.Sides, judged)
	race.Schedule = a.Schedule
	if race.IsUnfinished {
		race.SearchSeed = s.Suite.Seed
	}
	race.Trigger = cause.TriggerOf(a)
	race.SetFailure(a.Failing.Failure)
	race.OtherSpecs = races.OtherSpecs(a.Result.Order, a.Schedule)
	if s.options.Found != nil {
		s.options.Found(s.Suite, race)
	}
}

func (s *suiteSearch) hasBug(id string) bool {
	return slices.ContainsFunc(s.Races, func(known *races.Race) bool { return known.ID == id && known.Class == races.ControllerBug })
}
