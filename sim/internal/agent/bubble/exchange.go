package bubble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// errKilled is the error that a stopped process gets from its connections.
var errKilled = errors.New("lockstep: the process was stopped")

// An exchange is one pending request or call and, for a watch, its open response body.
type exchange struct {
	process *process
	id      uint64 // matches the engine's answer to this request; 0 until the request is collected
	reply   chan protocol.Action
	body    *body // the response body after an Open action

	mu        sync.Mutex
	cancelled bool
}

func newExchange(p *process) *exchange {
	return &exchange{process: p, reply: make(chan protocol.Action, 1)}
}

// wait returns the engine's answer, or an error if ctx is done or the process is stopped.
func (x *exchange) wait(ctx context.Context) (protocol.Action, error) {
	select {
	case a := <-x.reply:
		if r := x.process.run; reportsVisits && r.options.Callers {
			r.visitCaller()
		}
		return a, nil
	case <-ctx.Done():
		x.cancel()
		return protocol.Action{}, ctx.Err()
	case <-x.process.dead:
		return protocol.Action{}, errKilled
	}
}

// cancel notifies the engine, once, that the client has canceled.
func (x *exchange) cancel() {
	x.mu.Lock()
	again := x.cancelled
	x.cancelled = true
	x.mu.Unlock()
	if !again {
		x.process.run.inbox.add(inboxEntry{protocol.Arrival{Kind: protocol.Cancel, Process: x.process.name}, x})
	}
}

// A body is the streaming response of a watch. Read returns what the engine sends.
type body struct {
	exchange *exchange
	ctx      context.Context
	more     chan struct{} // signals a waiting Read that data was appended

	mu  sync.Mutex
	buf bytes.Buffer
	end error
}

func newBody(ctx context.Context, x *exchange) *body {
	return &body{exchange: x, ctx: ctx, more: make(chan struct{}, 1)}
}

// send appends data, and ends the body if end is not nil.
func (b *body) send(data []byte, end error) {
	b.mu.Lock()
	b.buf.Write(data)
	if end != nil && b.end == nil {
		b.end = end
	}
	b.mu.Unlock()
	select {
	case b.more <- struct{}{}:
	default:
	}
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.read(p)
	detector.AfterRead(p[:n])
	if err != nil {
		detector.AfterCancel(b.ctx)
	}
	return n, err
}

func (b *body) read(p []byte) (int, error) {
	detector.EnterDescriptor(b)
	defer detector.LeaveDescriptor(b)
	for {
		b.mu.Lock()
		if b.buf.Len() > 0 {
			n := copy(p, b.buf.Next(len(p)))
			b.mu.Unlock()
			return n, nil
		}
		end := b.end
		b.mu.Unlock()
		if end != nil {
			return 0, end
		}
		select {
		case <-b.more:
		case <-b.ctx.Done():
			b.exchange.cancel()
			return 0, b.ctx.Err()
		case <-b.exchange.process.dead:
			return 0, errKilled
		}
	}
}

// Close ends the stream from the client's side.
func (b *body) Close() error {
	detector.EnterDescriptor(b)
	defer detector.LeaveDescriptor(b)
	b.send(nil, io.ErrClosedPipe)
	b.exchange.cancel()
	return nil
}
