package network

import (
	"net"
	"os"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
)

//go:linkname packetHook net.vmreplayPacket
var packetHook func(network string, local, remote net.Addr) (net.Conn, error)

//go:linkname interfacesHook net.vmreplayInterfaces
var interfacesHook func() ([]net.Interface, []net.Addr)

// OnLostDatagram gets the destination, possibly nil, of each datagram for which the program has no socket. The hook is optional.
var OnLostDatagram func(to net.Addr)

// maxDatagrams is how many unread datagrams a socket holds. Further ones are lost.
const maxDatagrams = 256

// A packetConn is an in-memory datagram socket. What it sends reaches the program's own sockets, and
// is otherwise lost, as metrics for an absent statsd server are.
type packetConn struct {
	network       *Network
	local, remote net.Addr
	received      chan datagram

	mu       sync.Mutex
	closed   bool
	deadline time.Time
	changed  chan struct{} // closed and replaced when closed or deadline changes
}

type datagram struct {
	content []byte
	from    net.Addr
}

// openPacket opens a UDP or unixgram socket. Either address may be nil.
func (n *Network) openPacket(kind string, local, remote net.Addr) (net.Conn, error) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	n.mu.Lock()
	defer n.mu.Unlock()
	switch given, _ := local.(*net.UDPAddr); {
	case kind == "unixgram" && local == nil:
		local = &net.UnixAddr{Net: kind}
	case kind != "unixgram":
		address := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}
		if given != nil {
			address.Port = given.Port
		}
		for free := firstFreePort; address.Port == 0; free++ {
			if n.packets[strconv.Itoa(free)] == nil {
				address.Port = free
			}
		}
		local = address
	}
	c := &packetConn{network: n, local: local, remote: remote, received: make(chan datagram, maxDatagrams), changed: make(chan struct{})}
	if key := packetKey(local); key != "" {
		if n.packets[key] != nil {
			return nil, os.NewSyscallError("bind", syscall.EADDRINUSE)
		}
		if n.packets == nil {
			n.packets = map[string]*packetConn{}
		}
		n.packets[key] = c
	}
	return c, nil
}

// packetKey returns the port or path of an address in the pod, or "" for any other.
func packetKey(address net.Addr) string {
	switch a := address.(type) {
	case *net.UDPAddr:
		if a.IP == nil || isLocalHost(a.IP.String()) {
			return strconv.Itoa(a.Port)
		}
	case *net.UnixAddr:
		return a.Name
	}
	return ""
}

// packetAt returns the program's datagram socket at the address, or nil.
func (n *Network) packetAt(address net.Addr) *packetConn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.packets[packetKey(address)]
}

// ReadFrom implements net.PacketConn.
func (c *packetConn) ReadFrom(p []byte) (int, net.Addr, error) {
	n, from, err := c.receive(p)
	if err == nil {
		detector.AfterRead(p[:n])
	}
	return n, from, err
}

func (c *packetConn) receive(p []byte) (int, net.Addr, error) {
	detector.EnterDescriptor(c)
	defer detector.LeaveDescriptor(c)
	for {
		c.mu.Lock()
		closed, deadline, changed := c.closed, c.deadline, c.changed
		c.mu.Unlock()
		var expired <-chan time.Time
		switch {
		case closed:
			return 0, nil, net.ErrClosed
		case deadline.IsZero():
		case time.Until(deadline) <= 0:
			return 0, nil, os.ErrDeadlineExceeded
		default:
			expired = time.After(time.Until(deadline))
		}
		select {
		case d := <-c.received:
			return copy(p, d.content), d.from, nil
		case <-changed:
		case <-expired:
		}
	}
}

// WriteTo implements net.PacketConn.
func (c *packetConn) WriteTo(p []byte, to net.Addr) (int, error) {
	detector.BeforeWrite(p)
	detector.EnterDescriptor(c)
	defer detector.LeaveDescriptor(c)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return 0, net.ErrClosed
	}
	if receiver := c.network.packetAt(to); receiver != nil {
		select {
		case receiver.received <- datagram{slices.Clone(p), c.local}:
		default:
		}
	} else if OnLostDatagram != nil {
		OnLostDatagram(to)
	}
	return len(p), nil
}

// Read implements net.Conn.
func (c *packetConn) Read(p []byte) (int, error) {
	n, _, err := c.ReadFrom(p)
	return n, err
}

// Write implements net.Conn.
func (c *packetConn) Write(p []byte) (int, error) { return c.WriteTo(p, c.remote) }

// Close implements net.Conn.
func (c *packetConn) Close() error {
	return c.change(func() {
		c.closed = true
		c.network.mu.Lock()
		defer c.network.mu.Unlock()
		delete(c.network.packets, packetKey(c.local))
	})
}

// change changes an open socket, and wakes its readers.
func (c *packetConn) change(do func()) error {
	detector.EnterDescriptor(c)
	defer detector.LeaveDescriptor(c)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return net.ErrClosed
	}
	do()
	close(c.changed)
	c.changed = make(chan struct{})
	return nil
}

// LocalAddr implements net.Conn.
func (c *packetConn) LocalAddr() net.Addr { return c.local }

// RemoteAddr implements net.Conn.
func (c *packetConn) RemoteAddr() net.Addr { return c.remote }

// SetDeadline implements net.Conn. Writes never block, so it affects only reads.
func (c *packetConn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetReadDeadline implements net.Conn.
func (c *packetConn) SetReadDeadline(t time.Time) error { return c.change(func() { c.deadline = t }) }

// SetWriteDeadline implements net.Conn.
func (c *packetConn) SetWriteDeadline(time.Time) error { return nil }
