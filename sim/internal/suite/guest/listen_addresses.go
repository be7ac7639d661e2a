package guest

import (
	"net"
	"os"
	"slices"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// checkAddress returns the error with which a TCP listener cannot have an address. A listener serves its port on all
// addresses, so a second address with that port is taken too, which a real machine would allow.
func (n *network) checkAddress(kind, host string, port int) error {
	ip := net.ParseIP(host)
	if ip != nil && !isLocal(host) && !belongsToInterface(ip) {
		n.host.remark(wire.ForeignAddress, host)
		return &net.OpError{Op: "listen", Net: kind, Addr: &net.TCPAddr{IP: ip, Port: port}, Err: os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)}
	}
	if n.open[port] && areDistinct(ip, n.addresses[port]) {
		n.host.remark(wire.SharedPort, (&net.TCPAddr{IP: ip, Port: port}).String())
	}
	return nil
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
	isSpecific := func(ip net.IP) bool { return ip != nil && !ip.IsUnspecified() }
	return isSpecific(a) && isSpecific(b) && !a.Equal(b)
}
