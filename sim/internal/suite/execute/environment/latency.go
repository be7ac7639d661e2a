package environment

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// envtestLatency has the medians of real envtest on an idle machine, from BenchmarkEnvtestLatency in sim/cmd/vmreplay/internal/conformance. A read
// takes Request. A write is answered after Request and Answer, and its watch event arrives after Request and Deliver.
//
// A real event and the response to its write arrive within 0.1 ms of each other, in either order. Here the event is first.
var envtestLatency = engine.Latency{Request: 1300 * time.Microsecond, Answer: time.Millisecond, Deliver: 950 * time.Microsecond, Call: time.Millisecond}

// thinkingTime precedes each request of a controller. It is an estimate for the work queue and the reconciler's own code,
// which take no virtual time. Without it, a controller's reaction to a write would always beat the test's next request.
const thinkingTime = 100 * time.Microsecond

// A real kube-apiserver delays each create of a custom resource whose CRD is new, so that its other replicas can learn of the
// CRD. Many suites start their manager within that delay.
const (
	newCRDAge   = 5 * time.Second
	newCRDDelay = 2 * time.Second
)

// slowdown is what a Slowness adds to each request and watch event of the slower side. Loaded CI machines add as much.
const slowdown = 10 * time.Millisecond
