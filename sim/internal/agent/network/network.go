package network

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// ListenHook replaces net.Listen in the patched runtime.
//
//go:linkname ListenHook net.vmreplayListen
var ListenHook func(network, address string) (net.Listener, error)

// DialHook replaces net.Dial in the patched runtime.
//
//go:linkname DialHook net.vmreplayDial
var DialHook func(ctx context.Context, network, address string) (net.Conn, error)

//go:linkname lookupHook net.vmreplayLookup
var lookupHook func(host string) ([]net.IPAddr, error)

// A Network is a pod's in-memory network at the connection level. It reaches the program's own
// listeners and the scenario's stubs.
type Network struct {
	env         *agent.Env
	pod         agent.Pod
	account     string                  // the pod's user name for the API server
	certificate tls.Certificate         // the TLS certificate that all parties in the run share
	clients     map[string]*http.Client // the API server's webhook clients, by CA bundle
	mu          sync.Mutex
	listeners   map[string]*Listener   // the program's listeners, by port
	packets     map[string]*packetConn // the program's datagram sockets, by port or path
	names       []string               // host names looked up so far; the index determines the IP address
	probes      map[string]*string     // by goroutine: receives the address that an SQL driver dials
	connections int                    // how many a suite has opened
	traffic     traffic
}

// firstFreePort is the first port that a socket gets if the program asks for any.
const firstFreePort = 40000

// Listen is like net.Listen.
func (n *Network) Listen(kind, address string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if kind == "unix" {
		return n.addListener(address, &net.UnixAddr{Name: address, Net: kind})
	}
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	for free := firstFreePort; port == "" || port == "0"; free++ {
		if n.listeners[strconv.Itoa(free)] == nil {
			port = strconv.Itoa(free)
		}
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	return n.addListener(port, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: number})
}

// ListenAs opens a listener that the network knows by a key, and not by its address.
func (n *Network) ListenAs(key string, address net.Addr) (*Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, err := n.addListener(key, address)
	return n.listeners[key], err
}

func (n *Network) addListener(port string, address net.Addr) (net.Listener, error) {
	if n.listeners[port] != nil {
		return nil, &net.OpError{Op: "listen", Net: address.Network(), Err: os.NewSyscallError("bind", syscall.EADDRINUSE)}
	}
	s := &Listener{network: n, port: port, address: address, conns: make(chan net.Conn), closed: make(chan struct{})}
	if self.ServesSuite {
		s.conns = make(chan net.Conn, suiteBacklog)
	}
	n.listeners[port] = s
	return s, nil
}

// Dial connects to one of the program's own sockets, or else to a stub.
func (n *Network) Dial(ctx context.Context, kind, address string) (net.Conn, error) {
	if kind == "unix" {
		if s := n.listenerAt(address); s != nil {
			return s.Connect(ctx)
		}
		return n.dialStub(ctx, kind, path.Base(address))
	}
	if to := (&net.UnixAddr{Name: address, Net: kind}); kind == "unixgram" && n.packetAt(to) != nil {
		return net.DialUnix(kind, nil, to)
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if number, _ := strconv.Atoi(port); strings.HasPrefix(kind, "udp") && isLocalHost(host) {
		if own := n.packetAt(&net.UDPAddr{Port: number}); own != nil {
			return net.DialUDP("udp", nil, own.local.(*net.UDPAddr))
		}
	}
	host = n.name(host)
	address = net.JoinHostPort(host, port)
	if to := n.servicePort(address); to != "" {
		host, port = "localhost", to
	}
	if host == APIHost {
		host, port = "localhost", APIHost
	}
	if s := n.listenerAt(port); s != nil && isLocalHost(host) {
		return s.Connect(ctx)
	}
	return n.dialStub(ctx, kind, address)
}

// servicePort returns the program's own port behind a Service address, or "". It also accepts the
// fully qualified name and the short names.
func (n *Network) servicePort(address string) string {
	if host, port, err := net.SplitHostPort(address); self.ServesSuite && err == nil && isLocalHost(host) {
		return port // envtest registers webhooks by their loopback addresses
	}
	host, port, _ := strings.Cut(address, ":")
	host = strings.TrimSuffix(strings.TrimSuffix(host, "."), ".cluster.local")
	for _, form := range []string{host, host + ".svc", host + "." + n.pod.NamespaceOrDefault() + ".svc"} {
		if own := n.pod.Services[form+":"+port]; own != "" {
			return own
		}
	}
	return ""
}

// listenerAt returns the program's listener for a port or socket path, or nil.
func (n *Network) listenerAt(port string) *Listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.listeners[port]
}

// RefusedError returns the error of a connection to a closed port.
func RefusedError(kind string) error {
	return &net.OpError{Op: "dial", Net: kind, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
}

// isLocalHost reports whether host refers to the pod itself.
func isLocalHost(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || host == "localhost" || ip.IsLoopback() || ip.IsUnspecified()
}

// lookup resolves every name, to an address in the benchmarking range 198.18.0.0/16, assigned in
// lookup order. Whether the host exists is decided when the program connects.
func (n *Network) lookup(host string) ([]net.IPAddr, error) {
	if ip := net.ParseIP(host); ip != nil {
		return []net.IPAddr{{IP: ip}}, nil
	}
	if host == "localhost" {
		return []net.IPAddr{{IP: net.IPv4(127, 0, 0, 1)}}, nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	i := slices.Index(n.names, host)
	if i < 0 {
		i = len(n.names)
		n.names = append(n.names, host)
	}
	return []net.IPAddr{{IP: net.IPv4(198, 18, byte(i>>8), byte(i))}}, nil
}

// name returns the host name that lookup resolved to this address, or the address itself.
func (n *Network) name(host string) string {
	ip := net.ParseIP(host).To4()
	n.mu.Lock()
	defer n.mu.Unlock()
	if ip == nil || ip[0] != 198 || ip[1] != 18 || int(ip[2])<<8+int(ip[3]) >= len(n.names) {
		return host
	}
	return n.names[int(ip[2])<<8+int(ip[3])]
}

// addressOf returns the host:port of a URL.
func addressOf(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"https": "443", "http": "80"}[u.Scheme]
	}
	return net.JoinHostPort(u.Hostname(), port)
}

// A Listener is an in-memory net.Listener of the program.
type Listener struct {
	network *Network
	port    string
	address net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

// IsOpen reports whether the listener has not been closed.
func (s *Listener) IsOpen() bool { return s.network.listenerAt(s.port) != nil }

// Connect opens a connection to the listener.
func (s *Listener) Connect(ctx context.Context) (net.Conn, error) {
	detector.Release(s)
	var here, there net.Conn
	if self.ServesSuite {
		here, there = socketPair(s.network.clientAddress(s.address), s.address, &s.network.traffic)
	} else {
		here, there = pipe()
	}
	select {
	case s.conns <- there:
		return here, nil
	case <-s.closed:
		return nil, RefusedError(s.address.Network())
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept implements net.Listener.
func (s *Listener) Accept() (net.Conn, error) {
	detector.EnterDescriptor(s)
	defer detector.LeaveDescriptor(s)
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (s *Listener) Close() error {
	detector.EnterDescriptor(s)
	defer detector.LeaveDescriptor(s)
	s.once.Do(func() {
		close(s.closed)
		for len(s.conns) > 0 {
			unaccepted := <-s.conns
			unaccepted.Close()
		}
		s.network.mu.Lock()
		defer s.network.mu.Unlock()
		delete(s.network.listeners, s.port)
	})
	return nil
}

// Addr implements net.Listener.
func (s *Listener) Addr() net.Addr { return s.address }
