package suite

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A recorder carries out a FaultPlan. It assigns each operation to the running test, names it, and chooses its fault.
type recorder struct {
	*FaultPlan
	module Module
	tests  []*TestRun
	// running holds the tests that have begun and not ended, innermost last. paused holds those that wait for their turn.
	running, paused []*scope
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

// A scope is a test that has not ended.
type scope struct {
	*TestRun
	counts     map[engine.Point]int
	schedule   map[string]engine.Fault
	partFailed bool
	// afterFailure collects what follows the failure of a spec, for FaultPlan.AwaitsRetries. It has no faults.
	afterFailure *scope
}

// current returns the test that operations belong to. It returns nil during set-up, and usually after the test's failure.
func (r *recorder) current() *scope {
	if len(r.running) == 0 {
		return nil
	}
	s := r.running[len(r.running)-1]
	if s.Kind != wire.SuiteNode && !s.HasSpecs && s.Failure == nil {
		return s
	}
	return s.afterFailure
}

func (r *recorder) observe(p wire.TestProgress, now time.Duration) {
	if s := r.current(); s != nil && s.Waits == (wire.Waits{}) {
		s.Waits = p.Waits
	}
	if p.Kind == wire.Spec && p.State == wire.Passed {
		r.listed = append(r.listed, p.Test)
	}
	s := r.take(p.Test)
	if s == nil && p.State != wire.Running {
		return // a filter has left out a spec
	}
	if s == nil {
		s = r.begin(p.Test, now)
	}
	switch p.State {
	case wire.Running:
		r.running = append(r.running, s)
	case wire.Paused:
		r.paused = append(r.paused, s)
	default:
		r.end(s, p.State, now)
	}
}

// take removes a test from its list, and returns it or nil.
func (r *recorder) take(t wire.Test) *scope {
	for _, list := range []*[]*scope{&r.running, &r.paused} {
		if i := slices.IndexFunc(*list, func(s *scope) bool { return s.Test == t }); i >= 0 {
			s := (*list)[i]
			*list = slices.Delete(*list, i, i+1)
			return s
		}
	}
	return nil
}

func (r *recorder) begin(t wire.Test, now time.Duration) *scope {
	s := &scope{TestRun: &TestRun{Test: t, State: wire.Running, Start: now, Blocks: r.setUp}, counts: map[engine.Point]int{}, schedule: map[string]engine.Fault{}}
	for _, outer := range r.running {
		if contains(outer.Test, t) {
			s.Parents, outer.HasSpecs = append(s.Parents, outer.Name), outer.HasSpecs || t.Kind != wire.GoTest
			s.Blocks = union(s.Blocks, outer.Blocks)
		}
	}
	for _, f := range r.Faults[t.Name] {
		s.schedule[f.Point] = f
	}
	r.tests = append(r.tests, s.TestRun)
	return s
}

func (r *recorder) end(s *scope, state wire.TestState, now time.Duration) {
	s.State = state
	if s.afterFailure != nil {
		s.afterFailure.State = state // its objects are left over from now on
	}
	if s.Kind == wire.Spec && s.Failure != nil && state != wire.Failed && !r.isDone {
		s.acceptRetry()
	}
	if s.Failure == nil {
		s.End = now
	}
	if state == wire.Failed {
		for _, outer := range r.running {
			outer.partFailed = outer.partFailed || contains(outer.Test, s.Test)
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
func (s *scope) acceptRetry() {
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
	if len(r.running) == 0 {
		return
	}
	if s := r.running[len(r.running)-1]; s.Failure == nil {
		r.module.Locate(f)
		s.Failure = f
		s.End = now
		if r.AwaitsRetries && s.Kind == wire.Spec {
			s.afterFailure = &scope{TestRun: &TestRun{State: wire.Running}, counts: s.counts}
		} else if s.Name == r.Until {
			r.isDone = true
		}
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

// raise adds an operation to a test, gives its point a number, and chooses its fault.
func (r *recorder) raise(s *scope, o *Operation) {
	s.counts[o.Point]++
	o.Point.N = s.counts[o.Point]
	s.Operations = append(s.Operations, o)
	if o.Point.Verb == VerbRead {
		return
	}
	point := o.Point.String()
	f, isListed := s.schedule[point]
	if rule := r.Rules[s.Name]; rule != nil && !isListed {
		f = rule(o)
	}
	if f != (engine.Fault{}) && (r.FailsAny || o.MayFail() || !IsError(f)) {
		f.Point = point
		o.Fault, s.Faults = f, append(s.Faults, f)
	}
}

// read records a note of wire.SourceCache.
func (r *recorder) read(object, origin string, now time.Duration) {
	if s := r.current(); s != nil {
		kind, key, _ := strings.Cut(object, " ")
		o := &Operation{Object: engine.ParseKey(kind, key), Origin: r.decodeOrigin(origin), Raised: now, At: now}
		o.Point = engine.Point{Process: o.Actor, Verb: VerbRead, Kind: kind}
		r.raise(s, o)
	}
}

// count assigns blocks to the running test, or to the set-up. Those that follow a test's failure belong to neither.
func (r *recorder) count(blocks []uint64) {
	if s := r.current(); s != nil {
		s.Blocks = union(s.Blocks, blocks)
	} else if len(r.running) == 0 || r.running[len(r.running)-1].Failure == nil {
		r.setUp = union(r.setUp, blocks)
	}
}

func union(a, b []uint64) []uint64 {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
