package engine

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// A request is a pending API request.
type request struct {
	waiter
	req      *Request
	info     RequestInfo
	callers  []string
	foreseen *Response // the response, if Foresee has already computed it
}

func (e *Engine) admitRequest(a *protocol.Arrival) {
	r := &request{
		waiter:  waiter{engine: e, id: a.ID, process: a.Process},
		req:     &Request{Process: a.Process, Host: a.System, Method: a.Method, Path: a.Path, Header: a.Header, Body: a.Body},
		callers: a.Callers,
	}
	e.waiting[a.ID] = &r.waiter
	if a.System != "" {
		r.item = e.offer(r.externalPoint(), e.cfg.Latency.Call, r)
		r.item.worker = a.Worker
		return
	}
	r.info = e.cfg.Server.Describe(r.req)
	p := Point{
		Process: a.Process, Verb: r.info.Verb, Kind: r.info.Kind,
		Object: Ref{Namespace: r.info.Namespace, Name: r.info.Name}.Key(), Detail: r.info.Subresource,
	}
	if r.info.Kind == "" {
		p.Object = a.Path
	} else if r.info.Name == "" {
		p.Object = r.info.Namespace
	}
	r.item = e.offerRequest(p, e.takeToken(p), e.cfg.Latency.Request, r)
	r.item.worker = a.Worker
}

// run executes the request and sends the response.
func (r *request) run() Outcome {
	e, id := r.engine, r.id
	resp := r.serve()
	if resp.Refused {
		r.reply(protocol.Action{Kind: protocol.Fail, Error: protocol.Refused})
		return Outcome{Text: protocol.Refused}
	}
	out := outcomeOf(resp)
	if resp.Watch == nil {
		r.respond(r.action(resp))
		return out
	}
	e.out = append(e.out, r.action(resp))
	r.feed = e.open(r.process, r.info.Kind, resp.Watch, func(ev Event) {
		e.out = append(e.out, protocol.Action{Kind: protocol.Send, ID: id, Body: e.skewResponse(r.process, ev.Frame(), ev.JSON, resp.FromJSON)})
	})
	r.feed.exchange, r.feed.broken = id, func(tooLate bool) { e.breakStream(id, tooLate, resp.FromJSON) }
	return out
}

// outcomeOf returns the outcome of a step that got the given response.
func outcomeOf(resp *Response) Outcome {
	out := Outcome{Text: strconv.Itoa(resp.Status), Version: resp.Version}
	if resp.Reason != "" {
		out.Text += " " + resp.Reason
	}
	return out
}

// ref returns the object that the request addresses.
func (r *request) ref() Ref { return Ref{r.info.Kind, r.info.Namespace, r.info.Name} }

// action converts a response into the action that delivers it to the process.
func (r *request) action(resp *Response) protocol.Action {
	a := protocol.Action{Kind: protocol.Respond, ID: r.id, Status: resp.Status, Header: resp.Header, Body: resp.Body}
	if resp.Watch != nil {
		a.Kind = protocol.Open
	}
	return a
}

// respond replies immediately, or after Latency.Answer for a write.
func (r *request) respond(a protocol.Action) {
	late := r.engine.cfg.Latency.Answer
	if late == 0 || !IsWrite(r.info.Verb) {
		r.reply(a)
		return
	}
	p := Point{Process: r.process, Verb: VerbAnswer, Kind: r.info.Kind, Object: Ref{Namespace: r.info.Namespace, Name: r.info.Name}.Key(), Detail: r.info.Verb}
	r.item = r.engine.offerRequest(p, 0, late, funcWork(func() Outcome {
		r.reply(a)
		return Outcome{Text: OutcomeOK}
	}))
}

func (r *request) execute() { r.serve() }

// serve executes the request, and returns the response as the process will see it.
func (r *request) serve() *Response {
	e, req := r.engine, r.req
	if req.Host != "" {
		return r.serveExternal()
	}
	body := req.Body
	e.skewRequest(req)
	e.replicas.markStale(req, r.info, e.now)
	resp := r.foreseen
	if resp == nil {
		resp = e.cfg.Server.Serve(req)
	}
	if resp.Stale {
		e.replicas.recordStaleList(req, r.info, e.now)
		e.healed = max(e.healed, e.now+req.Stale)
	}
	answer := resp.Body
	if resp.JSON != nil && e.cfg.Exchanges {
		answer = resp.JSON() // reports and analyses read the trace as JSON
	}
	r.recordExchange(body, answer)
	if e.step != nil {
		e.step.Denial, e.step.Invalid = resp.Denial, invalidFields(resp)
		if r.info.Verb == "list" {
			_, e.step.Query, _ = strings.Cut(req.Path, "?")
		}
	}
	if resp.Watch == nil {
		resp.Body = e.skewResponse(req.Process, resp.Body, resp.JSON, resp.FromJSON)
	}
	return resp
}

// invalidFields returns the causes of a response that rejects an object as invalid, or nil. A JSON patch whose test
// fails has the same status code, but no cause.
func invalidFields(resp *Response) (fields map[string]string) {
	var status struct {
		Details struct {
			Causes []struct{ Field, Message string }
		}
	}
	if resp.Status != http.StatusUnprocessableEntity || json.Unmarshal(resp.Body, &status) != nil || len(status.Details.Causes) == 0 {
		return nil
	}
	fields = map[string]string{}
	for _, cause := range status.Details.Causes {
		fields[cause.Field] = cause.Message
	}
	return fields
}

// recordExchange attaches the request and response bodies to the current step.
func (r *request) recordExchange(asked, answered []byte) {
	r.engine.recordExchange(Exchange{Method: r.req.Method, Path: r.req.Path, Callers: r.callers, Body: asked, Answer: answered})
}

// refuse replies with a generic failure. A 429 or 503 asks the client to retry.
func (r *request) refuse(status int) Outcome {
	header, body := apifault.Refusal(status, r.info.Kind, r.info.Name)
	return r.reject(status, header, body)
}

// A call is a pending call to an external system.
type call struct {
	waiter
	protocol.Arrival
}

func (e *Engine) admitCall(a *protocol.Arrival) {
	if a.Op == OpAwaitOutage {
		e.awaitOutage(a)
		return
	}
	p := Point{Process: a.Process, Verb: VerbCall, Kind: a.System, Detail: a.Op}
	if len(a.Args) > 0 {
		p.Object = a.Args[0]
	}
	latency := e.cfg.Latency.Call
	if e.cfg.Local != nil && e.cfg.Local(a.System, a.Op) {
		latency = 0
	}
	c := &call{waiter{engine: e, id: a.ID, process: a.Process}, *a}
	e.waiting[a.ID] = &c.waiter
	c.item = e.offer(p, latency, c)
	c.item.worker = a.Worker
}

func (c *call) run() Outcome {
	answer, failed := c.invoke()
	c.reply(protocol.Action{Kind: protocol.Respond, Body: answer, Error: failed})
	if failed != "" {
		return Outcome{Text: failed}
	}
	return Outcome{Text: OutcomeOK}
}

func (c *call) execute() { c.invoke() }

// invoke executes the call. failed is the error text, or empty on success.
func (c *call) invoke() (answer []byte, failed string) {
	cfg := &c.engine.cfg
	if cfg.Call == nil {
		failed = "no system " + strconv.Quote(c.System) + " in this run"
	} else if ok, err := cfg.Call(c.Process, c.System, c.Op, c.Args); err != nil {
		failed = err.Error()
	} else {
		answer = ok
	}
	c.engine.recordExchange(Exchange{Args: c.Args, Callers: c.Callers, Answer: answer})
	return answer, failed
}
