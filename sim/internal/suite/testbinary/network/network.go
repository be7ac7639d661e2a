// Package network gives a suite the network of a machine with only a loopback interface, and connects it to the programs
// that the suite starts.
package network

import (
	"context"
	"net"
	"os"
	"slices"
	"strconv"
	"syscall"
	_ "unsafe" // for go:linkname

	memory "github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname listenHook net.vmreplayListen
var listenHook func(network, address string) (net.Listener, error)

// DialHook replaces each dial of package net.
//
//go:linkname DialHook net.vmreplayDial
var DialHook func(ctx context.Context, network, address string) (net.Conn, error)

//go:linkname lookupHook net.vmreplayLookup
var lookupHook func(host string) ([]net.IPAddr, error)

var loopback = net.IPv4(127, 0, 0, 1)

// A LoopbackNetwork makes the agent's in-memory network look like that of a machine with only a loopback interface.
type LoopbackNetwork struct {
	host journal.Remarker
	// listenInMemory and dialInMemory are the agent's hooks.
	listenInMemory func(network, address string) (net.Listener, error)
	dialInMemory   func(ctx context.Context, network, address string) (net.Conn, error)
	// dialProgram connects to a local address of a started program, or returns nil. ip is nil for any address.
	dialProgram func(ip net.IP, port int) net.Conn
	Open        map[int]bool // the TCP ports that have a listener
	// used holds the ports that ever had one. None is handed out twice, because envtest reserves a port by opening and
	// closing it.
	used     map[int]bool
	nextPort int
	// wasHandedOut marks the ports that the network has chosen. Under go test the kernel would have chosen a free one.
	wasHandedOut [portCount]bool
	// holdsRealPorts reports that the bridge binds the suite's ports on the real machine, and so finds the busy ones itself.
	holdsRealPorts bool
	// addresses holds the IP address that the last listener of each port has asked for, or nil.
	addresses map[int]net.IP
	// sharers holds the open listeners that have come to a port after one with another loopback address.
	sharers []sharer
	// usedPaths holds the Unix sockets that ever had a listener.
	usedPaths map[string]bool
	// tempDir is the run's own temporary folder.
	tempDir  string
	refusals refusalLog
	programs programAttempts
}

// Install takes over the hooks of package net. It hands out free ports from firstPort on.
func Install(h journal.Remarker, firstPort int) *LoopbackNetwork {
	n := &LoopbackNetwork{host: h, listenInMemory: listenHook, dialInMemory: DialHook, Open: map[int]bool{}, used: map[int]bool{}, nextPort: firstPort}
	n.usedPaths = map[string]bool{}
	n.addresses = map[int]net.IP{}
	n.tempDir = os.TempDir()
	n.programs.log = &n.refusals
	memory.OnLostDatagram = n.refusals.refuseDatagram
	lookupHook = n.lookup
	// A real socket belongs to no bubble, so a test may open one inside synctest.Test whose other end is outside.
	listenHook = func(kind, address string) (l net.Listener, err error) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		patched.Unnested(func() { l, err = n.listen(kind, address) })
		return l, err
	}
	DialHook = func(ctx context.Context, kind, address string) (c net.Conn, err error) {
		if patched.Goroutine() == 0 && ctx.Err() == nil { // the context's channel may belong to the nested bubble
			ctx = context.WithoutCancel(ctx)
		}
		patched.Unnested(func() { c, err = n.dial(ctx, kind, address) })
		if err == nil {
			n.refusals.noteConnection(kind)
		}
		return c, err
	}
	return n
}

func isTCP(kind string) bool { return kind == "tcp" || kind == "tcp4" || kind == "tcp6" }

// IsLocal reports whether a host name or an IP address stands for this machine.
func IsLocal(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || host == "localhost" || ip.IsLoopback() || ip.IsUnspecified()
}

// splitAddress returns the parts of a TCP address, or the error that package net would.
func splitAddress(op, kind, address string) (host string, port int, err error) {
	host, service, err := net.SplitHostPort(address)
	if err == nil {
		port, err = net.LookupPort(kind, service)
	}
	if err != nil {
		return "", 0, &net.OpError{Op: op, Net: kind, Err: err}
	}
	return host, port, nil
}

func (n *LoopbackNetwork) listen(kind, address string) (net.Listener, error) {
	if kind == "unix" {
		return n.listenUnix(address)
	}
	if !isTCP(kind) {
		return n.listenInMemory(kind, address)
	}
	host, port, err := splitAddress("listen", kind, address)
	if err != nil {
		return nil, err
	}
	ip := addressOf(host)
	if port != 0 && !n.wasHandedOut[port] && !n.holdsRealPorts {
		n.refusals.bind(ip, port)
	}
	if n.hasListener(port) && n.mayShare(ip, port) {
		return n.listenBeside(ip, port)
	}
	if err := n.checkAddress(kind, ip, port); err != nil {
		return nil, err
	}
	for ; port == 0; n.nextPort++ {
		if !n.used[n.nextPort] {
			port = n.nextPort
			n.wasHandedOut[port] = true
		}
	}
	l, err := n.listenInMemory("tcp", ":"+strconv.Itoa(port))
	if err != nil {
		return nil, err
	}
	n.Open[port], n.used[port] = true, true
	n.addresses[port] = ip
	n.refusals.serve(port)
	if ip.IsLoopback() {
		setAddress(l, ip, port)
	}
	return &listener{Listener: l, network: n, port: port}, nil
}

func (n *LoopbackNetwork) dial(ctx context.Context, kind, address string) (net.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, &net.OpError{Op: "dial", Net: kind, Err: err}
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if kind == "unix" {
		return n.dialUnix(ctx, address)
	}
	if !isTCP(kind) {
		c, err := n.dialInMemory(ctx, kind, address)
		if err != nil {
			n.refusals.refuseDial(kind, address)
			n.reportUnreachable(address)
		}
		return c, err
	}
	host, port, err := splitAddress("dial", kind, address)
	if err != nil {
		return nil, err
	}
	to, cause := &net.TCPAddr{IP: loopback, Port: port}, syscall.ECONNREFUSED
	beside := n.sharerAt(addressOf(host), port)
	switch {
	case beside != 0:
		return n.dialInMemory(ctx, "tcp", "localhost:"+strconv.Itoa(beside))
	case !IsLocal(host):
		n.refusals.refuseDial(kind, address) // the host may be another name of the real machine
		ips, err := n.lookup(host)
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: kind, Err: err}
		}
		to.IP, cause = ips[0].IP, syscall.ENETUNREACH
	case n.Open[port] && areDistinctLoopbacks(net.ParseIP(host), n.addresses[port]):
	case n.Open[port]:
		return n.dialInMemory(ctx, "tcp", to.String())
	default:
		if c := n.dialProgram(addressOf(host), port); c != nil {
			return c, nil
		}
		n.refusals.refuseDial(kind, address)
	}
	if !IsLocal(host) || !n.used[port] {
		n.host.Remark(wire.NoNetwork, address)
	}
	return nil, &net.OpError{Op: "dial", Net: kind, Addr: to, Err: os.NewSyscallError("connect", cause)}
}

func (n *LoopbackNetwork) lookup(host string) ([]net.IPAddr, error) {
	if ip := net.ParseIP(host); ip != nil {
		return []net.IPAddr{{IP: ip}}, nil
	}
	if host == "localhost" {
		return []net.IPAddr{{IP: loopback}}, nil
	}
	n.host.Remark(wire.NoNetwork, host)
	return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// A listener is an in-memory listener that frees its port when it is closed.
type listener struct {
	net.Listener
	network *LoopbackNetwork
	port    int // 0 for a Unix socket, and the inner port for a sharer
	closed  bool
}

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, &net.OpError{Op: "accept", Net: l.Addr().Network(), Addr: l.Addr(), Err: err}
	}
	l.network.refusals.noteConnection(l.Addr().Network())
	return c, nil
}

func (l *listener) Close() error {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if !l.closed { // by the second call, another listener may have the port
		l.closed = true
		delete(l.network.Open, l.port)
		l.network.sharers = slices.DeleteFunc(l.network.sharers, func(s sharer) bool { return s.innerPort == l.port })
	}
	return l.Listener.Close()
}
