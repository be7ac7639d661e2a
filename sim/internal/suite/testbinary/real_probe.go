package testbinary

import (
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// panicHandlers are the functions that HandleCrash and controller-runtime call with a recovered value. Their parameters
// depend on the version of apimachinery. A function without parameters suits all versions.
//
//go:linkname panicHandlers k8s.io/apimachinery/pkg/util/runtime.PanicHandlers
var panicHandlers []func()

// A realProbe connects the hooks of a probe to the Injector of a realRun, and implements inject.Queues.
type realProbe struct {
	run *realRun
	// keys maps each queue and key to a function that enqueues that key.
	keys sync.Map

	mu          sync.Mutex
	requeuesEnd time.Time
}

// installRealProbe must be called before the packages of the suite are initialized, and observePanics after that.
func installRealProbe(r *realRun) *realProbe {
	p := &realProbe{run: r}
	onWorkQueueKey = func(queue, key any, enqueue func()) { p.keys.Store([2]any{queue, key}, enqueue) }
	onPriorityQueueKey = onWorkQueueKey
	onSpecBodyEnd = func() { p.stop(wire.ProbeStop{AtEnd: true}) }
	onTestReturn = onSpecBodyEnd
	return p
}

// observePanics reports the panics that libraries recover outside the goroutines of tests. p may be nil.
func (p *realProbe) observePanics() {
	if p == nil {
		return
	}
	panicHandlers = append(panicHandlers, func() {
		stack := stacks.Callers()
		if !slices.ContainsFunc(stack, stacks.RunsTest) {
			p.run.injector.Recovered(failureAt(stacks.PlaceOfStack(belowFirstPanic(stack)), ""))
		}
	})
}

// beforeRequest stops where probeStops does. stack is that of the sender. p may be nil.
func (p *realProbe) beforeRequest(r *http.Request, actor string, stack []runtime.Frame) {
	isWriteOfTest := actor == wire.ActorTest && r.Method != http.MethodGet
	if p != nil && isWriteOfTest && slices.ContainsFunc(stack, stacks.RunsTest) {
		p.stop(wire.ProbeStop{})
	}
}

// beforeFailure stops at a failed assertion on a test's own goroutine. p may be nil.
func (p *realProbe) beforeFailure() {
	if p != nil && slices.ContainsFunc(stacks.Callers(), stacks.RunsTest) {
		p.stop(wire.ProbeStop{AtEnd: true, Fails: true})
	}
}

func (p *realProbe) stop(stop wire.ProbeStop) {
	stop.Test = p.run.tests.current()
	p.run.injector.Stop(stop, p)
}

func (p *realProbe) EnqueueAll() {
	for _, enqueue := range p.keys.Range {
		go enqueue.(func())() // the queue of a stopped controller may block
	}
}

func (p *realProbe) IsReconciling() bool {
	for range p.run.workers.Range {
		return true
	}
	return false
}

// noteRequeue takes a delayed add of any key. p may be nil.
func (p *realProbe) noteRequeue(delay time.Duration) {
	if p == nil || delay > wire.ShortRequeue {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if due := time.Now().Add(delay); due.After(p.requeuesEnd) {
		p.requeuesEnd = due
	}
}

func (p *realProbe) RequeuesEnd() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requeuesEnd
}
