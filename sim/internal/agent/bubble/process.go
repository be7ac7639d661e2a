package bubble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// A process is one start of a program. A restart creates a new process.
type process struct {
	run     *run
	name    string
	cancel  context.CancelFunc
	dead    chan struct{}  // closed when the process is stopped
	stopped atomic.Bool    // set when dead is closed
	done    chan struct{}  // closed when the program returned
	labels  unsafe.Pointer // the pprof labels of its goroutines; guarded by run.procs
	workers workers
}

// startProcess runs a program in a new goroutine. The goroutines that it starts inherit its pprof
// labels, which attribute leaks to the process.
func (r *run) startProcess(name, program string, args []string) error {
	begin, ok := r.options.Programs[cmp.Or(program, name)]
	if !ok {
		return fmt.Errorf("lockstep: no program for process %q", name)
	}
	r.procs.Lock()
	defer r.procs.Unlock()
	if _, up := r.processes[name]; up {
		return fmt.Errorf("lockstep: process %q is already up", name)
	}
	labels := pprof.Labels(goroutine.LabelRun, r.label, goroutine.LabelProcess, name)
	ctx, cancel := context.WithCancel(pprof.WithLabels(context.Background(), labels))
	p := &process{run: r, name: name, cancel: cancel, dead: make(chan struct{}), done: make(chan struct{})}
	p.workers.labelled = ctx
	env := agent.NewEnv(name, args, slices.ContainsFunc(r.started, func(before *process) bool { return before.name == name }), p)
	r.processes[name] = p
	r.started = append(r.started, p)
	p.reportMissingCapabilities()
	go func() {
		pprof.SetGoroutineLabels(ctx)
		r.procs.Lock()
		p.labels = goroutine.Labels()
		r.procs.Unlock()
		defer close(p.done)
		defer func() {
			if v := recover(); v != nil {
				p.notify(protocol.Arrival{Kind: protocol.Panic, Text: fmt.Sprintf("%v\n\n%s", v, debug.Stack())})
			}
		}()
		exit := protocol.Arrival{Kind: protocol.Exit}
		if err := begin(ctx, env); err != nil {
			exit.Text = err.Error()
		}
		p.notify(exit)
	}()
	return nil
}

// stop kills a process: its context is canceled and its connections break at once.
func (r *run) stop(name string) {
	r.procs.Lock()
	p, up := r.processes[name]
	delete(r.processes, name)
	r.procs.Unlock()
	if !up {
		return
	}
	p.stopped.Store(true)
	close(p.dead)
	p.cancel()
}

// Transport implements Host.
func (p *process) Transport() http.RoundTripper { return transport{p} }

// Call implements Host. It blocks until the engine answers.
func (p *process) Call(ctx context.Context, system, op string, args []string) ([]byte, error) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	x := newExchange(p)
	if err := p.post(protocol.Arrival{Kind: protocol.Call, System: system, Op: op, Args: args}, x); err != nil {
		return nil, err
	}
	a, err := x.wait(ctx)
	if err != nil {
		return nil, err
	}
	if a.Error != "" {
		return nil, errors.New(a.Error)
	}
	return a.Body, nil
}

// Note implements Host.
func (p *process) Note(source, op, key, text string) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	switch op {
	case protocol.QueueGet:
		p.workers.begin(source, key)
	case protocol.QueueDone:
		p.workers.end(source, key)
	}
	p.notify(protocol.Arrival{Kind: protocol.Note, Source: source, Op: op, Key: key, Text: text, Worker: p.workers.current()})
}

// isDead reports whether the process was stopped. Unlike a receive from p.dead, it is safe to call
// from any synctest bubble. A library's global logger may still refer to a process of an earlier
// run, whose bubble has ended.
func (p *process) isDead() bool { return p.stopped.Load() }

// post queues a request or call that waits for the engine's answer.
func (p *process) post(a protocol.Arrival, x *exchange) error {
	a.Process, a.Worker = p.name, p.workers.current()
	if p.run.options.Callers {
		a.Callers = tracing.Callers()
	}
	if p.isDead() || !p.run.inbox.add(inboxEntry{a, x}) {
		return errKilled
	}
	return nil
}

// notify queues a message that needs no answer, such as a log line. It drops the messages of a
// stopped process, but still counts its log lines and queue operations toward maxPendingNotes, so
// that a loop in it cannot run forever.
func (p *process) notify(a protocol.Arrival) {
	a.Process = p.name
	if p.run.options.Callers && a.Kind == protocol.Note {
		a.Callers = tracing.Callers()
	}
	switch {
	case a.Kind == protocol.Note:
		p.run.inbox.note(inboxEntry{Arrival: a}, !p.isDead())
	case !p.isDead():
		p.run.inbox.add(inboxEntry{Arrival: a})
	}
}
