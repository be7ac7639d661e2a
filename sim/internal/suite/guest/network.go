package guest

import (
	"context"
	"net"
	"os"
	"slices"
	"strconv"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

//go:linkname listenHook net.vmreplayListen
var listenHook func(network, address string) (net.Listener, error)

//go:linkname dialHook net.vmreplayDial
var dialHook func(ctx context.Context, network, address string) (net.Conn, error)

//go:linkname lookupHook net.vmreplayLookup
var lookupHook func(host string) ([]net.IPAddr, error)

var loopback = net.IPv4(127, 0, 0, 1)

// A network makes the agent's in-memory network look like that of a machine with only a loopback interface.
type network struct {
	host *host
	// listenInMemory and dialInMemory are the agent's hooks.
	listenInMemory func(network, address string) (net.Listener, error)
	dialInMemory   func(ctx context.Context, network, address string) (net.Conn, error)
	// dialProgram connects to a local address of a started program, or returns nil. ip is nil for any address.
	dialProgram func(ip net.IP, port int) net.Conn
	open        map[int]bool // the TCP ports that have a listener
	// used holds the ports that ever had one. None is handed out twice, because envtest reserves a port by opening and
	// closing it.
	used     map[int]bool
	nextPort int
	// addresses holds the IP address that the last listener of each port has asked for, or nil.
	addresses map[int]net.IP
	// sharers holds the open listeners that have come to a port after one with another loopback address.
	sharers []sharer
	// usedPaths holds the Unix sockets that ever had a listener.
	usedPaths map[string]bool
}

func installNetwork(h *host, firstPort int) *network {
	n := &network{host: h, listenInMemory: listenHook, dialInMemory: dialHook, open: map[int]bool{}, used: map[int]bool{}, nextPort: firstPort}
	n.usedPaths = map[string]bool{}
	n.addresses = map[int]net.IP{}
	lookupHook = n.lookup
	// A real socket belongs to no bubble, so a test may open one inside synctest.Test whose other end is outside.
	listenHook = func(kind, address string) (l net.Listener, err error) {
		enterSimulator()
		defer leaveSimulator()
		unnested(func() { l, err = n.listen(kind, address) })
		return l, err
	}
	dialHook = func(ctx context.Context, kind, address string) (c net.Conn, err error) {
		if goroutine() == 0 && ctx.Err() == nil { // the context's channel may belong to the nested bubble
			ctx = context.WithoutCancel(ctx)
		}
		unnested(func() { c, err = n.dial(ctx, kind, address) })
		return c, err
	}
	return n
}

func isTCP(kind string) bool { return kind == "tcp" || kind == "tcp4" || kind == "tcp6" }

func isLocal(host string) bool {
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

func (n *network) listen(kind, address string) (net.Listener, error) {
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
	if n.hasListener(port) && n.mayShare(ip, port) {
		return n.listenBeside(ip, port)
	}
	if err := n.checkAddress(kind, ip, port); err != nil {
		return nil, err
	}
	for ; port == 0; n.nextPort++ {
		if !n.used[n.nextPort] {
			port = n.nextPort
		}
	}
	l, err := n.listenInMemory("tcp", ":"+strconv.Itoa(port))
	if err != nil {
		return nil, err
	}
	n.open[port], n.used[port] = true, true
	n.addresses[port] = ip
	if ip.IsLoopback() {
		setAddress(l, ip, port)
	}
	return &listener{Listener: l, network: n, port: port}, nil
}

func (n *network) dial(ctx context.Context, kind, address string) (net.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, &net.OpError{Op: "dial", Net: kind, Err: err}
	}
	enterSimulator()
	defer leaveSimulator()
	if kind == "unix" {
		return n.dialUnix(ctx, address)
	}
	if !isTCP(kind) {
		c, err := n.dialInMemory(ctx, kind, address)
		if err != nil {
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
	case !isLocal(host):
		ips, err := n.lookup(host)
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: kind, Err: err}
		}
		to.IP, cause = ips[0].IP, syscall.ENETUNREACH
	case n.open[port] && areDistinctLoopbacks(net.ParseIP(host), n.addresses[port]):
	case n.open[port]:
		return n.dialInMemory(ctx, "tcp", to.String())
	default:
		if c := n.dialProgram(addressOf(host), port); c != nil {
			return c, nil
		}
	}
	if !isLocal(host) || !n.used[port] {
		n.host.remark(wire.NoNetwork, address)
	}
	return nil, &net.OpError{Op: "dial", Net: kind, Addr: to, Err: os.NewSyscallError("connect", cause)}
}

func (n *network) lookup(host string) ([]net.IPAddr, error) {
	if ip := net.ParseIP(host); ip != nil {
		return []net.IPAddr{{IP: ip}}, nil
	}
	if host == "localhost" {
		return []net.IPAddr{{IP: loopback}}, nil
	}
	n.host.remark(wire.NoNetwork, host)
	return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// A listener is an in-memory listener that frees its port when it is closed.
type listener struct {
	net.Listener
	network *network
	port    int // 0 for a Unix socket, and the inner port for a sharer
	closed  bool
}

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, &net.OpError{Op: "accept", Net: l.Addr().Network(), Addr: l.Addr(), Err: err}
	}
	return c, nil
}

func (l *listener) Close() error {
	enterSimulator()
	defer leaveSimulator()
	if !l.closed { // by the second call, another listener may have the port
		l.closed = true
		delete(l.network.open, l.port)
		l.network.sharers = slices.DeleteFunc(l.network.sharers, func(s sharer) bool { return s.innerPort == l.port })
	}
	return l.Listener.Close()
}
