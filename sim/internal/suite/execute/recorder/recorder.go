package recorder

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A RunRecorder carries out a FaultPlan. It records the operations of each test, and chooses their faults.
type RunRecorder struct {
	*suite.FaultPlan
	// OnWrite, if set, is told of every change of an object, also outside the tests.
	OnWrite func(suite.RecordedWrite)

	module suite.Module
	tests  []*suite.TestRun
	// tracker assigns each operation to a test, and names it.
	tracker *naming.TestTracker[*testRecord]
	// origins caches decodeOrigin.
	origins    map[string]*wire.Origin
	operations int
	retries    retryWatch
	// order is SuiteResult.Order, and untilEnded counts the tests with the name FaultPlan.Until that have ended.
	order      [][]string
	untilEnded int
	isDone     bool
	// isUntilOver reports that all of those have ended, and parallelLeft counts the parallel tests that have not.
	isUntilOver  bool
	parallelLeft int
	// shownLeft counts the unfinished tests that FaultPlan.Shown selects.
	shownLeft int
	// shownOperations counts the operations during those tests.
	shownOperations int
	// listed is SuiteResult.Listed, and setUp holds the blocks that ran outside the tests.
	listed []wire.Test
	setUp  []uint64
	repetitions
}

// New returns the recorder of one run.
func New(plan *suite.FaultPlan, module suite.Module) *RunRecorder {
	return &RunRecorder{
		FaultPlan:   plan,
		module:      module,
		tracker:     naming.NewTracker[*testRecord](plan.Parallel),
		origins:     map[string]*wire.Origin{},
		retries:     retryWatch{streaks: map[attempt]streak{}},
		repetitions: repetitions{starts: map[string]int{}},
	}
}

// A testRecord is what the recorder keeps about a test until the test ends.
type testRecord struct {
	*suite.TestRun
	schedule   map[string]engine.Fault
	rule       suite.Rule
	partFailed bool
	// afterFailure collects what follows the failure of a spec, for FaultPlan.AwaitsRetries. It has no faults.
	afterFailure *testRecord
}

type testScope = naming.TestScope[*testRecord]

// recordOf returns the record that takes the operations of a test. It returns nil for nil.
func recordOf(test *testScope) *testRecord {
	if test == nil {
		return nil
	}
	return cmp.Or(test.Data.afterFailure, test.Data)
}

// Observe takes the start, the pause or the end of a test.
func (r *RunRecorder) Observe(p wire.TestProgress, now time.Duration) {
	if p.Kind == wire.Spec && p.State == wire.Passed {
		r.listed = append(r.listed, p.Test)
	}
	test := r.tracker.Observe(p, func(parents []*testScope) *testRecord { return r.begin(p.Test, parents, now) })
	if test == nil {
		return
	}
	s := test.Data
	s.Waits = p.Waits
	switch p.State {
	case wire.Paused:
		s.IsParallel = r.Parallel != 1
		if s.IsParallel {
			r.parallelLeft++
		}
	case wire.Running:
		if s.IsParallel {
			s.Resumed = now
			s.Queued = p.Queued
		}
	default:
		r.end(test, p.State, now)
	}
}

// BeginSpecs takes Ginkgo's order of the specs. It marks the running Go test now, because the filters may let no spec begin.
func (r *RunRecorder) BeginSpecs(runner string, order [][]string) {
	r.order = order
	if test := r.tracker.Named(runner); test != nil && test.Kind == wire.GoTest {
		test.Data.HasSpecs = true
		test.Close()
	}
}

func (r *RunRecorder) begin(t wire.Test, parents []*testScope, now time.Duration) *testRecord {
	s := &testRecord{TestRun: &suite.TestRun{Test: t, State: wire.Running, Start: now, Blocks: r.setUp}, schedule: map[string]engine.Fault{}}
	for _, outer := range parents {
		s.Parents = append(s.Parents, outer.Name)
		s.Blocks = union(s.Blocks, outer.Data.Blocks)
		if t.Kind != wire.GoTest {
			outer.Data.HasSpecs = true
		}
	}
	plan := r.beginRepetition(s.TestRun)
	s.rule = plan.Rules[t.Name]
	for _, f := range plan.Faults[t.Name] {
		s.schedule[f.Point] = f
	}
	if r.Shows(s.TestRun) {
		r.shownLeft++
	}
	r.tests = append(r.tests, s.TestRun)
	return s
}

func (r *RunRecorder) end(test *testScope, state wire.TestState, now time.Duration) {
	s := test.Data
	s.State = state
	if s.Kind == wire.Spec && s.Failure != nil && state != wire.Failed && !r.isDone {
		s.acceptRetry()
	}
	if s.Failure == nil {
		s.End = now
	}
	if state == wire.Failed {
		for _, outer := range test.Parents() {
			outer.Data.partFailed = true
		}
		if s.Failure == nil && !s.partFailed && !s.HasSpecs {
			s.Failure = &wire.FailedAssertion{Message: "the test has failed without a failed assertion, as when it exceeds its own timeout, or when a spec of Ginkgo v1 fails"}
		}
	}
	if s.Failure == nil && !r.KeepsPassed {
		s.Operations = nil
		s.Errors = nil
	}
	hasEnough := r.Enough > 0 && r.operations > r.Enough
	if hasEnough && s.Kind != wire.SuiteNode {
		r.isDone = true
	}
	if s.Name == r.Until { // the entries of a table may share their text
		r.untilEnded++
		namesakes := slices.DeleteFunc(slices.Concat(r.order...), func(name string) bool { return name != s.Name })
		r.isUntilOver = r.untilEnded >= len(namesakes)
		isLastAttempt := r.isUntilOver || r.AwaitsRetries
		if s.Failure != nil && isLastAttempt {
			r.isDone = true
		}
	}
	if s.IsParallel {
		r.parallelLeft--
	}
	if r.Shows(s.TestRun) {
		r.shownLeft--
	} else {
		s.Operations = nil
		s.Errors = nil
	}
	if r.isUntilOver && r.parallelLeft == 0 {
		r.isDone = true
	}
}

// acceptRetry withdraws the failure of a spec whose last attempt has not failed.
func (s *testRecord) acceptRetry() {
	attempt := *s.TestRun
	s.FailedAttempt = &attempt
	s.Failure = nil
	if later := s.afterFailure; later != nil {
		s.Operations = slices.Concat(s.Operations, later.Operations)
		s.Errors = slices.Concat(s.Errors, later.Errors)
		s.Blocks = union(s.Blocks, later.Blocks)
		s.Trace = cmp.Or(later.Trace, s.Trace)
	}
}

// Fail records the first failure of a test. name, if set, is that of the Go test that fails.
func (r *RunRecorder) Fail(name string, f *wire.FailedAssertion, now time.Duration) {
	test := r.tracker.Named(name)
	if test == nil || test.Data.Failure != nil {
		return
	}
	r.module.Locate(f)
	s := test.Data
	s.Failure = f
	s.End = now
	if r.AwaitsRetries && s.Kind == wire.Spec {
		s.afterFailure = &testRecord{TestRun: &suite.TestRun{}}
		return
	}
	test.Close()
	if s.Name == r.Until {
		r.isDone = true
	}
}

// IsDone reports whether the plan needs no more of the run. A plain run has no recorder, and runs to its end.
func (r *RunRecorder) IsDone() bool { return r != nil && r.isDone }

// AddTo completes the result of a run that has ended.
func (r *RunRecorder) AddTo(result *suite.SuiteResult) {
	result.Tests = r.tests
	result.Order = r.order
	result.Operations = r.operations
	result.UnthrottledRetries = r.retries.places
	result.Listed = r.listed
	makeUpForMissing(result)
	if r.isDone {
		result.Ending = suite.Finished
		result.Unfinished = nil
	}
}

// DefineOrigin makes decodeOrigin return an origin for a text.
func (r *RunRecorder) DefineOrigin(text string, origin *wire.Origin) { r.origins[text] = origin }

// DecodeOrigin reads a wire.HeaderOrigin. Equal texts give the same pointer.
func (r *RunRecorder) DecodeOrigin(text string) *wire.Origin {
	if r.origins[text] == nil {
		o := new(wire.Origin)
		_ = json.Unmarshal([]byte(text), o) // an event has no text
		o.Stack = r.module.OwnLines(o.Stack)
		r.origins[text] = o
	}
	return r.origins[text]
}

// chooseFault gives an operation the fault from its test's schedule, or else from the test's rule.
func (r *RunRecorder) chooseFault(s *testRecord, o *suite.Operation) {
	point := o.Point.String()
	f, isListed := s.schedule[point]
	if s.rule != nil && !isListed {
		f = s.rule(o)
	}
	isAllowed := r.FailsAny || o.Allows(f)
	if f != (engine.Fault{}) && isAllowed {
		f.Point = point
		o.Fault = f
		s.Faults = append(s.Faults, f)
	}
}

// Read records a note of wire.SourceCache.
func (r *RunRecorder) Read(op, origin, worker string, now time.Duration) {
	object, findsNothing := suite.ParseCacheRead(op)
	o := &suite.Operation{Object: object, FindsNothing: findsNothing, Origin: r.DecodeOrigin(origin), Worker: worker, Raised: now, At: now}
	cached := naming.ClusterObject{Kind: object.Kind, Namespace: object.Namespace, Name: object.Name}
	test := r.tracker.Owner(naming.APIMessage{Object: cached, Origin: *o.Origin})
	if s := recordOf(test); s != nil {
		point := test.Number(apifault.Point{Process: o.Actor, Verb: suite.VerbRead, Kind: object.Kind})
		o.Point = engine.Point(point)
		s.Operations = append(s.Operations, o)
	}
}

// ReconcileFailed records a note of wire.SourceError, for the test that has created an object with the reconciled key.
func (r *RunRecorder) ReconcileFailed(e suite.ReconcileError) {
	_, key, _ := strings.Cut(e.Worker, " ")
	test := r.tracker.Owner(naming.APIMessage{Origin: wire.Origin{Actor: wire.ActorController, Key: key}})
	if s := recordOf(test); s != nil {
		s.Errors = append(s.Errors, e)
	}
}

// CountBlocks assigns blocks to the running test, or to the set-up. Those that follow a test's failure belong to neither.
func (r *RunRecorder) CountBlocks(blocks []uint64) {
	if s := recordOf(r.tracker.Current()); s != nil {
		s.Blocks = union(s.Blocks, blocks)
	} else if test := r.tracker.Innermost(); test == nil || test.Data.Failure == nil {
		r.setUp = union(r.setUp, blocks)
	}
}

func union(a, b []uint64) []uint64 {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
