package network

import (
	"net"
	"sync"
	"time"
)

// pipe returns both ends of an in-memory connection. As with TCP, writes do not wait for the
// reader. HTTP/2 needs that, because both sides start by writing.
func pipe() (here, there net.Conn) {
	a, b := net.Pipe()
	return newBufferedConn(a), newBufferedConn(b)
}

// A bufferedConn is one end of a connection whose writes are buffered without limit.
type bufferedConn struct {
	net.Conn
	mu      sync.Mutex
	changed *sync.Cond
	buf     []byte
	closed  bool
	failed  error
}

func newBufferedConn(c net.Conn) *bufferedConn {
	e := &bufferedConn{Conn: c}
	e.changed = sync.NewCond(&e.mu)
	go e.deliver()
	return e
}

// deliver forwards buffered data to the other end until the connection is closed and the buffer is
// empty.
func (e *bufferedConn) deliver() {
	defer e.Conn.Close()
	for {
		e.mu.Lock()
		for len(e.buf) == 0 && !e.closed {
			e.changed.Wait()
		}
		left := e.buf
		e.buf = nil
		e.mu.Unlock()
		if len(left) == 0 {
			return
		}
		if _, err := e.Conn.Write(left); err != nil {
			e.mu.Lock()
			defer e.mu.Unlock()
			e.failed = err
			return
		}
	}
}

// Write implements net.Conn.
func (e *bufferedConn) Write(b []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.closed:
		return 0, net.ErrClosed
	case e.failed != nil:
		return 0, e.failed
	}
	e.buf = append(e.buf, b...)
	e.changed.Signal()
	return len(b), nil
}

// Read implements net.Conn.
func (e *bufferedConn) Read(b []byte) (int, error) {
	n, err := e.Conn.Read(b)
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil && e.closed {
		err = net.ErrClosed
	}
	return n, err
}

// Close implements net.Conn. Local reads fail at once; the other end sees the close after it has
// read all data.
func (e *bufferedConn) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.closed = true
	e.changed.Signal()
	return e.Conn.SetReadDeadline(time.Unix(1, 0))
}

// SetDeadline implements net.Conn. Writes never block, so it affects only reads.
func (e *bufferedConn) SetDeadline(t time.Time) error { return e.Conn.SetReadDeadline(t) }

// SetWriteDeadline implements net.Conn.
func (e *bufferedConn) SetWriteDeadline(time.Time) error { return nil }
