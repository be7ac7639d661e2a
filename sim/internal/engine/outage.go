package engine

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// VerbDisconnect is the verb of the step in which an outage closes one watch, or the connections of one process to an
// external system.
const VerbDisconnect = "disconnect"

// An outage is the state of the API server's latest downtime.
type outage struct {
	until time.Duration // when the server is up again; 0 if it was never down
	// oldest is the oldest resourceVersion from which a watch can resume. A restarted server's watch
	// cache has no history.
	oldest uint64
}

// APIDown reports whether an outage of the API server is in progress.
func (e *Engine) APIDown() bool { return e.now < e.outage.until }

// StopServer takes the API server down for the given duration, just before the decision. It closes
// the watches of all processes and refuses their connections. The fakes and the timeline wait. The
// fault counts as healed once its clients have had the time recovery to reconnect.
func (d *Decision) StopServer(lasts, recovery time.Duration) Outcome {
	e := d.engine
	e.outage = outage{until: e.now + lasts, oldest: e.latest}
	d.Applied(lasts + recovery)
	if f, ok := d.item.work.(*feed); ok && f.broken != nil {
		e.disconnectAll(f)
		return d.Break(false)
	}
	e.disconnectAll(nil)
	return d.postpone()
}

// disconnectAll closes the watches of all processes, except one. Each client notices in a step of its
// own, because informers that back off draw their jitter from one source.
func (e *Engine) disconnectAll(except *feed) {
	for _, f := range slices.Clone(e.feeds) {
		if f.broken == nil || f == except {
			continue
		}
		e.close(f)
		e.waiting[f.exchange].item = e.offer(Point{Process: f.process, Verb: VerbDisconnect, Kind: f.kind}, 0, funcWork(func() Outcome {
			f.broken(false)
			return Outcome{Text: OutcomeWatchBroken}
		}))
	}
}

// deferIfDown postpones the work of a fake or of the timeline until an outage ends, and reports whether
// it did. Work that is due at that very moment queues behind the rest, to keep the order.
func (e *Engine) deferIfDown(it *item) bool {
	until := e.outage.until
	if until == 0 || e.now > until || it.deferredTo == until {
		return false
	}
	if _, ofProcess := it.work.(replyWork); ofProcess {
		return false
	}
	switch it.point.Verb {
	case VerbStart, VerbAnswer, VerbDisconnect:
		return false
	}
	it.deferredTo = until
	e.add(it, until)
	return true
}

// refuseConnection fails a request because the API server is down.
func (r *request) refuseConnection() Outcome {
	r.recordExchange(r.req.Body, nil)
	r.reply(protocol.Action{Kind: protocol.Fail, Error: protocol.Refused})
	return Outcome{Text: OutcomeAPIDown}
}

// resumesTooLate reports whether the request is a watch that resumes from before an outage.
func (r *request) resumesTooLate() bool {
	oldest := r.engine.outage.oldest
	if oldest == 0 || r.info.Verb != "watch" {
		return false
	}
	_, rawQuery, _ := strings.Cut(r.req.Path, "?")
	query, _ := url.ParseQuery(rawQuery) // the server reports a malformed query
	from, _ := strconv.ParseUint(query.Get("resourceVersion"), 10, 64)
	return 0 < from && from < oldest && query.Get("sendInitialEvents") != "true"
}

// expire answers a watch with a stream whose only event is 410 Gone.
func (r *request) expire() Outcome {
	r.reply(protocol.Action{Kind: protocol.Respond, Status: http.StatusOK, Header: map[string]string{"Content-Type": "application/json"}, Body: goneFrame()})
	return Outcome{Text: OutcomeWatchBroken}
}
