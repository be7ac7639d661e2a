package listeners

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
)

// machineNames holds the names and addresses under which the machine can reach itself.
type machineNames struct {
	// addresses are those of the interfaces.
	addresses []netip.Addr
	hostname  string
	// hosts and resolver are the texts of hosts(5) and resolv.conf(5).
	hosts, resolver string
}

var ownNames = sync.OnceValue(func() *machineNames {
	names := &machineNames{hosts: readFile("/etc/hosts"), resolver: readFile("/etc/resolv.conf")}
	names.hostname, _ = os.Hostname()   // without a name, the machine is still localhost
	assigned, _ := net.InterfaceAddrs() // the loopback addresses count in any case
	for _, a := range assigned {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			names.addresses = append(names.addresses, prefix.Addr())
		}
	}
	return names
})

var loopbacks = []netip.Addr{netip.AddrFrom4([4]byte{127, 0, 0, 1}), netip.IPv6Loopback()}

// resolve returns the addresses of this machine that a host name or an IP address stands for.
func (n *machineNames) resolve(host string) []netip.Addr {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	address, notAnAddress := netip.ParseAddr(host)
	address = address.Unmap().WithZone("")
	switch {
	case address == netip.IPv4Unspecified():
		return loopbacks[:1]
	case address == netip.IPv6Unspecified(), host == "localhost", strings.HasSuffix(host, ".localhost"):
		return loopbacks
	case notAnAddress == nil:
		return n.ownAmong([]netip.Addr{address})
	}
	listed := n.listedAs(host)
	if listed == nil && strings.EqualFold(host, n.hostname) { // as systemd resolves it
		return n.addresses
	}
	return n.ownAmong(listed)
}

func (n *machineNames) ownAmong(addresses []netip.Addr) []netip.Addr {
	return slices.DeleteFunc(addresses, func(a netip.Addr) bool { return !a.IsLoopback() && !slices.Contains(n.addresses, a) })
}

// listedAs returns the addresses that the file hosts has for a name in lower case.
func (n *machineNames) listedAs(name string) (addresses []netip.Addr) {
	for line := range strings.Lines(strings.ToLower(n.hosts)) {
		entry, _, _ := strings.Cut(line, "#")
		words := strings.Fields(entry)
		if len(words) < 2 || !slices.Contains(words[1:], name) {
			continue
		}
		if address, err := netip.ParseAddr(words[0]); err == nil {
			addresses = append(addresses, address.WithZone(""))
		}
	}
	return addresses
}

func (n *machineNames) isNameServer(address netip.Addr, port int) bool {
	const dnsPort = 53
	if port != dnsPort {
		return false
	}
	for line := range strings.Lines(n.resolver) {
		if words := strings.Fields(line); len(words) >= 2 && words[0] == "nameserver" && words[1] == address.String() {
			return true
		}
	}
	return false
}
