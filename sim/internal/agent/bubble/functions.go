package bubble

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// maxFakeDepth bounds the nested calls of replaced functions. A fake that calls the function which it replaces
// would otherwise overflow the stack.
const maxFakeDepth = 100

// A fakeCall is one call of a replaced function.
type fakeCall struct {
	// at is the file and line of the fake.
	at string
	// run calls the fake, and assigns to the variables that results point to.
	run     func()
	results []any
	done    atomic.Bool
}

// fakeCalls holds the calls of replaced functions that wait for the engine, in one run.
type fakeCalls struct {
	// depth is the number of fakes on the stack of the goroutine that runs one.
	depth atomic.Int32

	mu      sync.Mutex
	count   int
	pending map[string]*fakeCall
	// pods holds the decoded value of each of podVariables, and podsDigest identifies their JSON.
	pods       []reflect.Value
	podsDigest string
}

// CallFake is the body of a replaced function. It sends a request, and waits. The engine runs the fake when it
// grants that request, so a fault can lose the reply, or crash the process, after the fake has had its effect.
func CallFake(name, at string, args, results []any, fake func()) {
	found, inRun := bubbles.Load(goroutine.CurrentBubble())
	if !inRun { // as during the initialization of a package
		fake()
		return
	}
	r := found.(*run)
	if r.fakes.depth.Load() > 0 {
		defer r.fakes.depth.Add(-1)
		if r.fakes.depth.Add(1) > maxFakeDepth {
			panic("expected the fake to return, found it calling " + name + " again and again: a fake cannot call the function that it replaces")
		}
		fake()
		return
	}
	call := &fakeCall{at: at, run: fake, results: results}
	request := protocol.Arrival{Kind: protocol.Request, System: name, Method: protocol.MethodFunc, Path: subjectOf(args), Body: describeAll(args)}
	if failure := call.errorResult(); failure != nil {
		if err := r.fakes.send(contextIn(args), r.caller(), request, call); err != nil {
			call.clearResults()
			*failure = err
		}
		return
	}
	request.Method = protocol.MethodFuncNoError
	for p := r.caller(); !call.done.Load(); { // the function cannot report a broken connection, so it tries again
		if err := r.fakes.send(context.Background(), p, request, call); errors.Is(err, errKilled) {
			call.finishAlone()
		}
	}
}

// caller returns the process of the calling goroutine. If the program has changed the goroutine's labels, it
// returns the process that started last.
func (r *run) caller() *process {
	r.procs.Lock()
	defer r.procs.Unlock()
	if i := slices.IndexFunc(r.started, func(p *process) bool { return p.labels == goroutine.Labels() || p.workers.includesCaller() }); i >= 0 {
		return r.started[i]
	}
	return r.started[len(r.started)-1]
}

func contextIn(args []any) context.Context {
	for _, arg := range args {
		if ctx, is := arg.(context.Context); is && isStandardContext(arg) {
			return ctx
		}
	}
	return context.Background()
}

// isStandardContext excludes the types that only embed a context, which may be nil.
func isStandardContext(ctx any) bool {
	t := reflect.TypeOf(ctx)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath() == "context"
}

// errorResult returns the variable of the function's last result if that is an error, or else nil.
func (c *fakeCall) errorResult() *error {
	if len(c.results) == 0 {
		return nil
	}
	last, _ := c.results[len(c.results)-1].(*error)
	return last
}

func (c *fakeCall) clearResults() {
	for _, result := range c.results {
		reflect.ValueOf(result).Elem().SetZero()
	}
}

// finishAlone runs the fake for a goroutine of a stopped process, which could panic on zero results. What the fake
// changes is discarded.
func (c *fakeCall) finishAlone() {
	defer func() { _ = recover() }() // a run in which the fake panics reports that itself
	c.done.Store(true)
	c.run()
}

// send passes a call to the engine, and returns the error of a fault or of the context.
func (f *fakeCalls) send(ctx context.Context, p *process, request protocol.Arrival, call *fakeCall) error {
	f.mu.Lock()
	f.count++
	id := p.name + " " + strconv.Itoa(f.count)
	if f.pending == nil {
		f.pending = map[string]*fakeCall{}
	}
	f.pending[id] = call
	request.Header = map[string]string{protocol.CallHeader: id}
	if len(podVariables) > 0 {
		request.Header[protocol.PodsHeader] = f.podsDigest
	}
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.pending, id)
	}()
	x := newExchange(p)
	if err := p.post(request, x); err != nil {
		return err
	}
	answer, err := x.wait(ctx)
	switch {
	case err != nil:
		return err
	case answer.Kind == protocol.Fail:
		return errors.New(answer.Error)
	case !call.done.Load(): // a fault has answered in place of the fake
		return errors.New(http.StatusText(answer.Status))
	}
	return nil
}

// post runs the fake of a pending call while virtual time stands still. The run loop's goroutine calls it.
func (f *fakeCalls) post(request *protocol.Letter) (*protocol.Letter, error) {
	f.mu.Lock()
	call := f.pending[request.URL]
	f.mu.Unlock()
	if call == nil {
		return nil, protocol.ErrNobody
	}
	if err := errors.Join(loadVariables(request.Header), f.loadPods(request.Body)); err != nil {
		return nil, err
	}
	if err := f.execute(call); err != nil {
		return nil, err
	}
	variables, err := saveVariables(request.Header)
	if err != nil {
		return nil, err
	}
	answer := &protocol.Letter{Status: http.StatusOK, Header: variables, Body: describeResults(call.results)}
	if failure := call.errorResult(); failure != nil && *failure != nil {
		answer.Status = http.StatusInternalServerError
	}
	return answer, nil
}

// execute runs a fake in a goroutine without labels, so the operator's code that the fake calls does not count
// as covered.
func (f *fakeCalls) execute(call *fakeCall) error {
	panicked := make(chan error, 1)
	f.depth.Store(1)
	defer f.depth.Store(0)
	go func() {
		defer func() {
			if v := recover(); v != nil {
				panicked <- fmt.Errorf("%s: the fake panicked at %s: %.200s", call.at, goroutine.PanicSite(), fmt.Sprint(v))
			}
		}()
		call.run()
		call.done.Store(true)
	}()
	filewatch.WaitQuiescent()
	switch {
	case len(panicked) > 0:
		return <-panicked
	case !call.done.Load():
		return fmt.Errorf("%s: expected the fake to return, found it blocked: it must not sleep, or wait for the cluster or the network", call.at)
	}
	return nil
}
