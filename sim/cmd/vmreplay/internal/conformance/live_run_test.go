//go:build conformance

package conformance

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

// A liveHost drives a scenario run (simulator.SimulatedCluster) in real time. One goroutine handles everything that
// arrives from the network, as the engine requires. The processes are ordinary clients, and the
// engine never delays them.
type liveHost struct {
	world     *simulator.SimulatedCluster
	api       *liveAPI
	programs  map[string]agent.Program
	processes map[string]*liveProcess
	answers   map[uint64]chan protocol.Action // response channels of pending calls to external systems, by exchange ID
	exchanges uint64

	mu       sync.Mutex
	arrived  []func()
	arrivals []protocol.Arrival
	failed   error
	closed   bool
	wake     chan struct{}
}

// jitter is how late a timer may fire and be recorded on a machine that runs several servers.
const jitter = 100 * time.Millisecond

// runLive runs a scenario on a real server for the given length of time. It assumes that nothing
// happens between then and the end of the scenario.
func runLive(ctx context.Context, p *controlPlane, scenario *run.LoadedScenario, variant string, length time.Duration) (*sim.Result, error) {
	from, err := p.clear(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	h := &liveHost{programs: simulator.Programs(scenario, variant), processes: map[string]*liveProcess{},
		answers: map[uint64]chan protocol.Action{}, wake: make(chan struct{}, 1)}
	start := time.Now()
	h.world, err = simulator.NewWorld(scenario, variant, start, sim.Options{Server: func(clock engine.Clock) (simulator.API, simulator.State) {
		h.api = newLiveAPI(ctx, p, h, clock, start)
		return h.api, realtime.EtcdState{ServerAPI: h.api.ServerAPI}
	}})
	if err != nil {
		return nil, err
	}
	defer h.close()
	h.api.Follow(from)
	if err := h.loop(ctx, start, length); err != nil {
		return nil, err
	}
	return h.world.Conclude(jitter), nil
}

// loop drives the run until length has passed. It then advances the engine's clock to the end of
// the scenario, so that the checks are evaluated.
func (h *liveHost) loop(ctx context.Context, start time.Time, length time.Duration) error {
	for {
		now := time.Since(start)
		if now >= length {
			h.world.Engine.Finish(h.world.Scenario.Until)
			return h.failure()
		}
		turn := h.turn(now, nil)
		if turn.Done {
			return h.failure()
		}
		arrived, arrivals, err := h.collect()
		if err != nil {
			return err
		}
		for _, f := range arrived {
			f()
		}
		if len(arrivals) > 0 || len(arrived) > 0 || len(turn.Actions) > 0 {
			h.turn(now, arrivals)
			continue
		}
		select {
		case <-h.wake:
		case <-time.After(time.Until(start.Add(min(turn.Until, length)))):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (h *liveHost) turn(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	turn := h.world.Quiesced(now, arrivals)
	for _, a := range turn.Actions {
		h.do(a)
	}
	return turn
}

func (h *liveHost) do(a protocol.Action) {
	switch a.Kind {
	case protocol.Start:
		h.processes[a.Process] = startLive(h, a.Process, a.Args)
	case protocol.Stop:
		if p := h.processes[a.Process]; p != nil {
			p.stop()
		}
	case protocol.Respond, protocol.Fail:
		h.answers[a.ID] <- a
		delete(h.answers, a.ID)
	default:
		h.Fail(fmt.Errorf("the action %s is not supported in a real run", a.Kind))
	}
}

// collect returns and clears the callbacks and process messages queued for the run's goroutine. It
// also returns any error of the test harness.
func (h *liveHost) collect() ([]func(), []protocol.Arrival, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	arrived, arrivals := h.arrived, h.arrivals
	h.arrived, h.arrivals = nil, nil
	return arrived, arrivals, h.failed
}

// Step implements realtime.Host.
func (h *liveHost) Step(p engine.Point, f func() engine.Outcome) { h.world.Engine.After(p, 0, f) }

// Post schedules f on the run's goroutine.
func (h *liveHost) Post(f func()) {
	h.put(func() { h.arrived = append(h.arrived, f) })
}

// deliver queues a message from a process, such as a log line or a call to an external system, for
// the engine.
func (h *liveHost) deliver(a protocol.Arrival) {
	h.put(func() { h.arrivals = append(h.arrivals, a) })
}

// call delivers a call to an external system and returns the channel for its response.
func (h *liveHost) call(a protocol.Arrival) <-chan protocol.Action {
	answer := make(chan protocol.Action, 1)
	h.Post(func() {
		h.exchanges++
		a.ID = h.exchanges
		h.answers[a.ID] = answer
		h.deliver(a)
	})
	return answer
}

func (h *liveHost) put(add func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return
	}
	add()
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// Fail ends the run with an error of the test harness, as opposed to a failed check.
func (h *liveHost) Fail(err error) { h.put(func() { h.failed = err }) }

func (h *liveHost) failure() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.failed
}

// close stops all processes and waits for them.
func (h *liveHost) close() {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	for _, p := range h.processes {
		p.stop()
		<-p.done
	}
}
