package lockstep

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
)

// MaxReply is the size limit, in bytes, of one reply of a faked application.
const MaxReply = 8 << 20

var errReplyTooLarge = fmt.Errorf("expected a reply of at most %d MiB, found a larger one", MaxReply>>20)

// constructors maps the name of an application to a func(pod []byte) (handler any, err error).
var constructors sync.Map

// Handle registers the Go handler of an application under given.applications. vmreplay generates the
// call for the function New of a handler's file.
//
// start is called at the first request to each pod, and again after the pod has restarted. P is any type
// into which the pod's JSON can be decoded. start returns one of:
//
//   - an http.Handler, for HTTP, and for gRPC with JSON messages
//   - a func(protocol string, args []string) (any, error), for the protocols "redis", "sql" and "exec"
//   - a func(net.Conn) or a func(net.Listener), for any protocol over TCP
func Handle[P, H any](application string, start func(pod P) H) {
	constructors.Store(application, func(content []byte) (any, error) {
		var pod P
		if len(content) == 0 { // the application has no pods
			content = []byte("{}")
		}
		if err := json.Unmarshal(content, &pod); err != nil {
			return nil, fmt.Errorf("expected a parameter of New that a pod can be decoded into: %w", err)
		}
		return start(pod), nil
	})
}

// MethodExec is the HandlerCall.Method of a command that is executed in a pod.
const MethodExec = "EXEC"

// A HandlerCall is a request that the engine passes to a Go handler.
type HandlerCall struct {
	Application string
	Instance    string          // identifies one start of one pod
	Pod         json.RawMessage `json:",omitempty"` // needed only in the first call to an instance
	Method, URL string
	Header      map[string]string
	Body        []byte
	Args        []string // the command, or the SQL statement and its arguments
	Connection  string   // identifies the connection of ToConnect and MethodTCP
	Close       bool     // the client has closed the connection
	Sequence    int      // the number of earlier calls to any handler in the run
}

// A HandlerReply is the result of a HandlerCall.
type HandlerReply struct {
	Status  int // 0 if the handler does not serve the protocol
	Header  map[string]string
	Body    []byte
	Stream  bool   // the handler serves connections, and Body holds what it wrote to this one
	Closed  bool   // the handler has closed the connection
	Failure string // the mistake of a handler that panicked, blocked or wrote too much
	Next    int    // the Sequence that the process expects next
}

// A HandlerJournal holds the calls of a run. Handlers live in a controller's process but must survive its
// crashes, so the journal repeats the calls that the process has not seen.
type HandlerJournal struct{ calls [][]byte }

// methodHandler is the method of a Letter that carries a HandlerCall.
const methodHandler = "HANDLER"

// Send passes a call to its handler. It returns ErrNobody if no program of the run has that handler.
func (j *HandlerJournal) Send(post Post, call HandlerCall) (*HandlerReply, error) {
	call.Sequence = len(j.calls)
	latest, err := json.Marshal(call)
	if err != nil {
		return nil, err
	}
	for body := latest; ; {
		answer, err := post(Letter{Method: methodHandler, URL: call.Application, Body: body})
		if err != nil {
			return nil, err
		}
		var reply HandlerReply
		switch err := json.Unmarshal(answer.Body, &reply); {
		case err != nil:
			return nil, err
		case reply.Next > len(j.calls):
			j.calls = append(j.calls, latest)
			return &reply, nil
		case reply.Next == len(j.calls):
			body = latest
		default:
			body = j.calls[reply.Next]
		}
	}
}

// handlers holds the state of a run's Go handlers in one process.
type handlers struct {
	next        int
	mu          sync.Mutex     // guards the rest: a handler that blocks may resume during a later call
	instances   map[string]any // by application and instance
	connections map[string]*handlerConn
	failures    map[string]string // by application
}

// post executes the call that a Letter carries, if it is the next one. The run loop's goroutine calls it.
func (h *handlers) post(request *Letter) (*Letter, error) {
	if _, ok := constructors.Load(request.URL); !ok {
		return nil, ErrNobody
	}
	var call HandlerCall
	if err := json.Unmarshal(request.Body, &call); err != nil {
		return nil, err
	}
	if h.instances == nil {
		h.instances, h.connections, h.failures = map[string]any{}, map[string]*handlerConn{}, map[string]string{}
	}
	var reply HandlerReply
	if call.Sequence == h.next {
		reply = h.run(&call)
		h.next++
	}
	reply.Next = h.next
	body, err := json.Marshal(reply)
	return &Letter{Status: http.StatusOK, Body: body}, err
}

// run executes a call while virtual time stands still.
func (h *handlers) run(call *HandlerCall) HandlerReply {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan HandlerReply, 1)
	h.spawn(call.Application, func() { done <- h.execute(ctx, call) })
	waitQuiescent()
	reply := HandlerReply{Failure: "the handler did not return: it must answer without waiting for time to pass or for the cluster"}
	select {
	case reply = <-done:
	default:
	}
	cancel()
	waitQuiescent()
	h.mu.Lock()
	defer h.mu.Unlock()
	if c := h.connections[call.Connection]; c != nil && reply.Stream {
		c.collect(&reply)
	}
	if failure := h.failures[call.Application]; failure != "" {
		reply.Failure = failure
	}
	return reply
}

// spawn runs code of a handler in a new goroutine, and records its panic.
func (h *handlers) spawn(application string, code func()) {
	go func() {
		defer func() {
			if v := recover(); v != nil {
				h.mu.Lock()
				defer h.mu.Unlock()
				h.failures[application] = fmt.Sprintf("the handler panicked at %s: %.200s", panicSite(), fmt.Sprint(v))
			}
		}()
		code()
	}()
}

// panicSite returns the file name and line at which the calling goroutine panicked.
func panicSite() string {
	var pcs [32]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])]) // skips the deferred function
	for {
		f, more := frames.Next()
		if !more || !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "internal/runtime/") {
			return fmt.Sprintf("%s:%d", f.File[strings.LastIndexByte(f.File, '/')+1:], f.Line)
		}
	}
}

func (h *handlers) execute(ctx context.Context, call *HandlerCall) HandlerReply {
	handler, err := h.instance(call)
	if err != nil {
		return HandlerReply{Failure: err.Error()}
	}
	isCommand := IsText(call.Method) || call.Method == MethodExec
	switch handler := handler.(type) {
	case func(net.Conn):
		switch {
		case call.Method == ToConnect || call.Method == MethodTCP:
			return h.exchange(handler, call)
		case !isCommand:
			return serveHTTP(ctx, forwardingHandler{connTransport(func(c net.Conn) { h.spawn(call.Application, func() { handler(c) }) })}, call)
		}
	case func(string, []string) (any, error):
		if isCommand {
			return serveCommand(handler, call)
		}
	case http.Handler:
		if !isCommand && call.Method != ToConnect {
			return serveHTTP(ctx, handler, call)
		}
	default:
		return HandlerReply{Failure: fmt.Sprintf("expected New to return an http.Handler, a func(string, []string) (any, error), a func(net.Conn) or a func(net.Listener), found %T", handler)}
	}
	return HandlerReply{}
}

// instance returns the handler for a call, and starts it if necessary.
func (h *handlers) instance(call *HandlerCall) (any, error) {
	key := call.Application + " " + call.Instance
	h.mu.Lock()
	handler, started := h.instances[key]
	h.mu.Unlock()
	if started {
		return handler, nil
	}
	start, ok := constructors.Load(call.Application)
	if !ok {
		return nil, ErrNobody
	}
	handler, err := start.(func([]byte) (any, error))(call.Pod)
	if err != nil {
		return nil, err
	}
	switch serve := handler.(type) {
	case func(http.ResponseWriter, *http.Request):
		handler = http.HandlerFunc(serve)
	case func(net.Listener):
		l := &listener{network: &network{}, address: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, conns: make(chan net.Conn), closed: make(chan struct{})}
		h.spawn(call.Application, func() { serve(l) })
		handler = func(c net.Conn) {
			select {
			case l.conns <- c:
			case <-l.closed:
				c.Close()
			}
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.instances[key] = handler
	return handler, nil
}

func serveCommand(handler func(string, []string) (any, error), call *HandlerCall) HandlerReply {
	answer, err := handler(strings.ToLower(call.Method), call.Args)
	if err != nil {
		return HandlerReply{Status: http.StatusInternalServerError, Body: fmt.Appendf(nil, "%.1000s", err)}
	}
	if text, ok := answer.(string); ok && len(text) > MaxReply {
		return HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	if answer == nil && call.Method == MethodRedis {
		return HandlerReply{Status: http.StatusNotFound}
	} else if answer == nil {
		return HandlerReply{Status: http.StatusOK}
	}
	body, err := json.Marshal(answer)
	switch {
	case err != nil:
		return HandlerReply{Failure: "expected a reply that can be encoded as JSON: " + err.Error()}
	case len(body) > MaxReply:
		return HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	return HandlerReply{Status: http.StatusOK, Body: body}
}

func serveHTTP(ctx context.Context, handler http.Handler, call *HandlerCall) HandlerReply {
	request, err := http.NewRequestWithContext(ctx, call.Method, call.URL, bytes.NewReader(call.Body))
	if err != nil {
		return HandlerReply{Status: http.StatusBadRequest, Body: []byte(err.Error())}
	}
	for name, value := range call.Header {
		request.Header.Set(name, value)
	}
	w := &replyWriter{header: http.Header{}}
	handler.ServeHTTP(w, request)
	if w.overflowed {
		return HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	w.WriteHeader(http.StatusOK)
	reply := HandlerReply{Status: w.status, Header: map[string]string{}, Body: w.body}
	for name := range w.header {
		reply.Header[name] = w.header.Get(name)
	}
	if reply.Header["Content-Type"] == "" && len(w.body) > 0 {
		reply.Header["Content-Type"] = http.DetectContentType(w.body)
	}
	return reply
}

// A replyWriter is an http.ResponseWriter that holds at most MaxReply bytes.
type replyWriter struct {
	header     http.Header
	status     int
	body       []byte
	overflowed bool
}

func (w *replyWriter) Header() http.Header { return w.header }

func (w *replyWriter) WriteHeader(status int) {
	if w.status == 0 {
		w.status = status
	}
}

func (w *replyWriter) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.overflowed = w.overflowed || len(w.body)+len(b) > MaxReply; w.overflowed {
		return 0, errReplyTooLarge
	}
	w.body = append(w.body, b...)
	return len(b), nil
}

// A connTransport sends each HTTP request over a new connection to a handler.
type connTransport func(net.Conn)

func (serve connTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	here, there := net.Pipe()
	client := newBufferedConn(here)
	defer client.Close()
	context.AfterFunc(r.Context(), func() { here.Close() })
	serve(there)
	if err := r.Write(client); err != nil {
		return nil, err
	}
	answer, err := http.ReadResponse(bufio.NewReader(client), r)
	if err != nil {
		return &http.Response{StatusCode: http.StatusBadGateway, Body: io.NopCloser(strings.NewReader(err.Error()))}, nil
	}
	body, err := io.ReadAll(io.LimitReader(answer.Body, MaxReply+1))
	answer.Body = io.NopCloser(bytes.NewReader(body))
	return answer, err
}
