package stalls

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A listener takes a lock before it does anything else, so holding it there needs no patch of its library.
const (
	inManager    = "sigs.k8s.io/controller-runtime/"
	ofController = inManager + "pkg/internal/controller.(*Controller"
	inInformers  = "k8s.io/client-go/tools/cache."
)

// listenerStartedBy returns the listener that starts with a lock at the site of a stack, or "".
func listenerStartedBy(stack []runtime.Frame) wire.Listener {
	switch site := stack[0].Function; {
	case slices.ContainsFunc(stack, stacks.RunsTest), calls(stack, "main.main"): // the test would only wait
		return ""
	case isMethodOfController(stack[0], "Start"):
		return wire.OneController
	case strings.HasPrefix(site, inInformers+"(*sharedIndexInformer).AddEventHandler") && !calls(stack, inManager+"pkg/internal/source.", inManager+"pkg/source."):
		return wire.OneHandler
	case strings.HasPrefix(site, inInformers+"(*controller).Run") && !calls(stack, inManager+"pkg/cache/"):
		return wire.AllInformers
	}
	return ""
}

// listenerServedBy returns the listener whose collected events a stack is about to process, or "".
func listenerServedBy(stack []runtime.Frame) wire.Listener {
	switch {
	case slices.ContainsFunc(stack, func(f runtime.Frame) bool { return isMethodOfController(f, "processNextWorkItem") }):
		return wire.OneController
	case calls(stack, inInformers+"(*processorListener).run"):
		return wire.OneHandler
	case calls(stack, inInformers+"(*controller).processLoop") && !calls(stack, inManager+"pkg/cache/"):
		return wire.AllInformers
	}
	return ""
}

func isMethodOfController(f runtime.Frame, method string) bool {
	return strings.HasPrefix(f.Function, ofController) && strings.HasSuffix(f.Function, ")."+method)
}

func calls(stack []runtime.Frame, prefixes ...string) bool {
	return slices.ContainsFunc(stack, func(f runtime.Frame) bool { return stacks.HasAnyPrefix(f.Function, prefixes...) })
}

// maxSetUpWait is how long a listener waits for its test to begin. A set-up that takes longer is probably waiting for the
// listener, which then starts.
const maxSetUpWait = 30 * time.Second

// lateStarts surveys the starts of listeners, and carries out wire.SearchSettings.LateStart.
type lateStarts struct {
	scopes  *testscope.TestScopes
	journal *journal.JournalFile
	seen    []seenStart
	// planned is nil if no listener is to be held any longer.
	planned *wire.PlannedStart
	// test is nil until the planned test begins. The two channels are closed when it begins and ends.
	test         *testscope.StartedTest
	began, ended chan struct{}
	// sparesSetUp reports that a listener has already waited for that test, even if the test has not begun.
	sparesSetUp bool
	// applied is nil until a listener is held within that test.
	applied *wire.AppliedStart
}

type seenStart struct {
	wire.ListenerStart
	goroutine uint64
	// owner is the test that has started the goroutine, or nil.
	owner *testscope.StartedTest
	// startsInformers reports that the goroutine of a handler has gone on to start informers, which are late whenever it is.
	startsInformers bool
}

func (s seenStart) isLeftover() bool {
	return s.owner != nil && s.owner.HasEnded && s.owner.Kind != wire.SuiteNode
}

func newLateStarts(tests *testscope.TestScopes, entries *journal.JournalFile, planned *wire.PlannedStart) *lateStarts {
	return &lateStarts{scopes: tests, journal: entries, planned: planned, began: make(chan struct{}), ended: make(chan struct{})}
}

func (l *lateStarts) begin(test *testscope.StartedTest) {
	if l.planned != nil && l.test == nil && test.Name == l.planned.Test {
		l.test = test
		close(l.began)
	}
}

// end lets the listener start, because the suite's clean-up may wait for it.
func (l *lateStarts) end(test *testscope.StartedTest) {
	if l.planned != nil && test != nil && test == l.test {
		l.planned = nil
		close(l.ended)
	}
}

// mayHold reports whether the planned listener is still to start.
func (l *lateStarts) mayHold() bool {
	isOver := l.applied != nil && l.journal.Elapsed() >= l.applied.At
	return l.planned != nil && !isOver
}

// observe takes an operation of the calling goroutine, and blocks while that goroutine is held.
func (l *lateStarts) observe(p *place) {
	if p.starts != "" {
		l.noteStart(p)
	}
	if l.planned == nil {
		return
	}
	held := p.starts
	goroutine := patched.Goroutine()
	if l.planned.KeepsEvents {
		held = p.serves
		if held != wire.AllInformers { // an informer processes its events itself, and the others start goroutines for that
			goroutine, _ = patched.Creator()
		}
	}
	if start := l.startOf(goroutine, held); start != nil && start.StartPoint == l.planned.StartPoint {
		l.hold(start.ListenerStart)
	}
}

func (l *lateStarts) startOf(goroutine uint64, listener wire.Listener) *seenStart {
	if listener == "" {
		return nil
	}
	for i, start := range slices.Backward(l.seen) {
		if start.goroutine == goroutine && start.Listener == listener {
			return &l.seen[i]
		}
	}
	return nil
}

func (l *lateStarts) noteStart(p *place) {
	if l.startOf(patched.Goroutine(), p.starts) != nil {
		return
	}
	start := seenStart{goroutine: patched.Goroutine(), owner: l.scopes.All[*testscope.TestOfGoroutine()]}
	start.StartPoint = wire.StartPoint{Listener: p.starts, N: 1}
	for _, earlier := range l.seen {
		if earlier.Listener == p.starts && p.starts != wire.AllInformers && !earlier.isLeftover() {
			start.N++
		}
	}
	if p.starts == wire.OneHandler && len(p.Stack) > 0 {
		start.Name = naming.DeclaredFunction(p.Stack[0])
	}
	creator, _ := patched.Creator()
	if handler := l.startOf(creator, wire.OneHandler); handler != nil && p.starts == wire.AllInformers {
		handler.startsInformers = true
	}
	l.seen = append(l.seen, start)
}

func (l *lateStarts) hold(start wire.ListenerStart) {
	if l.test == nil && !l.sparesSetUp {
		await(l.began, maxSetUpWait)
		l.sparesSetUp = true
	}
	if l.test == nil || l.planned == nil {
		return
	}
	if l.applied == nil {
		l.applied = &wire.AppliedStart{ListenerStart: start, Delay: l.planned.Delay, At: l.journal.Elapsed() + l.planned.Delay}
		l.journal.Write(wire.JournalEntry{Test: l.test.Test, LateStart: l.applied})
	}
	await(l.ended, l.applied.At-l.journal.Elapsed())
}

func await(event <-chan struct{}, limit time.Duration) {
	if limit <= 0 {
		return
	}
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-event:
	case <-timer.C:
	}
}

// nameController takes the name of a queue that the calling goroutine creates. A controller creates its queue when it starts.
func (l *lateStarts) nameController(queue string) {
	start := l.startOf(patched.Goroutine(), wire.OneController)
	if start == nil || start.Name != "" {
		return
	}
	start.Name = queue
	if l.planned != nil && l.applied != nil && l.applied.StartPoint == start.StartPoint {
		l.applied.Name = queue
		l.journal.Write(wire.JournalEntry{Test: l.test.Test, LateStart: l.applied})
	}
}

// latest returns wire.SyncSummary.Starts. It leaves out a handler whose late start would repeat that of the informers.
func (l *lateStarts) latest() (starts []wire.ListenerStart) {
	for _, start := range l.seen {
		if start.startsInformers {
			continue
		}
		starts = slices.DeleteFunc(starts, func(earlier wire.ListenerStart) bool {
			return earlier.Listener == start.Listener && earlier.Name == start.Name
		})
		starts = append(starts, start.ListenerStart)
	}
	return starts
}
