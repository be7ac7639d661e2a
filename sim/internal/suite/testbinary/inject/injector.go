// Package inject imposes the faults of a schedule on the requests and watch events of a test binary that runs on real
// envtest. It only connects HTTP to the rules that the simulation uses too: package naming gives each operation its
// point, and package apifault provides the refusals, the concurrent write and the frames of a watch.
//
// The files probe*.go stop a test and take the steps of a probe, with real requests and short real waits.
//
// Like package testbinary, it is compiled as a part of the patched standard library. It may import only that library, those two
// packages and wire.
package inject

import (
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An Injector chooses the fault of each operation, and reports what happens in each test. It is safe for concurrent use.
type Injector struct {
	settings *wire.Real
	// ledger is nil unless the run has a probe. Its lock comes before mu.
	ledger *ledger

	mu      sync.Mutex
	report  func(wire.RealEvent)
	tracker *naming.TestTracker[testData]
	probe   probeState
}

type testData struct {
	began     time.Time
	hasFailed bool
}

// An operation is a request or a watch event. The Cluster of its object is the URL of etcd.
type operation struct {
	naming.APIMessage
	// raise sets the other fields, unless the operation belongs to no test.
	test  *naming.TestScope[testData]
	point string
	fault wire.Fault
}

// New returns an Injector that makes one call of report at a time.
func New(s *wire.Real, report func(wire.RealEvent)) *Injector {
	in := &Injector{settings: s, report: report, tracker: naming.NewTracker[testData](s.Parallel)}
	if s.Probe != nil {
		in.ledger = &ledger{report: in.tellOfProbe, counts: map[string]int{}}
	}
	return in
}

// Observe takes the new state of a test.
func (in *Injector) Observe(p wire.TestProgress) {
	in.mu.Lock()
	defer in.mu.Unlock()
	test := in.tracker.Observe(p, func([]*naming.TestScope[testData]) testData { return testData{began: time.Now()} })
	if test != nil {
		in.reportIn(test, wire.RealEvent{State: p.State})
	}
}

// Fail takes a failure of a test, which gets no further faults. name, if set, is that of the Go test that fails.
func (in *Injector) Fail(name string, f *wire.FailedAssertion) {
	in.mu.Lock()
	defer in.mu.Unlock()
	test := in.tracker.Named(name)
	if test == nil || test.Data.hasFailed {
		return
	}
	test.Data.hasFailed = true
	test.Close()
	in.reportIn(test, wire.RealEvent{Failure: f})
}

// reportIn reports an event of a test. The caller holds mu.
func (in *Injector) reportIn(test *naming.TestScope[testData], r wire.RealEvent) {
	r.Test = test.Name
	r.At = time.Since(test.Data.began)
	in.report(r)
}

// raise returns the operation for a message, with its test, its point and its fault.
func (in *Injector) raise(m naming.APIMessage) *operation {
	in.mu.Lock()
	defer in.mu.Unlock()
	test, point := in.tracker.Assign(m)
	if test == nil {
		return &operation{APIMessage: m}
	}
	o := &operation{APIMessage: m, test: test, point: point.String()}
	isProbed := in.settings.Probe != nil && in.settings.Probe.Test == test.Name
	if isProbed && m.Actor == wire.ActorTest && apifault.IsWrite(m.Verb) {
		in.probe.writes = append(in.probe.writes, o.point)
	}
	mayFail := naming.MayFail(m.Verb, m.Object.Kind, &m.Origin)
	for _, f := range in.settings.Faults {
		if f.Test != test.Name || f.Point != o.point {
			continue
		}
		if mayFail || !f.IsError() {
			o.fault = f
		}
	}
	if o.fault.Delay > 0 {
		in.reportIn(test, wire.RealEvent{Applied: o.point})
	}
	return o
}

// tell reports something about an operation, if that belongs to a test.
func (in *Injector) tell(o *operation, r wire.RealEvent) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if o.test != nil {
		in.reportIn(o.test, r)
	}
}

func (in *Injector) finish(o *operation, outcome string) {
	key := strings.Trim(o.Object.Namespace+"/"+o.Object.Name, "/")
	in.tell(o, wire.RealEvent{Step: &wire.RealStep{Point: o.point, Object: key, Outcome: outcome}})
}

// added records that an operation has created its object.
func (in *Injector) added(o *operation, uid string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if o.test != nil {
		in.tracker.Created(o.test, o.Object, uid)
	}
}

// deleted records that an object is gone.
func (in *Injector) deleted(object naming.ClusterObject, uid string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.tracker.Deleted(object, uid)
}
