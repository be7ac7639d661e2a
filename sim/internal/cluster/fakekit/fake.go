package fakekit

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// API is the interface through which fakes use an API server: the simulated one, or a client of a
// real one.
type API interface {
	Get(ref engine.Ref) (*apiserver.Object, error)
	List(kind, namespace string) []*apiserver.Object
	Create(content map[string]any) (*apiserver.Object, error)
	Update(content map[string]any, subresource string) (*apiserver.Object, error)
	Patch(ref engine.Ref, pt types.PatchType, data []byte, subresource string) (*apiserver.Object, error)
	Delete(ref engine.Ref, opts metav1.DeleteOptions) error
	Bind(pod engine.Ref, node string) error
	Watch(kind string, o apiserver.WatchOptions) (engine.Watch, error)
}

// A Host holds what fake components run on: the simulation engine, which schedules their steps, and
// the API server.
type Host struct {
	Gate engine.Gate
	API  API
}

// A Fake is the process of one fake. Stop drops all its pending work, as when a process is
// killed.
type Fake struct {
	Host
	// Process is the fake's process name in traces and fault schedules: "kube-scheduler".
	Process string

	feeds    []func()
	pending  map[uint64]func() // cancel functions of the steps that are scheduled but have not run
	next     uint64
	queues   []*Queue
	unsynced int // number of caches (views) that have not synced yet
	stopped  bool
}

// New returns an idle process.
func New(h Host, process string) *Fake {
	return &Fake{Host: h, Process: process, pending: map[uint64]func(){}}
}

// Stop kills the process: it closes its watches and drops its timers, queued keys and pending
// writes. It may be called more than once.
func (s *Fake) Stop() {
	s.stopped = true
	for _, stop := range s.feeds {
		stop()
	}
	s.feeds = nil
	for id, cancel := range s.pending { // the order of cancellation has no visible effect
		cancel()
		delete(s.pending, id)
	}
}

// After schedules a step named p after delay, and calls run when the engine executes that step. The
// returned function cancels the step and may be called at any time.
func (s *Fake) After(p engine.Point, delay time.Duration, run func() engine.Outcome) (cancel func()) {
	return s.schedule(p, run, func(p engine.Point, run func() engine.Outcome) func() {
		return s.Gate.After(p, delay, run)
	})
}

// Timer schedules a step, like After, for one of the process's own timers. detail names the timer
// in the trace, as in "pending target pod timeout 900s".
func (s *Fake) Timer(ref engine.Ref, detail string, delay time.Duration, run func()) (cancel func()) {
	p := engine.Point{Verb: engine.VerbTimer, Kind: ref.Kind, Object: ref.Key(), Detail: detail}
	return s.After(p, delay, func() engine.Outcome {
		run()
		return engine.Outcome{Text: OK}
	})
}

// OK is the outcome of a successful step.
const OK = "ok"

func (s *Fake) submit(p engine.Point, run func() engine.Outcome) {
	s.schedule(p, run, s.Gate.Submit)
}

func (s *Fake) schedule(p engine.Point, run func() engine.Outcome,
	raise func(engine.Point, func() engine.Outcome) func()) (cancel func()) {
	if s.stopped {
		return func() {}
	}
	p.Process = s.Process
	s.next++
	id := s.next
	s.pending[id] = raise(p, func() engine.Outcome {
		delete(s.pending, id)
		return run()
	})
	return func() {
		if cancel, ok := s.pending[id]; ok {
			delete(s.pending, id)
			cancel()
		}
	}
}

// synced records that one more of the process's caches has received its initial state.
func (s *Fake) synced() {
	s.unsynced--
	for _, q := range s.queues {
		q.start()
	}
}
