package request

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// A trial is a set of faults that one round gives to one test.
type trial struct {
	// TrialKey is 0 for a spare trial, which the plan leaves out.
	planning.TrialKey
	// place says which faults the trial has. Other tests may have trials of the same place.
	place string
	// rank puts the trials that find most before the others.
	rank int
	aims []planning.Aim
	// nearness is the planning.NearnessOf the aims.
	nearness int
	footprint
	// rules may have state, so a trial runs once.
	rules []suite.Rule
	// blocksList reports that the trial needs a test which the next shortlist leaves out.
	blocksList bool
}

// The ranks of trials.
const (
	rankBroad  = iota // all operations of one side, the Events, one watch, the first attempt at each line that writes, or a conflict with the test
	rankPlace         // all operations of one name
	rankSecond        // another type of fault at a place that has had one
)

// A survey holds what a run shows of one test.
type survey struct {
	planning.FaultLimits
	searched *planning.SearchedSuite
	test     string
	// operations are those that can take a fault.
	operations []*predicted
	// failable are those among them that have changed something, and that the search may fail.
	failable  []*predicted
	conflicts []objectConflict
}

func surveyOf(t *suite.TestRun, searched *planning.SearchedSuite) *survey {
	s := &survey{FaultLimits: planning.LimitsOf(t.Waits), searched: searched, test: t.Name, conflicts: objectConflictsOf(t.Operations)}
	s.operations = predict(t.Operations, s.Long)
	for _, o := range s.operations {
		if searched.MayFailWrites && o.MayFail() && o.hasChanges && o.Point.Object != suite.Leftover {
			s.failable = append(s.failable, o)
		}
	}
	return s
}

// trials returns one trial for each place of a test. The plan takes only some of them.
func (s *survey) trials() []trial {
	all := &trialList{hasPlace: map[string]bool{}}
	s.varySpeeds(all)
	s.delayRecorder(all)
	s.failWrites(all)
	s.delayEach(all)
	s.reverseWrites(all)
	return all.trials
}

// A trialList collects the first trial of each place.
type trialList struct {
	trials   []trial
	hasPlace map[string]bool
}

func (all *trialList) add(t trial, rules ...suite.Rule) {
	if !all.hasPlace[t.place] {
		all.hasPlace[t.place] = true
		t.rules = rules
		t.nearness = planning.NearnessOf(t.aims)
		all.trials = append(all.trials, t)
	}
}

func anyOperation(*suite.Operation) bool { return true }

func (s *survey) has(m runquery.OperationMatcher) bool {
	return slices.ContainsFunc(s.operations, func(o *predicted) bool { return m(o.Operation) })
}

// broad returns a trial that every test gets.
func (s *survey) broad(place string, otherAims ...planning.Aim) trial {
	return trial{place: place, rank: rankBroad, aims: append(s.ownAim(place), otherAims...)}
}

// varySpeeds makes the test or the controllers slower as a whole.
func (s *survey) varySpeeds(all *trialList) {
	if writes := s.matching(runquery.IsControllerWrite); len(writes) > 0 {
		all.add(s.broad("slow controller", s.delayAims(s.heldBySlowController())...), runquery.Late(runquery.IsControllerWrite, s.Long))
		all.add(trial{place: "slightly slow controller", rank: rankPlace, aims: s.lineAims("is slightly late", writes...)},
			runquery.Late(runquery.IsControllerWrite, s.Short), runquery.Late(runquery.IsEvent, s.Short))
		all.add(trial{place: "events overtake replies", rank: rankPlace, aims: s.lineAims("is overtaken by its event", writes...)},
			runquery.AnsweredLate(runquery.IsControllerWrite, s.Short))
	}
	if s.has(runquery.IsTestWrite) {
		all.add(s.broad("fast controller"), runquery.AnsweredLate(runquery.IsTestWrite, s.Long))
		all.add(trial{place: "slow test", rank: rankPlace, aims: s.pairAims(isLate, s.matching(runquery.IsTestRead), anyOperation)},
			runquery.Late(runquery.ByTest, s.Short))
	}
	if s.has(runquery.IsTestUpdate) && s.has(runquery.IsControllerWrite) { // a controller writes between the test's read and its update
		all.add(s.broad("late updates of the test"), runquery.Late(runquery.IsTestUpdate, s.Long), runquery.Late(runquery.IsControllerWrite, s.Short))
	}
}

// delayRecorder delays only the Events, if the test reads any. A recorder writes them in the background, so an Event may
// come well after the status that it announces.
func (s *survey) delayRecorder(all *trialList) {
	readsEvents := func(o *suite.Operation) bool { return runquery.IsTestRead(o) && o.Point.Kind == "Event" }
	recordsEvent := func(o *suite.Operation) bool { return runquery.IsControllerWrite(o) && o.Point.Kind == "Event" }
	if s.has(readsEvents) && s.has(recordsEvent) {
		all.add(s.broad("slow recorder", s.delayAims(s.matching(recordsEvent))...), runquery.Late(recordsEvent, s.Long))
	}
}

// delayEach delays one watch, or the operations of one name.
func (s *survey) delayEach(all *trialList) {
	for _, o := range s.operations {
		place := "late " + o.Point.Name()
		if all.hasPlace[place] || o.Point.Object == suite.Leftover || runquery.IsTestRead(o.Operation) {
			continue
		}
		named := s.matching(runquery.Named(o.Point))
		late := trial{place: place, rank: rankSecond, footprint: footprintOf(isLate, named)}
		switch {
		case o.IsEvent():
			s.delayWatch(all, o.Point.Kind)
			late.aims = s.pairAims(isLateAlone, named, anyOperation)
		case o.ByTest(): // the broad trials let the test pause at each of its writes
		default:
			late.rank = rankPlace
			late.aims = s.delayAims(named)
		}
		all.add(late, runquery.Late(runquery.Named(o.Point), s.Long))
		if runquery.IsControllerWrite(o.Operation) && !state.IsHeartbeat(o.Object, nil) {
			s.holdWrites(all, named)
		}
	}
}

// delayWatch makes one cache stale.
func (s *survey) delayWatch(all *trialList, kind string) {
	isOfWatch := func(o *suite.Operation) bool { return o.IsEvent() && o.Point.Kind == kind }
	events := s.matching(isOfWatch)
	stale := trial{place: "stale cache of " + kind, rank: rankBroad, aims: s.delayAims(events), footprint: footprintOf(isLate, events)}
	all.add(stale, runquery.Late(isOfWatch, s.Long))
}

// holdWrites takes a controller's writes of one name. It delays their replies, and lets them land just before the test's update.
func (s *survey) holdWrites(all *trialList, writes []*predicted) {
	point := writes[0].Point
	isNamed := runquery.Named(point)
	all.add(trial{place: "late reply to " + point.Name(), rank: rankSecond, aims: s.lineAims(isAnsweredLate, writes...), footprint: footprintOf(isAnsweredLate, writes)},
		runquery.AnsweredLate(isNamed, s.Long))
	updatesKind := func(o *suite.Operation) bool { return runquery.IsTestUpdate(o) && o.Point.Kind == point.Kind }
	if s.has(updatesKind) {
		all.add(trial{place: "conflict with " + point.Name(), rank: rankPlace, aims: s.pairAims("conflicts", writes, updatesKind)},
			runquery.Late(isNamed, s.Long), runquery.Late(updatesKind, s.Long+s.Short))
	}
}

var refusal = engine.Fault{Effect: fault.Status(http.StatusInternalServerError)}

// maxFailedWrites is how many writes fail in one trial. Each failure may double the queue's back-off.
const maxFailedWrites = 5

// failWrites fails the controllers' writes: first one attempt at every line together, and then each line in other ways.
func (s *survey) failWrites(all *trialList) {
	var lines []string
	writes := map[string][]*predicted{}
	for _, o := range s.failable {
		line := runquery.LineOf(o.Operation)
		writes[line] = append(writes[line], o)
		if len(writes[line]) == 1 {
			lines = append(lines, line)
		}
	}
	for some := range slices.Chunk(lines, maxFailedWrites) {
		first := trial{place: "first attempts up to " + some[len(some)-1], rank: rankBroad}
		for _, line := range some {
			first.aims = append(first.aims, s.situatedAims("fails at first", writes[line][0])...)
		}
		all.add(first, firstAttempts(some).Gets(refusal))
	}
	for _, line := range lines {
		last := writes[line][len(writes[line])-1] // an earlier failure is often repaired by an unrelated event
		for i, f := range errorsAt(last.Operation) {
			effect := f.Effect.(fault.Effect).Text()
			failing := trial{place: line + " " + effect, rank: rankSecond, aims: s.lineAims(effect, last)}
			if i == 0 {
				failing.rank = rankPlace
				failing.aims = s.situatedAims(effect, last)
			}
			all.add(failing, runquery.At(last.Point).Gets(f))
		}
		// The back-off after an outage is about as long as the outage.
		isAtLine := func(o *suite.Operation) bool { return o.MayFail() && runquery.LineOf(o) == line }
		all.add(trial{place: "outage of " + line, rank: rankSecond, aims: s.lineAims("has an outage", writes[line][0])}, runquery.During(isAtLine, s.Long/2).Gets(refusal))
	}
}

// firstAttempts matches the first write from each of some lines. The result serves one run.
func firstAttempts(lines []string) runquery.OperationMatcher {
	left := slices.Clone(lines)
	return func(o *suite.Operation) bool {
		if !o.MayFail() {
			return false
		}
		i := slices.Index(left, runquery.LineOf(o))
		if i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
		return i >= 0
	}
}

// errorsAt returns those faults of package fault for a write that a controller's queue is expected to overcome. The others,
// such as a crash or an outage of the API server, would hit the test too.
func errorsAt(o *suite.Operation) (all []engine.Fault) {
	for _, t := range (fault.Moment{Point: o.Point}).Try() {
		if t.Effect == refusal.Effect || t.Effect == fault.Lost(true) || t.Effect == fault.ConcurrentWrite(true) {
			all = append(all, t.Fault)
		}
	}
	return all
}
