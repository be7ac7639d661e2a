package inject

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Queues are the work queues of a test binary.
type Queues interface {
	// EnqueueAll enqueues every key that a queue has handed out.
	EnqueueAll()
	IsReconciling() bool
	// RequeuesEnd returns when the last requeue with a delay of at most wire.ShortRequeue is due.
	RequeuesEnd() time.Time
}

// maxEarlierStops bounds the stops of a paced test, as in the simulation.
const maxEarlierStops = 40

// A probeState says how far the test of a probe has come. Injector.mu guards it.
type probeState struct {
	// writes holds the points of the test's own writes.
	writes       []string
	earlierStops int
	// stopped is nil until the test has come to its final stop.
	stopped *naming.TestScope[testData]
}

// Stop takes a stop of any test, and returns when that test may go on. The field Test, if set, names the Go test.
func (in *Injector) Stop(stop wire.ProbeStop, queues Queues) {
	isFinal, isPaced := in.arrive(stop)
	s := &script{Injector: in, queues: queues}
	switch {
	case isFinal:
		s.run()
	case isPaced:
		s.pace()
	}
}

// arrive chooses what happens at a stop.
func (in *Injector) arrive(stop wire.ProbeStop) (isFinal, isPaced bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	probe := in.settings.Probe
	test := in.tracker.Named(stop.Test)
	switch {
	case test == nil || test.Name != probe.Test || in.probe.stopped != nil:
	case stop.Fails && !probe.IsPaced:
	case stop.AtEnd || slices.Contains(in.probe.writes, probe.After):
		in.probe.stopped = test
		isFinal = true
	case probe.IsPaced && len(in.probe.writes) > 0 && in.probe.earlierStops < maxEarlierStops:
		in.probe.earlierStops++
		isPaced = true
	}
	return isFinal, isPaced
}

// Recovered takes the place of a panic that a library has recovered.
func (in *Injector) Recovered(place *wire.FailedAssertion) {
	in.tellOfProbe(wire.RealEvent{Panic: place})
}

// tellOfProbe reports an event, unless the test of the probe has yet to come to its final stop.
func (in *Injector) tellOfProbe(r wire.RealEvent) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.probe.stopped != nil {
		in.reportIn(in.probe.stopped, r)
	}
}
