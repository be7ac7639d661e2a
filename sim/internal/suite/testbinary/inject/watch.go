package inject

import (
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
)

// A delayedWatch is the body of a watch. It raises each event on its arrival, even while an earlier one is held back, so delays
// overlap as in the simulation. It never reorders events.
type delayedWatch struct {
	injector *Injector
	ctx      context.Context
	cancel   func()
	body     io.ReadCloser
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

// maxPending bounds the queue of a delayedWatch. Further events wait in the connection.
const maxPending = 4096

// watch returns the body that the client of a watch reads. Only events in JSON or protobuf are operations.
func (t *transport) watch(ctx context.Context, kind string, response *http.Response) io.ReadCloser {
	format, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
	isProtobuf := format == "application/vnd.kubernetes.protobuf"
	if !isProtobuf && format != "application/json" {
		return response.Body
	}
	w := &delayedWatch{injector: t.Injector, body: response.Body, queue: make(chan pending, maxPending)}
	w.ctx, w.cancel = context.WithCancel(ctx)
	go func() {
		defer close(w.queue)
		w.err = t.queueEvents(w, kind, isProtobuf)
	}()
	return w
}

// queueEvents raises and queues the events of a watch. It returns why the watch has ended.
func (t *transport) queueEvents(w *delayedWatch, kind string, isProtobuf bool) error {
	next := apifault.Frames(w.body, isProtobuf)
	for {
		frame, err := next()
		if err != nil {
			return err
		}
		o := t.raiseEvent(kind, decodeEvent(frame, isProtobuf))
		select {
		case w.queue <- pending{operation: o, frame: frame, due: time.Now().Add(o.fault.Delay)}:
		case <-w.ctx.Done():
			return context.Cause(w.ctx)
		}
	}
}

func (t *transport) raiseEvent(kind string, e event) *operation {
	m := metadataOf(e.object)
	object := naming.ClusterObject{Cluster: t.etcd, Kind: kind, Namespace: m.namespace, Name: m.name}
	if e.eventType == "DELETED" {
		t.deleted(object, m.uid)
	}
	return t.raise(naming.APIMessage{Actor: t.origin.Actor, Verb: apifault.VerbDeliver, Detail: e.eventType, Object: object})
}

func (w *delayedWatch) Read(p []byte) (int, error) {
	if len(w.unread) == 0 {
		next, ok := <-w.queue
		if !ok {
			return 0, w.err
		}
		if err := sleep(w.ctx, time.Until(next.due)); err != nil {
			return 0, err
		}
		w.injector.finish(next.operation, "delivered")
		w.unread = next.frame
	}
	n := copy(p, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

func (w *delayedWatch) Close() error {
	w.cancel()
	return w.body.Close()
}
