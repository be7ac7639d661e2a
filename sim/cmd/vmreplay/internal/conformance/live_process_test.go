//go:build conformance

package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A liveProcess is a controller that runs as an ordinary client of a real server. It implements
// agent.Host by recording what the controller does, without delaying its requests.
type liveProcess struct {
	host   *liveHost
	name   string
	ctx    context.Context //nolint:containedctx // it lives as long as the process
	cancel context.CancelFunc
	dead   atomic.Bool
	done   chan struct{}
}

// headStart is how much earlier a replica starts than the next one. The first replica wins the
// first election of a simulated run, whereas real replicas that start together race for the Lease.
const headStart = 500 * time.Millisecond

func startLive(h *liveHost, name string, args []string) *liveProcess {
	restarted := h.processes[name] != nil
	p := &liveProcess{host: h, name: name, done: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(h.api.ctx)
	var wait time.Duration
	for _, replicas := range h.world.Scenario.Replicas() {
		if i := slices.Index(replicas, name); i > 0 && !restarted {
			wait = time.Duration(i) * headStart
		}
	}
	go func() {
		defer close(p.done)
		select {
		case <-time.After(wait):
		case <-p.ctx.Done():
			return
		}
		err := h.programs[name](p.ctx, agent.NewEnv(name, args, restarted, p))
		exit := protocol.Arrival{Kind: protocol.Exit}
		if err != nil {
			exit.Text = err.Error()
		}
		p.deliver(exit)
	}()
	return p
}

func (p *liveProcess) stop() {
	p.dead.Store(true)
	p.cancel()
}

func (p *liveProcess) deliver(a protocol.Arrival) {
	a.Process = p.name
	if !p.dead.Load() {
		p.host.deliver(a)
	}
}

// Note implements agent.Host.
func (p *liveProcess) Note(source, op, key, text string) {
	p.deliver(protocol.Arrival{Kind: protocol.Note, Source: source, Op: op, Key: key, Text: text})
}

var errDead = errors.New("the process was killed")

// Call implements agent.Host. External systems are faked in memory.
func (p *liveProcess) Call(ctx context.Context, system, op string, args []string) ([]byte, error) {
	if p.dead.Load() {
		return nil, errDead
	}
	answer := p.host.call(protocol.Arrival{Kind: protocol.Call, Process: p.name, System: system, Op: op, Args: args})
	select {
	case a := <-answer:
		if a.Error != "" {
			return nil, errors.New(a.Error)
		}
		return a.Body, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-p.ctx.Done():
		return nil, errDead
	}
}

// Transport implements agent.Host. It sends requests to the real server.
func (p *liveProcess) Transport() http.RoundTripper { return liveTransport{p} }

type liveTransport struct{ p *liveProcess }

// RoundTrip implements http.RoundTripper.
func (t liveTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if t.p.dead.Load() {
		return nil, errDead
	}
	body, err := bodyOf(req)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(req.Context())
	context.AfterFunc(t.p.ctx, cancel) // killing a process breaks its connections
	out := req.Clone(ctx)
	if out.URL, err = t.target(req.URL); err != nil {
		cancel()
		return nil, err
	}
	out.Host, out.Body = "", io.NopCloser(bytes.NewReader(body))
	resp, err := t.p.host.api.plane.transport.RoundTrip(out)
	if err != nil {
		cancel()
		return nil, err
	}
	resp.Body = &endingBody{resp.Body, cancel}
	return resp, t.record(req, body, resp)
}

func (t liveTransport) target(from *url.URL) (*url.URL, error) {
	to, err := url.Parse(t.p.host.api.Plane.URL)
	if err != nil {
		return nil, err
	}
	to.Path, to.RawPath, to.RawQuery = from.Path, from.RawPath, from.RawQuery
	return to, nil
}

func bodyOf(req *http.Request) ([]byte, error) {
	if req.Body == nil {
		return nil, nil
	}
	defer req.Body.Close()
	return io.ReadAll(req.Body)
}

type endingBody struct {
	io.ReadCloser
	cancel context.CancelFunc
}

// Close implements io.Closer.
func (b *endingBody) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}

// record adds a request and its status to the trace.
func (t liveTransport) record(req *http.Request, body []byte, resp *http.Response) error {
	text := strconv.Itoa(resp.StatusCode)
	if resp.StatusCode >= http.StatusBadRequest {
		answer, err := io.ReadAll(resp.Body)
		if err != nil {
			return err
		}
		var status metav1.Status
		if json.Unmarshal(answer, &status) == nil {
			text += " " + string(status.Reason)
		}
		resp.Body = &endingBody{io.NopCloser(bytes.NewReader(answer)), resp.Body.(*endingBody).cancel}
	}
	asked := &engine.Request{Process: t.p.name, Method: req.Method, Path: req.URL.RequestURI(), Body: body,
		Header: map[string]string{"Content-Type": req.Header.Get("Content-Type")}}
	if !t.p.dead.Load() {
		t.p.host.Post(func() { t.p.host.recordRequest(asked, text) })
	}
	return nil
}

// recordRequest adds a request of a process to the run as a step.
func (h *liveHost) recordRequest(r *engine.Request, outcome string) {
	info := h.api.Describe(r)
	p := engine.Point{Process: r.Process, Verb: info.Verb, Kind: info.Kind, Detail: info.Subresource,
		Object: engine.Ref{Namespace: info.Namespace, Name: info.Name}.Key()}
	switch {
	case info.Kind == "":
		p.Object = r.Path
	case info.Name == "":
		p.Object = info.Namespace
	}
	h.world.Engine.After(p, 0, func() engine.Outcome { return engine.Outcome{Text: outcome} })
}
