package requestlog

import (
	"bytes"
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Tap returns a server that logs what passes through it. version returns the resourceVersion of the server's last write.
func (w *LogWriter) Tap(server engine.Server, version func() uint64) engine.Server {
	if w == nil {
		return server
	}
	return &tappedServer{Server: server, log: w, version: version, reads: map[string]*LoggedRequest{}, calls: map[*engine.Request][]*LoggedWebhookCall{}}
}

type tappedServer struct {
	engine.Server
	log     *LogWriter
	version func() uint64
	// reads holds the last read of each path since the write readsVersion.
	reads        map[string]*LoggedRequest
	readsVersion uint64
	// calls holds the answered calls of each request that still waits for a webhook.
	calls map[*engine.Request][]*LoggedWebhookCall
}

// Serve implements engine.Server.
func (s *tappedServer) Serve(r *engine.Request) *engine.Response {
	w := s.log
	if w.isFull() {
		w.totals.BeyondLimit++
		return s.Server.Serve(r)
	}
	defer w.writeHeld()
	response := s.attempt(r)
	calls := s.calls[r]
	delete(s.calls, r)
	logged := &LoggedRequest{
		Number: w.requests + 1, Method: r.Method, Path: r.Path, Header: r.Header, Body: r.Body,
		Status: response.Status, ResponseHeader: response.Header, Response: response.Body, IsWatch: response.Watch != nil,
	}
	if s.isRepeated(logged) {
		w.totals.Repeated++
		return response
	}
	s.remember(logged)
	w.requests++
	w.size += len(logged.Body) + len(logged.Response)
	w.write(LogEntry{Request: logged})
	for _, call := range calls {
		call.Request = logged.Number
		w.writeCall(call)
	}
	if logged.IsWatch {
		response.Watch = &tappedWatch{Watch: response.Watch, log: w, number: logged.Number}
	}
	return response
}

// attempt serves a request. The server panics while a webhook has not answered, and the engine then tries again.
func (s *tappedServer) attempt(r *engine.Request) *engine.Response {
	s.log.isServing = true
	s.log.calls = s.calls[r]
	defer func() {
		s.log.isServing = false
		s.calls[r] = s.log.calls
	}()
	return s.Server.Serve(r)
}

// isRepeated reports whether a read adds nothing to the log. Most requests of a suite are such polls.
func (s *tappedServer) isRepeated(r *LoggedRequest) bool {
	earlier := s.reads[r.Path]
	if earlier == nil || !isRead(r) || s.readsVersion != s.version() {
		return false
	}
	return maps.Equal(earlier.Header, r.Header) && bytes.Equal(earlier.Response, r.Response)
}

func (s *tappedServer) remember(r *LoggedRequest) {
	if s.readsVersion != s.version() {
		s.readsVersion = s.version()
		clear(s.reads)
	}
	if isRead(r) {
		s.reads[r.Path] = r
	}
}

func isRead(r *LoggedRequest) bool { return r.Method == http.MethodGet && !r.IsWatch }

type tappedWatch struct {
	engine.Watch
	log    *LogWriter
	number int
}

// Open implements engine.Watch.
func (t *tappedWatch) Open(sink func(engine.Event)) {
	t.Watch.Open(func(e engine.Event) {
		if !t.log.hasEnded() {
			e.Frame = t.logEvent(e)
		}
		sink(e)
	})
}

// logEvent logs an event without its frame, and returns a replacement for e.Frame that adds the frame. To encode the event
// earlier would change the run, because the encoding may call a conversion webhook.
func (t *tappedWatch) logEvent(e engine.Event) func() []byte {
	w := t.log
	w.events++
	logged := LoggedWatchEvent{Number: w.events, Watch: t.number, Type: e.Type}
	if e.Revision != nil {
		logged.Key = e.Revision.Ref().Key()
	}
	w.write(LogEntry{Event: &logged})
	return func() []byte {
		frame := e.Frame()
		w.size += len(frame)
		w.write(LogEntry{Delivery: &LoggedWatchEvent{Number: logged.Number, Frame: frame}})
		return frame
	}
}

// Close implements engine.Watch.
func (t *tappedWatch) Close() {
	t.Watch.Close()
	t.log.write(LogEntry{ClosedWatch: t.number})
}

type webhookCaller = func(to kind.Webhook, review []byte) ([]byte, error)

// TapWebhooks returns a function that logs the calls of a server's webhooks.
func (w *LogWriter) TapWebhooks(call webhookCaller) webhookCaller {
	if w == nil {
		return call
	}
	return func(to kind.Webhook, review []byte) ([]byte, error) {
		answer, err := call(to, review)
		if w.hasEnded() || errors.Is(err, engine.ErrUnanswered) {
			return answer, err
		}
		logged := &LoggedWebhookCall{URL: to.URL, Review: review, Answer: answer}
		if err != nil {
			logged.Error = err.Error()
		}
		w.addCall(logged)
		return answer, err
	}
}

func (w *LogWriter) addCall(call *LoggedWebhookCall) {
	isEarlierAttempt := func(c *LoggedWebhookCall) bool { return c.URL == call.URL && bytes.Equal(c.Review, call.Review) }
	switch {
	case !w.isServing:
		w.writeCall(call)
	case !slices.ContainsFunc(w.calls, isEarlierAttempt):
		w.calls = append(w.calls, call)
	}
}

func (w *LogWriter) writeCall(call *LoggedWebhookCall) {
	w.size += len(call.Review) + len(call.Answer)
	w.write(LogEntry{Call: call})
}
