package realtime

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An exchange is a request that awaits the engine's answer, and then the body of a watch.
type exchange struct {
	// claimed is set by whichever comes first: the engine takes the request, or the request bypasses the engine.
	claimed atomic.Bool
	id      uint64
	answer  chan protocol.Action

	mu     sync.Mutex
	more   *sync.Cond
	unread bytes.Buffer
	end    error
	cancel context.CancelFunc
}

// bypassAfter is how long a request waits for an engine that may be waiting for a webhook.
const bypassAfter = 200 * time.Millisecond

// RoundTrip implements http.RoundTripper: it passes a request to the engine and waits for the answer.
func (p *process) RoundTrip(req *http.Request) (*http.Response, error) {
	p.markUp()
	a, err := p.arrivalOf(req)
	if err != nil {
		return nil, err
	}
	r, x := p.run, &exchange{answer: make(chan protocol.Action, 1)}
	x.more = sync.NewCond(&x.mu)
	ctx, cancel := context.WithCancel(req.Context())
	x.cancel = cancel
	stop := context.AfterFunc(p.ctx, cancel)
	r.Post(func() {
		if ctx.Err() == nil && p.ctx.Err() == nil && x.claimed.CompareAndSwap(false, true) {
			r.requests++
			x.id, a.ID, r.exchanges[r.requests] = r.requests, r.requests, x
			r.arrivals = append(r.arrivals, a)
		}
	})
	context.AfterFunc(ctx, func() {
		stop()
		x.write(nil, ctx.Err())
		r.Post(func() {
			if r.exchanges[x.id] == x {
				delete(r.exchanges, x.id)
				r.arrivals = append(r.arrivals, protocol.Arrival{Kind: protocol.Cancel, Process: p.name, ID: x.id})
			}
		})
	})
	for {
		select {
		case answer := <-x.answer:
			return x.respond(req, answer)
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(bypassAfter):
			// The engine waits for a write, the server for a webhook, and the webhook perhaps for this request.
			if since := r.busySince.Load(); since != 0 && r.cluster.tunnel.lastCall.Load() >= since && x.claimed.CompareAndSwap(false, true) {
				return r.plane.Do(ctx, a.Method, a.Path, a.Header, a.Body)
			}
		}
	}
}

func (p *process) arrivalOf(req *http.Request) (a protocol.Arrival, err error) {
	a = protocol.Arrival{Kind: protocol.Request, Process: p.name, Method: req.Method, Path: req.URL.RequestURI(), Header: impersonationFields(req.Header)}
	for _, name := range []string{"Accept", "Content-Type", "User-Agent"} { // the user agent names the field manager
		a.Header[name] = req.Header.Get(name)
	}
	if token := req.Header.Get("Authorization"); token != "" && token != "Bearer "+protocol.Token {
		a.Header["Authorization"] = token
	} else if a.Header[impersonateUser] == "" {
		a.Header[impersonateUser] = p.user()
	}
	if req.Body != nil {
		defer req.Body.Close()
		a.Body, err = io.ReadAll(req.Body)
	}
	return a, err
}

// user returns the user whose permissions the process has, or "" for the administrator.
func (p *process) user() string {
	rbac, program := p.run.cluster.Scenario.Given.RBAC, p.run.cluster.Programs[p.name]
	switch {
	case program == nil || !rbac.Enforced() || slices.Contains(rbac.Exempt, p.name):
		return ""
	case rbac.Users[p.name] != "":
		return rbac.Users[p.name]
	}
	return "system:serviceaccount:" + orDefault(program.Pod.Namespace) + ":" + orDefault(program.Pod.ServiceAccount)
}

// answer carries out an action of the engine on a request or a watch.
func (r *realRun) answer(a protocol.Action) {
	x := r.exchanges[a.ID]
	if x == nil {
		return
	}
	switch a.Kind {
	case protocol.Send:
		x.write(a.Body, nil)
	case protocol.End:
		x.write(nil, io.EOF)
	default:
		x.answer <- a
	}
	if a.Kind != protocol.Send && a.Kind != protocol.Open {
		delete(r.exchanges, a.ID)
	}
}

func (x *exchange) respond(req *http.Request, a protocol.Action) (*http.Response, error) {
	if a.Kind == protocol.Fail {
		x.cancel()
		return nil, errors.New(a.Error)
	}
	resp := &http.Response{StatusCode: a.Status, Header: http.Header{}, Request: req, ContentLength: -1, Body: x}
	for name, value := range a.Header {
		resp.Header.Set(name, value)
	}
	if a.Kind != protocol.Open {
		x.write(a.Body, io.EOF)
	}
	return resp, nil
}

// write appends to the body, and ends it if end is set. It never blocks, so that a slow client cannot stop the engine.
func (x *exchange) write(data []byte, end error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.unread.Write(data)
	if x.end == nil {
		x.end = end
	}
	x.more.Broadcast()
}

// Read implements io.Reader.
func (x *exchange) Read(into []byte) (int, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for x.unread.Len() == 0 && x.end == nil {
		x.more.Wait()
	}
	if x.unread.Len() == 0 {
		return 0, x.end
	}
	return x.unread.Read(into)
}

// Close implements io.Closer.
func (x *exchange) Close() error {
	x.cancel()
	return nil
}
