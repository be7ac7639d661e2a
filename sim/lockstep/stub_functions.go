package lockstep

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
)

// The methods of a request that stands for the call of a function which a fake replaces. The request's host is
// the name of the function. A function without an error result cannot fail.
const (
	MethodFunc        = "func"
	MethodFuncNoError = "func-no-error"
)

// Header fields of such a request.
const (
	// callHeader identifies the pending call in its process.
	callHeader = "X-Call"
	// podsHeader is a digest of the pods that the process has. It is absent if no fake uses the pods.
	podsHeader = "X-Pods"
)

// maxFakeDepth bounds the nested calls of replaced functions. A fake that calls the function which it replaces
// would otherwise overflow the stack.
const maxFakeDepth = 100

// A FakeState holds the variables of a run's fakes on the engine's side, where they outlive the processes.
type FakeState struct{ variables map[string]string }

// Call runs the fake of a request with the method MethodFunc or MethodFuncNoError, in the process that sent the
// request. header is that of the request, and pods returns a JSON list. The status of the result is 500 if the
// fake has returned an error. An error of Call means that the fake is broken.
func (s *FakeState) Call(post Post, header map[string]string, pods func() []byte) (*Letter, error) {
	call := Letter{Method: MethodFunc, URL: header[callHeader], Header: s.variables}
	if known, wanted := header[podsHeader]; wanted {
		if current := pods(); digestOf(current) != known {
			call.Body = current
		}
	}
	answer, err := post(call)
	if err != nil {
		return nil, err
	}
	s.variables = answer.Header
	return &Letter{Status: answer.Status, Body: answer.Body}, nil
}

func digestOf(content []byte) string { return fmt.Sprintf("%.8x", sha256.Sum256(content)) }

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

// callFake is the body of a replaced function. It sends a request, and waits. The engine runs the fake when it
// grants that request, so a fault can lose the reply, or crash the process, after the fake has had its effect.
func callFake(name, at string, args, results []any, fake func()) {
	found, inRun := bubbles.Load(currentBubble())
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
	request := Arrival{Kind: Request, System: name, Method: MethodFunc, Path: subjectOf(args), Body: describeAll(args)}
	if failure := call.errorResult(); failure != nil {
		if err := r.fakes.send(contextIn(args), r.caller(), request, call); err != nil {
			call.clearResults()
			*failure = err
		}
		return
	}
	request.Method = MethodFuncNoError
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
	if i := slices.IndexFunc(r.started, func(p *process) bool { return p.labels == goroutineLabels() || p.workers.includesCaller() }); i >= 0 {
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
func (f *fakeCalls) send(ctx context.Context, p *process, request Arrival, call *fakeCall) error {
	f.mu.Lock()
	f.count++
	id := p.name + " " + strconv.Itoa(f.count)
	if f.pending == nil {
		f.pending = map[string]*fakeCall{}
	}
	f.pending[id] = call
	request.Header = map[string]string{callHeader: id}
	if len(podVariables) > 0 {
		request.Header[podsHeader] = f.podsDigest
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
	case answer.Kind == Fail:
		return errors.New(answer.Error)
	case !call.done.Load(): // a fault has answered in place of the fake
		return errors.New(http.StatusText(answer.Status))
	}
	return nil
}

// post runs the fake of a pending call while virtual time stands still. The run loop's goroutine calls it.
func (f *fakeCalls) post(request *Letter) (*Letter, error) {
	f.mu.Lock()
	call := f.pending[request.URL]
	f.mu.Unlock()
	if call == nil {
		return nil, ErrNobody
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
	answer := &Letter{Status: http.StatusOK, Header: variables, Body: describeResults(call.results)}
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
				panicked <- fmt.Errorf("%s: the fake panicked at %s: %.200s", call.at, panicSite(), fmt.Sprint(v))
			}
		}()
		call.run()
		call.done.Store(true)
	}()
	waitQuiescent()
	switch {
	case len(panicked) > 0:
		return <-panicked
	case !call.done.Load():
		return fmt.Errorf("%s: expected the fake to return, found it blocked: it must not sleep, or wait for the cluster or the network", call.at)
	}
	return nil
}
