package network

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

var errReplyTooLarge = fmt.Errorf("expected a reply of at most %d MiB, found a larger one", protocol.MaxReply>>20)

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

// Handlers holds the state of a run's Go handlers in one process.
type Handlers struct {
	next        int
	mu          sync.Mutex     // guards the rest: a handler that blocks may resume during a later call
	instances   map[string]any // by application and instance
	connections map[string]*handlerConn
	failures    map[string]string // by application
}

// Post executes the call that a Letter carries, if it is the next one. The run loop's goroutine calls it.
func (h *Handlers) Post(request *protocol.Letter) (*protocol.Letter, error) {
	if _, ok := constructors.Load(request.URL); !ok {
		return nil, protocol.ErrNobody
	}
	var call protocol.HandlerCall
	if err := json.Unmarshal(request.Body, &call); err != nil {
		return nil, err
	}
	if h.instances == nil {
		h.instances, h.connections, h.failures = map[string]any{}, map[string]*handlerConn{}, map[string]string{}
	}
	var reply protocol.HandlerReply
	if call.Sequence == h.next {
		reply = h.run(&call)
		h.next++
	}
	reply.Next = h.next
	body, err := json.Marshal(reply)
	return &protocol.Letter{Status: http.StatusOK, Body: body}, err
}

// run executes a call while virtual time stands still.
func (h *Handlers) run(call *protocol.HandlerCall) protocol.HandlerReply {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan protocol.HandlerReply, 1)
	h.spawn(call.Application, func() { done <- h.execute(ctx, call) })
	filewatch.WaitQuiescent()
	reply := protocol.HandlerReply{Failure: "the handler did not return: it must answer without waiting for time to pass or for the cluster"}
	select {
	case reply = <-done:
	default:
	}
	cancel()
	filewatch.WaitQuiescent()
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
func (h *Handlers) spawn(application string, code func()) {
	go func() {
		defer func() {
			if v := recover(); v != nil {
				h.mu.Lock()
				defer h.mu.Unlock()
				h.failures[application] = fmt.Sprintf("the handler panicked at %s: %.200s", goroutine.PanicSite(), fmt.Sprint(v))
			}
		}()
		code()
	}()
}

func (h *Handlers) execute(ctx context.Context, call *protocol.HandlerCall) protocol.HandlerReply {
	handler, err := h.instance(call)
	if err != nil {
		return protocol.HandlerReply{Failure: err.Error()}
	}
	isCommand := protocol.IsText(call.Method) || call.Method == protocol.MethodExec
	switch handler := handler.(type) {
	case func(net.Conn):
		switch {
		case call.Method == protocol.ToConnect || call.Method == protocol.MethodTCP:
			return h.exchange(handler, call)
		case !isCommand:
			return serveHTTP(ctx, forwardingHandler{connTransport(func(c net.Conn) { h.spawn(call.Application, func() { handler(c) }) })}, call)
		}
	case func(string, []string) (any, error):
		if isCommand {
			return serveCommand(handler, call)
		}
	case http.Handler:
		if !isCommand && call.Method != protocol.ToConnect {
			return serveHTTP(ctx, handler, call)
		}
	default:
		return protocol.HandlerReply{Failure: fmt.Sprintf("expected New to return an http.Handler, a func(string, []string) (any, error), a func(net.Conn) or a func(net.Listener), found %T", handler)}
	}
	return protocol.HandlerReply{}
}

// instance returns the handler for a call, and starts it if necessary.
func (h *Handlers) instance(call *protocol.HandlerCall) (any, error) {
	key := call.Application + " " + call.Instance
	h.mu.Lock()
	handler, started := h.instances[key]
	h.mu.Unlock()
	if started {
		return handler, nil
	}
	start, ok := constructors.Load(call.Application)
	if !ok {
		return nil, protocol.ErrNobody
	}
	handler, err := start.(func([]byte) (any, error))(call.Pod)
	if err != nil {
		return nil, err
	}
	switch serve := handler.(type) {
	case func(http.ResponseWriter, *http.Request):
		handler = http.HandlerFunc(serve)
	case func(net.Listener):
		l := &Listener{network: &Network{}, address: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, conns: make(chan net.Conn), closed: make(chan struct{})}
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

func serveCommand(handler func(string, []string) (any, error), call *protocol.HandlerCall) protocol.HandlerReply {
	answer, err := handler(strings.ToLower(call.Method), call.Args)
	if err != nil {
		return protocol.HandlerReply{Status: http.StatusInternalServerError, Body: fmt.Appendf(nil, "%.1000s", err)}
	}
	if text, ok := answer.(string); ok && len(text) > protocol.MaxReply {
		return protocol.HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	if answer == nil && call.Method == protocol.MethodRedis {
		return protocol.HandlerReply{Status: http.StatusNotFound}
	} else if answer == nil {
		return protocol.HandlerReply{Status: http.StatusOK}
	}
	body, err := json.Marshal(answer)
	switch {
	case err != nil:
		return protocol.HandlerReply{Failure: "expected a reply that can be encoded as JSON: " + err.Error()}
	case len(body) > protocol.MaxReply:
		return protocol.HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	return protocol.HandlerReply{Status: http.StatusOK, Body: body}
}

func serveHTTP(ctx context.Context, handler http.Handler, call *protocol.HandlerCall) protocol.HandlerReply {
	request, err := http.NewRequestWithContext(ctx, call.Method, call.URL, bytes.NewReader(call.Body))
	if err != nil {
		return protocol.HandlerReply{Status: http.StatusBadRequest, Body: []byte(err.Error())}
	}
	for name, value := range call.Header {
		request.Header.Set(name, value)
	}
	w := &replyWriter{header: http.Header{}}
	handler.ServeHTTP(w, request)
	if w.overflowed {
		return protocol.HandlerReply{Failure: errReplyTooLarge.Error()}
	}
	w.WriteHeader(http.StatusOK)
	reply := protocol.HandlerReply{Status: w.status, Header: map[string]string{}, Body: w.body}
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
	if w.overflowed = w.overflowed || len(w.body)+len(b) > protocol.MaxReply; w.overflowed {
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
	body, err := io.ReadAll(io.LimitReader(answer.Body, protocol.MaxReply+1))
	answer.Body = io.NopCloser(bytes.NewReader(body))
	return answer, err
}
