package network

import (
	"bytes"
	"errors"
	"io"
	"math"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
)

// onSuiteClock calls a function in the suite's bubble. A socket's timers belong there, because the clock of synctest.Test
// stands still while one of its goroutines waits for a socket.
//
//go:linkname onSuiteClock runtime.vmreplayUnnested
var onSuiteClock func(func())

// socketBuffer is how many unread bytes a connection holds before a write blocks. Linux's default limits are similar.
const socketBuffer = 4 << 20

// A socket is one end of an in-memory connection in a suite. Tests observe more of TCP than an operator's stubs need, so
// unlike a bufferedConn it has half-close, broken pipes, back-pressure and deadlines for writes.
type socket struct {
	*socketLock
	// awaitWrite is bound once, so that a write allocates nothing.
	awaitWrite    func()
	peer          *socket
	local, remote net.Addr
	received      bytes.Buffer

	// writing keeps the data of two writes apart if one has to wait.
	writing sync.Mutex

	readDeadline, writeDeadline socketDeadline

	closed, readClosed, writeClosed bool
	// isReset reports that the peer has discarded data from this end.
	isReset bool
}

// A socketLock guards both ends of a connection. It works like a sync.Cond, which could not wake a test that uses one end
// inside synctest.Test.
type socketLock struct {
	mu      sync.Mutex
	waiting int
	wakeups chan struct{}
}

func (l *socketLock) wait() {
	l.waiting++
	l.mu.Unlock()
	<-l.wakeups
	l.mu.Lock()
}

func (l *socketLock) wakeAll() {
	for ; l.waiting > 0; l.waiting-- {
		l.wakeups <- struct{}{}
	}
}

// A socketDeadline wakes the goroutines that wait on a socket when its time has come.
type socketDeadline struct {
	hasPassed bool
	timer     *time.Timer
}

// socketPair returns both ends of a connection between two addresses.
func socketPair(from, to net.Addr, t *traffic) (client, server *socket) {
	lock := &socketLock{wakeups: make(chan struct{}, math.MaxInt32)}
	client = &socket{socketLock: lock, awaitWrite: t.awaitWrite, local: from, remote: to}
	server = &socket{socketLock: lock, awaitWrite: t.awaitWrite, local: to, remote: from, peer: client}
	client.peer = server
	return client, server
}

func (s *socket) opError(op string, cause error) error {
	return &net.OpError{Op: op, Net: s.local.Network(), Source: s.local, Addr: s.remote, Err: cause}
}

// Read implements net.Conn.
func (s *socket) Read(b []byte) (int, error) {
	n, err := s.read(b)
	if n > 0 || errors.Is(err, io.EOF) {
		detector.AfterRead(b[:n])
	}
	return n, err
}

func (s *socket) read(b []byte) (int, error) {
	detector.EnterDescriptor(s)
	defer detector.LeaveDescriptor(s)
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.closed:
			return 0, s.opError("read", net.ErrClosed)
		case len(b) == 0:
			return 0, nil
		case s.readDeadline.hasPassed:
			return 0, s.opError("read", os.ErrDeadlineExceeded)
		case s.received.Len() > 0:
			s.wakeAll()
			return s.received.Read(b)
		case s.readClosed || s.peer.writeClosed:
			return 0, io.EOF
		}
		s.wait()
	}
}

// Write implements net.Conn.
func (s *socket) Write(b []byte) (written int, _ error) {
	detector.BeforeWrite(b)
	detector.EnterDescriptor(s)
	defer detector.LeaveDescriptor(s)
	s.writing.Lock()
	defer s.writing.Unlock()
	onSuiteClock(s.awaitWrite)
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.closed:
			return written, s.opError("write", net.ErrClosed)
		case s.writeDeadline.hasPassed:
			return written, s.opError("write", os.ErrDeadlineExceeded)
		case s.writeClosed || s.isReset:
			return written, s.opError("write", os.NewSyscallError("write", syscall.EPIPE))
		case s.peer.closed: // a sender learns of the close only from the answer to its next data
			s.isReset = true
			return len(b), nil
		}
		fits := min(len(b)-written, socketBuffer-s.peer.received.Len())
		if fits > 0 {
			s.peer.received.Write(b[written : written+fits])
			written += fits
			s.wakeAll()
		}
		if written == len(b) {
			return written, nil
		}
		s.wait()
	}
}

// change changes an open socket, and wakes the goroutines that wait on either end.
func (s *socket) change(op string, do func()) error {
	detector.EnterDescriptor(s)
	defer detector.LeaveDescriptor(s)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return s.opError(op, net.ErrClosed)
	}
	do()
	s.wakeAll()
	return nil
}

// Close implements net.Conn.
func (s *socket) Close() error {
	detector.BeforeWrite(nil) // the peer reads the end of the stream
	return s.change("close", func() {
		s.closed = true
		s.writeClosed = true
		s.peer.isReset = s.received.Len() > 0
		s.setDeadline(&s.readDeadline, time.Time{})
		s.setDeadline(&s.writeDeadline, time.Time{})
	})
}

// CloseRead is that of net.TCPConn.
func (s *socket) CloseRead() error { return s.change("close", func() { s.readClosed = true }) }

// CloseWrite is that of net.TCPConn.
func (s *socket) CloseWrite() error { return s.change("close", func() { s.writeClosed = true }) }

// LocalAddr implements net.Conn.
func (s *socket) LocalAddr() net.Addr { return s.local }

// RemoteAddr implements net.Conn.
func (s *socket) RemoteAddr() net.Addr { return s.remote }

// SetDeadline implements net.Conn.
func (s *socket) SetDeadline(t time.Time) error {
	return s.change("set", func() {
		s.setDeadline(&s.readDeadline, t)
		s.setDeadline(&s.writeDeadline, t)
	})
}

// SetReadDeadline implements net.Conn.
func (s *socket) SetReadDeadline(t time.Time) error {
	return s.change("set", func() { s.setDeadline(&s.readDeadline, t) })
}

// SetWriteDeadline implements net.Conn.
func (s *socket) SetWriteDeadline(t time.Time) error {
	return s.change("set", func() { s.setDeadline(&s.writeDeadline, t) })
}

// setDeadline needs the lock.
func (s *socket) setDeadline(d *socketDeadline, t time.Time) {
	if d.timer != nil {
		d.timer.Stop()
	}
	*d = socketDeadline{}
	if t.IsZero() {
		return
	}
	left := time.Until(t)
	if left <= 0 {
		d.hasPassed = true
		return
	}
	var timer *time.Timer
	expire := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if d.timer == timer { // otherwise the deadline has changed since the timer fired
			d.hasPassed = true
			s.wakeAll()
		}
	}
	onSuiteClock(func() { timer = time.AfterFunc(left, expire) })
	d.timer = timer
}

// suiteBacklog is how many connections a suite's listener holds before it accepts them, as on Linux.
const suiteBacklog = 4096

// clientAddress returns the address of a new connection's client. Servers tell their clients apart by it.
func (n *Network) clientAddress(server net.Addr) net.Addr {
	if server.Network() != "tcp" {
		return &net.UnixAddr{Name: "@", Net: server.Network()}
	}
	const firstPort, ports = 32768, 28000
	n.mu.Lock()
	defer n.mu.Unlock()
	n.connections++
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: firstPort + n.connections%ports}
}
