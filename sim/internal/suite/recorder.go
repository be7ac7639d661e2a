package suite

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A recorder carries out a FaultPlan. It records the operations of each test, and chooses their faults.
type recorder struct {
	*FaultPlan
	module Module
	tests  []*TestRun
	// tracker assigns each operation to a test, and names it.
	tracker *naming.TestTracker[*testRecord]
	// origins caches decodeOrigin.
	origins    map[string]*wire.Origin
	operations int
	storms     storms
	// order is SuiteResult.Order, and untilEnded counts the tests with the name FaultPlan.Until that have ended.
	order      [][]string
	untilEnded int
	isDone     bool
	// listed is SuiteResult.Listed, and setUp holds the blocks that ran outside the tests.
	listed []wire.Test
	setUp  []uint64
}

func newRecorder(plan *FaultPlan, module Module) *recorder {
	return &recorder{
		FaultPlan: plan,
		module:    module,
		tracker:   naming.NewTracker[*testRecord](),
		origins:   map[string]*wire.Origin{},
		storms:    storms{streaks: map[attempt]streak{}},
	}
}

// A testRecord is what the recorder keeps about a test until the test ends.
type testRecord struct {
	*TestRun
	schedule   map[string]engine.Fault
	partFailed bool
	// afterFailure collects what follows the failure of a spec, for FaultPlan.AwaitsRetries. It has no faults.
	afterFailure *testRecord
}

// current returns the test that operations belong to. It returns nil during set-up, and usually after the test's failure.
func (r *recorder) current() *testRecord {
	test := r.tracker.Current()
	if test == nil {
		return nil
	}
	return cmp.Or(test.Data.afterFailure, test.Data)
}

func (r *recorder) observe(p wire.TestProgress, now time.Duration) {
	if s := r.current(); s != nil && s.Waits == (wire.Waits{}) {
		s.Waits = p.Waits
	}
	if p.Kind == wire.Spec && p.State == wire.Passed {
		r.listed = append(r.listed, p.Test)
	}
	test := r.tracker.Observe(p, func() *testRecord { return r.begin(p.Test, now) })
	if test != nil && p.State != wire.Running && p.State != wire.Paused {
		r.end(test.Data, p.State, now)
	}
}

// beginSpecs takes Ginkgo's order of the specs. It marks the running Go test now, because the filters may let no spec begin.
func (r *recorder) beginSpecs(order [][]string) {
	r.order = order
	if test := r.tracker.Current(); test != nil {
		test.Data.HasSpecs = true
		test.Close()
	}
}

func (r *recorder) begin(t wire.Test, now time.Duration) *testRecord {
	s := &testRecord{TestRun: &TestRun{Test: t, State: wire.Running, Start: now, Blocks: r.setUp}, schedule: map[string]engine.Fault{}}
	for _, outer := range r.tracker.Parents(t) {
		s.Parents = append(s.Parents, outer.Name)
		s.Blocks = union(s.Blocks, outer.Data.Blocks)
		if t.Kind != wire.GoTest {
			outer.Data.HasSpecs = true
		}
	}
	for _, f := range r.Faults[t.Name] {
		s.schedule[f.Point] = f
	}
	r.tests = append(r.tests, s.TestRun)
	return s
}

func (r *recorder) end(s *testRecord, state wire.TestState, now time.Duration) {
	s.State = state
	if s.Kind == wire.Spec && s.Failure != nil && state != wire.Failed && !r.isDone {
		s.acceptRetry()
	}
	if s.Failure == nil {
		s.End = now
	}
	if state == wire.Failed {
		for _, outer := range r.tracker.Parents(s.Test) {
			outer.Data.partFailed = true
		}
		if s.Failure == nil && !s.partFailed && !s.HasSpecs {
			s.Failure = &wire.FailedAssertion{Message: "the test has failed without a failed assertion, as when it exceeds its own timeout"}
		}
	}
	if s.Failure == nil && !r.KeepsPassed {
		s.Operations = nil
	}
	r.isDone = r.isDone || r.Enough > 0 && r.operations > r.Enough && s.Kind != wire.SuiteNode
	if s.Name == r.Until { // the entries of a table may share their text
		r.untilEnded++
		namesakes := slices.DeleteFunc(slices.Concat(r.order...), func(name string) bool { return name != s.Name })
		r.isDone = r.isDone || r.untilEnded >= len(namesakes) || s.Failure != nil && r.AwaitsRetries
	}
}

// acceptRetry withdraws the failure of a spec whose last attempt has not failed.
func (s *testRecord) acceptRetry() {
	attempt := *s.TestRun
	s.FailedAttempt = &attempt
	s.Failure = nil
	if later := s.afterFailure; later != nil {
		s.Operations = slices.Concat(s.Operations, later.Operations)
		s.Blocks = union(s.Blocks, later.Blocks)
		s.Trace = cmp.Or(later.Trace, s.Trace)
	}
}

// fail records the first failure of the running test.
func (r *recorder) fail(f *wire.FailedAssertion, now time.Duration) {
	test := r.tracker.Innermost()
	if test == nil || test.Data.Failure != nil {
		return
	}
	r.module.Locate(f)
	s := test.Data
	s.Failure = f
	s.End = now
	if r.AwaitsRetries && s.Kind == wire.Spec {
		s.afterFailure = &testRecord{TestRun: &TestRun{}}
		return
	}
	test.Close()
	if s.Name == r.Until {
		r.isDone = true
	}
}

func (r *recorder) decodeOrigin(text string) *wire.Origin {
	if r.origins[text] == nil {
		o := new(wire.Origin)
		_ = json.Unmarshal([]byte(text), o) // an event has no text
		o.Stack = r.module.own(o.Stack)
		r.origins[text] = o
	}
	return r.origins[text]
}

// chooseFault gives an operation the fault from its test's schedule, or else from the test's rule.
func (r *recorder) chooseFault(s *testRecord, o *Operation) {
	point := o.Point.String()
	f, isListed := s.schedule[point]
	if rule := r.Rules[s.Name]; rule != nil && !isListed {
		f = rule(o)
	}
	if f != (engine.Fault{}) && (r.FailsAny || o.MayFail() || !IsError(f)) {
		f.Point = point
		o.Fault = f
		s.Faults = append(s.Faults, f)
	}
}

// read records a note of wire.SourceCache.
func (r *recorder) read(object, origin string, now time.Duration) {
	if s := r.current(); s != nil {
		kind, key, _ := strings.Cut(object, " ")
		o := &Operation{Object: engine.ParseKey(kind, key), Origin: r.decodeOrigin(origin), Raised: now, At: now}
		point := r.tracker.Current().Number(apifault.Point{Process: o.Actor, Verb: VerbRead, Kind: kind})
		o.Point = engine.Point(point)
		s.Operations = append(s.Operations, o)
	}
}

// count assigns blocks to the running test, or to the set-up. Those that follow a test's failure belong to neither.
func (r *recorder) count(blocks []uint64) {
	if s := r.current(); s != nil {
		s.Blocks = union(s.Blocks, blocks)
	} else if test := r.tracker.Innermost(); test == nil || test.Data.Failure == nil {
		r.setUp = union(r.setUp, blocks)
	}
}

func union(a, b []uint64) []uint64 {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
