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

// A trial is what one round does to one test.
type trial struct {
	planning.TrialKey
	// place says what the trial covers. Other tests may have trials of the same place. name is the place without its lines.
	place, name string
	// rank puts the trials that find most before the others.
	rank int
	// rule may have state, so a trial runs once.
	rule suite.Rule
	// blocksList reports that the trial needs a test which the next shortlist leaves out.
	blocksList bool
}

// The ranks of trials.
const (
	rankBroad  = iota // all operations of one side, the Events, one watch, the first attempt at each line that writes, or a conflict with the test
	rankPlace         // all operations of one name
	rankSecond        // another type of fault at a place that has had one
)

// A survey holds what the reference run shows of one test.
type survey struct {
	planning.FaultLimits
	// operations are those that can take a fault, without their changes.
	operations []*suite.Operation
	// failable are those among them that have changed something, and that the search may fail.
	failable  []*suite.Operation
	conflicts []objectConflict
}

// maxRepeats is how many operations of one name a survey keeps. Further ones are polls, or the passes of a loop.
const maxRepeats = 24

func surveyOf(t *suite.TestRun, withErrors bool) *survey {
	s := &survey{FaultLimits: planning.LimitsOf(t.Waits), conflicts: objectConflictsOf(t.Operations)}
	for _, o := range t.Operations {
		if o.Point.Verb == suite.VerbRead || o.Point.N > maxRepeats {
			continue
		}
		kept := *o
		kept.Changes, s.operations = nil, append(s.operations, &kept)
		if withErrors && o.MayFail() && len(o.Changes) > 0 && o.Point.Object != suite.Leftover {
			s.failable = append(s.failable, &kept)
		}
	}
	return s
}

// trials returns the trials that cover each place of a test once.
func (s *survey) trials() []trial {
	all := &trialList{limits: s.FaultLimits, hasPlace: map[string]bool{}}
	s.varySpeeds(all)
	s.delayRecorder(all)
	s.failWrites(all)
	s.delayEach(all)
	s.reverseWrites(all)
	return all.trials
}

// A trialList collects the first trial of each place.
type trialList struct {
	limits   planning.FaultLimits
	trials   []trial
	hasPlace map[string]bool
}

// add is for a place that names no line.
func (all *trialList) add(rank int, place string, rules ...suite.Rule) {
	all.addAtLine(rank, place, place, rules...)
}

func (all *trialList) addAtLine(rank int, name, place string, rules ...suite.Rule) {
	if !all.hasPlace[place] {
		all.hasPlace[place] = true
		all.trials = append(all.trials, trial{place: place, name: name, rank: rank, rule: all.limits.Restrain(runquery.Either(rules...))})
	}
}

func (s *survey) has(m runquery.OperationMatcher) bool { return slices.ContainsFunc(s.operations, m) }

// varySpeeds makes the test or the controllers slower as a whole.
func (s *survey) varySpeeds(all *trialList) {
	if s.has(runquery.IsControllerWrite) {
		all.add(rankBroad, "slow controller", runquery.Late(runquery.IsControllerWrite, s.Long))
		all.add(rankPlace, "slightly slow controller", runquery.Late(runquery.IsControllerWrite, s.Short), runquery.Late(runquery.IsEvent, s.Short))
		all.add(rankPlace, "events overtake replies", runquery.AnsweredLate(runquery.IsControllerWrite, s.Short))
	}
	if s.has(runquery.IsTestWrite) {
		all.add(rankBroad, "fast controller", runquery.AnsweredLate(runquery.IsTestWrite, s.Long))
		all.add(rankPlace, "slow test", runquery.Late(runquery.ByTest, s.Short))
	}
	if s.has(runquery.IsTestUpdate) && s.has(runquery.IsControllerWrite) { // a controller writes between the test's read and its update
		all.add(rankBroad, "late updates of the test", runquery.Late(runquery.IsTestUpdate, s.Long), runquery.Late(runquery.IsControllerWrite, s.Short))
	}
}

// delayRecorder delays only the Events, if the test reads any. A recorder writes them in the background, so an Event may
// come well after the status that it announces.
func (s *survey) delayRecorder(all *trialList) {
	readsEvents := func(o *suite.Operation) bool { return runquery.IsTestRead(o) && o.Point.Kind == "Event" }
	recordsEvent := func(o *suite.Operation) bool { return runquery.IsControllerWrite(o) && o.Point.Kind == "Event" }
	if s.has(readsEvents) && s.has(recordsEvent) {
		all.add(rankBroad, "slow recorder", runquery.Late(recordsEvent, s.Long))
	}
}

// delayEach delays one watch, or the operations of one name.
func (s *survey) delayEach(all *trialList) {
	isReadByTest := func(o *suite.Operation) bool { return o.ByTest() && !o.IsWrite() }
	for _, o := range s.operations {
		kind, name := o.Point.Kind, o.Point.Name()
		switch {
		case o.Point.Object == suite.Leftover || isReadByTest(o):
		case o.IsEvent():
			all.add(rankBroad, "stale cache of "+kind, runquery.Late(func(o *suite.Operation) bool { return o.IsEvent() && o.Point.Kind == kind }, s.Long))
			all.add(rankSecond, "late "+name, runquery.Late(runquery.Named(o.Point), s.Long))
		case o.ByTest():
			all.add(rankSecond, "late "+name, runquery.Late(runquery.Named(o.Point), s.Long))
		default:
			all.add(rankPlace, "late "+name, runquery.Late(runquery.Named(o.Point), s.Long))
		}
		if !runquery.IsControllerWrite(o) || o.Point.Object == suite.Leftover || state.IsHeartbeat(o.Object, nil) {
			continue
		}
		all.add(rankSecond, "late reply to "+name, runquery.AnsweredLate(runquery.Named(o.Point), s.Long))
		if updatesKind := func(o *suite.Operation) bool { return runquery.IsTestUpdate(o) && o.Point.Kind == kind }; s.has(updatesKind) {
			all.add(rankPlace, "conflict with "+name, runquery.Late(runquery.Named(o.Point), s.Long), runquery.Late(updatesKind, s.Long+s.Short))
		}
	}
}

var refusal = engine.Fault{Effect: fault.Status(http.StatusInternalServerError)}

// maxFailedWrites is how many writes fail in one trial. Each failure may double the queue's back-off.
const maxFailedWrites = 5

// failWrites fails the controllers' writes: first one attempt at every line together, and then each line in other ways.
func (s *survey) failWrites(all *trialList) {
	var lines []string
	writes := map[string][]*suite.Operation{}
	for _, o := range s.failable {
		line := runquery.LineOf(o)
		writes[line] = append(writes[line], o)
		if len(writes[line]) == 1 {
			lines = append(lines, line)
		}
	}
	for some := range slices.Chunk(lines, maxFailedWrites) {
		all.addAtLine(rankBroad, "first attempts", "first attempts up to "+some[len(some)-1], firstAttempts(some).Gets(refusal))
	}
	for _, line := range lines {
		last := writes[line][len(writes[line])-1] // an earlier failure is often repaired by an unrelated event
		action := last.Point.Action()
		for i, f := range errorsAt(last) {
			effect := f.Effect.(fault.Effect).Text()
			all.addAtLine(min(rankPlace+i, rankSecond), action+" "+effect, line+" "+effect, runquery.At(last.Point).Gets(f))
		}
		// The back-off after an outage is about as long as the outage.
		all.addAtLine(rankSecond, "outage of "+action, "outage of "+line, runquery.During(func(o *suite.Operation) bool { return o.MayFail() && runquery.LineOf(o) == line }, s.Long/2).Gets(refusal))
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
