package network

import (
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// portCount is the number of TCP ports.
const portCount = 1 << 16

// A refusalLog collects the addresses that the suite and its programs could not reach, and the other uses of sockets that may have
// another outcome on the real machine. Only the host can tell whether that machine listens at an address. The log travels with the
// binary's next event, because an event of its own would change which goroutine runs next. For the same reason it has no map, whose
// seed would be a random number.
type refusalLog struct {
	news wire.SocketNews
	// isOwn marks the TCP ports on which the suite or a program has ever listened. A test that dials such a port means that
	// listener, whatever the real machine has at the same port.
	isOwn      [portCount]bool
	wasRefused [portCount]bool
}

func (l *refusalLog) refuse(address wire.SocketAddress) {
	if !patched.IsOfSuite() || slices.Contains(l.news.Refused, address) {
		return
	}
	if address.Protocol == wire.TCP {
		if l.isOwn[address.Port] && IsLocal(address.Name) {
			return
		}
		l.wasRefused[address.Port] = true
	}
	l.news.Refused = append(l.news.Refused, address)
}

// serve notes that the suite or a program listens on a TCP port.
func (l *refusalLog) serve(port int) {
	if l.wasRefused[port] && !l.isOwn[port] {
		l.news.Served = append(l.news.Served, port)
	}
	l.isOwn[port] = true
}

// bind notes that the suite asks to listen at a TCP address, which a server of the real machine may have. ip is nil for all addresses.
func (l *refusalLog) bind(ip net.IP, port int) {
	address := wire.SocketAddress{Protocol: wire.TCP, Port: port}
	if isSpecific(ip) {
		address.Name = ip.String()
	}
	if patched.IsOfSuite() && !slices.Contains(l.news.Bound, address) {
		l.news.Bound = append(l.news.Bound, address)
	}
}

// refuseDial takes the arguments of a dial that has failed.
func (l *refusalLog) refuseDial(kind, address string) {
	if strings.HasPrefix(kind, "unix") {
		l.refuseUnix(address)
		return
	}
	host, port, err := splitAddress("dial", kind, address)
	isRaw := strings.HasPrefix(kind, "ip")
	if err != nil || isRaw { // neither has a port
		return
	}
	refused := wire.SocketAddress{Protocol: wire.UDP, Name: hostFor(kind, host), Port: port}
	if isTCP(kind) {
		refused.Protocol = wire.TCP
	}
	l.refuse(refused)
}

// hostFor returns what a host stands for in a network such as tcp6, which has only one version of IP.
func hostFor(kind, host string) string {
	switch {
	case host != "" && host != "localhost":
		return host
	case strings.HasSuffix(kind, "6"):
		return net.IPv6loopback.String()
	case strings.HasSuffix(kind, "4"), host == "":
		return loopback.String()
	}
	return host
}

func (l *refusalLog) refuseUnix(name string) {
	switch {
	case name == "":
		return
	case name[0] == '@' || name[0] == 0:
		name = "@" + name[1:]
	default:
		name, _ = filepath.Abs(name) // without a working directory, no file has a relative name
	}
	l.refuse(wire.SocketAddress{Protocol: wire.Unix, Name: name})
}

// refuseDatagram takes the destination of a datagram that no socket of the suite has received.
func (l *refusalLog) refuseDatagram(to net.Addr) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if to != nil {
		l.refuseDial(to.Network(), to.String())
	}
}

// TakeNews returns what has happened since the last call, or nil if nothing has.
func (n *LoopbackNetwork) TakeNews() *wire.SocketNews {
	n.programs.collect()
	news := n.refusals.news
	if len(news.Refused)+len(news.Served)+len(news.Bound)+len(news.Connections) == 0 {
		return nil
	}
	n.refusals.news = wire.SocketNews{}
	return &news
}
