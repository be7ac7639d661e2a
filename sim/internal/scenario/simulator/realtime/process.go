package realtime

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A process is one life of an operator in its pod, or of a controller of the cluster in this process. It implements
// agent.Host.
type process struct {
	run  *realRun
	name string
	ctx  context.Context //nolint:containedctx // it lives as long as the process
	kill context.CancelFunc
	// up is closed at the first request, or when the process ends.
	up     chan struct{}
	markUp func()
	// sandbox is set while a pod runs.
	sandbox atomic.Pointer[SandboxProcess]
}

// startTimeout bounds the time for which the run's clock waits for the first request of a process.
const startTimeout = 30 * time.Second

func (r *realRun) start(name string, args []string) *process {
	p := &process{run: r, name: name, up: make(chan struct{})}
	p.markUp = sync.OnceFunc(func() { close(p.up) })
	p.ctx, p.kill = context.WithCancel(r.ctx)
	env := agent.NewEnv(name, args, r.process(name) != nil, p)
	r.mu.Lock()
	r.processes[name] = p
	r.mu.Unlock()
	var live func() protocol.Arrival
	switch program, inProcess := r.cluster.Programs[name], r.options.Programs[name]; {
	case program != nil:
		live = func() protocol.Arrival { return p.runPod(program, env) }
	case inProcess != nil:
		live = func() protocol.Arrival { return exitOf(inProcess(p.ctx, env)) }
	default:
		live = func() protocol.Arrival { return exitOf(fmt.Errorf("there is no program for %s", name)) }
	}
	r.ended.Go(func() {
		defer p.markUp()
		p.report(live())
	})
	return p
}

func exitOf(err error) protocol.Arrival {
	exit := protocol.Arrival{Kind: protocol.Exit}
	if err != nil {
		exit.Text = err.Error()
	}
	return exit
}

func awaitStart(all []*process) {
	timeout := time.After(startTimeout)
	for _, p := range all {
		select {
		case <-p.up:
		case <-timeout:
			return
		}
	}
}

// report passes a message to the engine, unless the process has been killed by then.
func (p *process) report(a protocol.Arrival) {
	a.Process = p.name
	p.run.Post(func() {
		if p.ctx.Err() == nil {
			p.run.arrivals = append(p.run.arrivals, a)
		}
	})
}

// Note implements agent.Host.
func (p *process) Note(source, op, key, text string) {
	p.report(protocol.Arrival{Kind: protocol.Note, Source: source, Op: op, Key: key, Text: text})
}

// Call implements agent.Host. Only a binding makes such calls.
func (*process) Call(context.Context, string, string, []string) ([]byte, error) {
	return nil, errors.ErrUnsupported
}

// Transport implements agent.Host.
func (p *process) Transport() http.RoundTripper { return p }
