package network

import (
	"net"
	"os"
	"slices"
	"strconv"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A sharer is a listener whose port already had one with another loopback address. The agent has one listener for each port, so
// it knows a sharer by an inner port, which lies above the real ones.
type sharer struct {
	ip              net.IP
	port, innerPort int
}

const firstInnerPort = 1 << 16

// addressOf returns the IP address of a local host, or nil for all addresses.
func addressOf(host string) net.IP {
	if host == "localhost" {
		return loopback
	}
	return net.ParseIP(host)
}

func (n *LoopbackNetwork) hasListener(port int) bool {
	return n.Open[port] || slices.ContainsFunc(n.sharers, func(s sharer) bool { return s.port == port })
}

// mayShare reports whether an address and those of all listeners of a port are different loopback addresses.
func (n *LoopbackNetwork) mayShare(ip net.IP, port int) bool {
	collides := n.Open[port] && !areDistinctLoopbacks(ip, n.addresses[port])
	return ip.IsLoopback() && !collides && n.sharerAt(ip, port) == 0
}

// sharerAt returns the inner port of the sharer with an address, or 0.
func (n *LoopbackNetwork) sharerAt(ip net.IP, port int) int {
	for _, s := range n.sharers {
		if s.port == port && s.ip.Equal(ip) {
			return s.innerPort
		}
	}
	return 0
}

func (n *LoopbackNetwork) listenBeside(ip net.IP, port int) (net.Listener, error) {
	inner := firstInnerPort
	if len(n.sharers) > 0 {
		inner = n.sharers[len(n.sharers)-1].innerPort + 1
	}
	l, err := n.listenInMemory("tcp", ":"+strconv.Itoa(inner))
	if err != nil {
		return nil, err
	}
	setAddress(l, ip, port)
	n.sharers = append(n.sharers, sharer{ip: ip, port: port, innerPort: inner})
	return &listener{Listener: l, network: n, port: inner}, nil
}

// setAddress changes the address that a new listener of the agent reports, and which its connections get.
func setAddress(l net.Listener, ip net.IP, port int) {
	*l.Addr().(*net.TCPAddr) = net.TCPAddr{IP: ip, Port: port}
}

// checkAddress returns the error with which a TCP listener that is no sharer cannot have an address.
func (n *LoopbackNetwork) checkAddress(kind string, ip net.IP, port int) error {
	refusal := func(cause syscall.Errno) error {
		return &net.OpError{Op: "listen", Net: kind, Addr: &net.TCPAddr{IP: ip, Port: port}, Err: os.NewSyscallError("bind", cause)}
	}
	if isSpecific(ip) && !ip.IsLoopback() && !belongsToInterface(ip) {
		n.host.Remark(wire.ForeignAddress, ip.String())
		return refusal(syscall.EADDRNOTAVAIL)
	}
	if !n.hasListener(port) {
		return nil
	}
	if areDistinct(ip, n.addresses[port]) && n.sharerAt(ip, port) == 0 { // a real machine would allow this
		n.host.Remark(wire.SharedPort, (&net.TCPAddr{IP: ip, Port: port}).String())
	}
	return refusal(syscall.EADDRINUSE)
}

// belongsToInterface reports whether the suite finds an address among those of its simulated interfaces.
func belongsToInterface(ip net.IP) bool {
	addresses, _ := net.InterfaceAddrs() // the simulation's answer has no error
	return slices.ContainsFunc(addresses, func(a net.Addr) bool {
		own, isIP := a.(*net.IPNet)
		return isIP && own.IP.Equal(ip)
	})
}

// areDistinct reports whether listeners on two addresses, which may be nil, could share a port on a real machine.
func areDistinct(a, b net.IP) bool {
	return isSpecific(a) && isSpecific(b) && !a.Equal(b)
}

func areDistinctLoopbacks(a, b net.IP) bool { return a.IsLoopback() && b.IsLoopback() && !a.Equal(b) }

func isSpecific(ip net.IP) bool { return ip != nil && !ip.IsUnspecified() }
