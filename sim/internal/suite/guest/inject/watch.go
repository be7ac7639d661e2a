package inject

import (
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A feed is the body of a watch. It raises each event on its arrival, even while an earlier one is held back, so delays
// overlap as in the simulation. It never reorders events.
type feed struct {
	injector *Injector
	ctx      context.Context
	cancel   func()
	body     io.Closer
	queue    chan pending
	// err says why the stream has ended, once queue is closed.
	err error
	// unread is the rest of the frame that is being delivered.
	unread []byte
}

type pending struct {
	*operation
	frame []byte
	due   time.Time
}

// maxPending bounds the queue of a feed. Further events wait in the connection.
const maxPending = 4096

// watch returns the body that the client of a watch reads. Only events in JSON or protobuf are operations.
func (t *transport) watch(ctx context.Context, kind string, response *http.Response) io.ReadCloser {
	var next func() (event, error)
	switch format, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";"); format {
	case "application/json":
		next = jsonEvents(response.Body)
	case "application/vnd.kubernetes.protobuf":
		next = protobufEvents(response.Body)
	default:
		return response.Body
	}
	f := &feed{injector: t.Injector, body: response.Body, queue: make(chan pending, maxPending)}
	f.ctx, f.cancel = context.WithCancel(ctx)
	go func() {
		defer close(f.queue)
		for f.err == nil {
			var e event
			if e, f.err = next(); f.err != nil {
				return
			}
			select {
			case f.queue <- t.receive(kind, e):
			case <-f.ctx.Done():
				f.err = context.Cause(f.ctx)
			}
		}
	}()
	return f
}

func (t *transport) receive(kind string, e event) pending {
	m := metadataOf(e.object)
	o := &operation{origin: wire.Origin{Actor: t.origin.Actor}, verb: "deliver", detail: e.eventType, object: ref{t.etcd, kind, m.namespace, m.name}}
	if e.eventType == "DELETED" {
		t.deleted(o.object, m.uid)
	}
	if e.eventType != "BOOKMARK" {
		t.raise(o)
	}
	return pending{o, e.frame, time.Now().Add(o.fault.Delay)}
}

func (f *feed) Read(p []byte) (int, error) {
	if len(f.unread) == 0 {
		next, ok := <-f.queue
		if !ok {
			return 0, f.err
		}
		if err := sleep(f.ctx, time.Until(next.due)); err != nil {
			return 0, err
		}
		f.injector.finish(next.operation, "delivered")
		f.unread = next.frame
	}
	n := copy(p, f.unread)
	f.unread = f.unread[n:]
	return n, nil
}

func (f *feed) Close() error {
	f.cancel()
	return f.body.Close()
}
