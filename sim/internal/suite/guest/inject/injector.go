// Package inject imposes the faults of a schedule on the requests and watch events of a test binary that runs on real
// envtest. It names and counts operations as recorder.go and tap.go of package suite do in the simulation.
//
// Like package guest, it is compiled as a part of the patched standard library, and may import only that library and wire.
package inject

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// An Injector assigns each operation to the running test, and chooses its fault. It is safe for concurrent use.
type Injector struct {
	settings *wire.Real

	mu     sync.Mutex
	report func(wire.RealEvent)
	// tests holds the tests that have begun and not ended, and running those of them that do not pause, innermost last.
	tests   map[wire.Test]*scope
	running []*scope
	created map[ref]creation
}

// A scope is a test that has begun.
type scope struct {
	wire.Test
	began                         time.Time
	counts                        map[string]int
	hasSpecs, hasFailed, hasEnded bool
}

// A ref names an object. The URL of etcd stands for its cluster.
type ref struct{ etcd, kind, namespace, name string }

type creation struct {
	during *scope
	uid    string
}

// An operation is a request or a watch event.
type operation struct {
	origin wire.Origin
	// detail is the subresource, or the type of the event.
	verb, detail string
	object       ref
	// raise sets the other fields, unless the operation belongs to no test.
	test  *scope
	point string
	fault wire.Fault
}

// New returns an Injector that makes one call of report at a time.
func New(s *wire.Real, report func(wire.RealEvent)) *Injector {
	return &Injector{settings: s, report: report, tests: map[wire.Test]*scope{}, created: map[ref]creation{}}
}

// Observe takes the new state of a test.
func (in *Injector) Observe(p wire.TestProgress) {
	in.mu.Lock()
	defer in.mu.Unlock()
	s := in.tests[p.Test]
	if s == nil && p.State != wire.Running {
		return // a filter has left out a spec
	}
	if s == nil {
		s = &scope{Test: p.Test, began: time.Now(), counts: map[string]int{}}
		in.tests[p.Test] = s
		for _, outer := range in.running {
			outer.hasSpecs = outer.hasSpecs || outer.Kind == wire.GoTest && p.Kind != wire.GoTest
		}
	}
	in.running = slices.DeleteFunc(in.running, func(other *scope) bool { return other == s })
	if p.State == wire.Running {
		in.running = append(in.running, s)
	} else if s.hasEnded = p.State != wire.Paused; s.hasEnded {
		delete(in.tests, p.Test)
	}
	in.report(s.stamp(wire.RealEvent{State: p.State}))
}

// Fail takes a failure of the running test, which gets no further faults.
func (in *Injector) Fail(f *wire.FailedAssertion) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if s := in.innermost(); s != nil && !s.hasFailed {
		s.hasFailed = true
		in.report(s.stamp(wire.RealEvent{Failure: f}))
	}
}

func (s *scope) stamp(r wire.RealEvent) wire.RealEvent {
	r.Test, r.At = s.Name, time.Since(s.began)
	return r
}

func (in *Injector) innermost() *scope {
	if len(in.running) == 0 {
		return nil
	}
	return in.running[len(in.running)-1]
}

// leftover is suite.Leftover.
const leftover = "(left over)"

// raise gives an operation its test, its point and its fault.
func (in *Injector) raise(o *operation) {
	in.mu.Lock()
	defer in.mu.Unlock()
	s, byTest := in.innermost(), o.origin.Actor == wire.ActorTest
	if s == nil || s.Kind == wire.SuiteNode || s.hasSpecs || s.hasFailed || o.origin.SetUp {
		return
	}
	name := o.origin.Actor + ": " + o.verb + " " + o.object.kind
	if c, ok := in.created[o.object]; ok && c.during.hasEnded && !byTest {
		name += " " + leftover
	}
	name = strings.TrimSpace(name + " " + o.detail)
	s.counts[name]++
	o.test, o.point = s, name+" #"+strconv.Itoa(s.counts[name])
	mayFail := o.isWrite() && o.origin.Reconciles && !byTest
	for _, f := range in.settings.Faults {
		if f.Test == s.Name && f.Point == o.point && (mayFail || !f.IsError()) {
			o.fault = f
		}
	}
	if o.fault.Delay > 0 {
		in.report(s.stamp(wire.RealEvent{Applied: o.point}))
	}
}

func (o *operation) isWrite() bool {
	return slices.Contains([]string{"create", "update", "patch", "delete", "deletecollection"}, o.verb)
}

// tell reports something about an operation, if that belongs to a test.
func (in *Injector) tell(o *operation, r wire.RealEvent) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if o.test != nil {
		in.report(o.test.stamp(r))
	}
}

func (in *Injector) finish(o *operation, outcome string) {
	in.tell(o, wire.RealEvent{Step: &wire.RealStep{Point: o.point, Object: strings.Trim(o.object.namespace+"/"+o.object.name, "/"), Outcome: outcome}})
}

// added records that an operation has created its object.
func (in *Injector) added(o *operation, uid string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if o.test != nil {
		in.created[o.object] = creation{o.test, uid}
	}
}

// deleted records that an object is gone. Its UID, if known, keeps a late event from removing a successor of the same name.
func (in *Injector) deleted(object ref, uid string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if uid == "" || in.created[object].uid == uid {
		delete(in.created, object)
	}
}
