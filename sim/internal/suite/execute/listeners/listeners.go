// Package listeners tells whether this machine listens at an address. It reads the kernel's tables of sockets, and neither
// connects to anything nor asks a name server. Only Linux shows those tables as files, so elsewhere it finds no listener.
package listeners

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Presence is what the machine has at an address.
type Presence int

// The values of Presence.
const (
	// Elsewhere means that the address is not one of this machine, or that no server can have it.
	Elsewhere Presence = iota
	// Vacant means that a connection would be refused.
	Vacant
	// Listening means that a connection would reach a server.
	Listening
	// NameServer means that the machine's resolver asks this address, so that an attempt is a lookup of some name.
	NameServer
)

// A SocketTable holds the listeners of one moment. It reads each of the kernel's tables when it first needs that one.
type SocketTable struct {
	names      *machineNames
	tcp, udp   func() []netip.AddrPort
	unixByName func() []unixListener
}

// NewTable returns the present listeners.
func NewTable() *SocketTable { return newTable(ownNames(), readFile) }

func newTable(names *machineNames, read func(path string) string) *SocketTable {
	return &SocketTable{
		names: names,
		tcp: sync.OnceValue(func() []netip.AddrPort {
			return parseInternet(read("/proc/net/tcp")+read("/proc/net/tcp6"), stateListening)
		}),
		udp: sync.OnceValue(func() []netip.AddrPort {
			return parseInternet(read("/proc/net/udp")+read("/proc/net/udp6"), stateUnconnected)
		}),
		unixByName: sync.OnceValue(func() []unixListener { return parseUnix(read("/proc/net/unix")) }),
	}
}

// readFile returns "" for a missing file, such as a table of IPv6 in a kernel without it.
func readFile(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

// At returns what the machine has at an address.
func (t *SocketTable) At(address wire.SocketAddress) Presence {
	if address.Protocol == wire.Unix {
		return t.atUnix(address.Name)
	}
	targets := t.names.resolve(address.Name)
	if len(targets) == 0 || address.Port == 0 {
		return Elsewhere
	}
	if t.names.isNameServer(targets[0], address.Port) {
		return NameServer
	}
	table := t.tcp
	if address.Protocol == wire.UDP {
		table = t.udp
	}
	for _, listener := range table() {
		takes := func(target netip.Addr) bool { return accepts(listener.Addr(), target) }
		if int(listener.Port()) == address.Port && slices.ContainsFunc(targets, takes) {
			return Listening
		}
	}
	return Vacant
}

// IsTaken reports whether a listener of the machine keeps another one from a TCP address. The name "" stands for all addresses.
func (t *SocketTable) IsTaken(address wire.SocketAddress) bool {
	if address.Name != "" {
		return t.At(address) == Listening
	}
	return slices.ContainsFunc(t.tcp(), func(listener netip.AddrPort) bool { return int(listener.Port()) == address.Port })
}

// accepts reports whether a socket that is bound to one address gets what is sent to an address of this machine. The wildcard of
// IPv6 covers IPv4 too, unless the socket has an option that the table does not show.
func accepts(bound, target netip.Addr) bool {
	switch bound {
	case netip.IPv6Unspecified():
		return true
	case netip.IPv4Unspecified():
		return target.Is4()
	}
	return bound == target
}

func (t *SocketTable) atUnix(name string) Presence {
	if strings.HasPrefix(name, "@") {
		return presenceOf(slices.ContainsFunc(t.unixByName(), func(l unixListener) bool { return l.name == name }))
	}
	file, err := os.Stat(name)
	if err != nil {
		return Vacant
	}
	if file.Mode().Type() != os.ModeSocket {
		return Elsewhere
	}
	// The table lacks a socket that a container has got from outside, as it gets Docker's.
	return presenceOf(isMountPoint(name) || slices.ContainsFunc(t.unixByName(), func(l unixListener) bool { return l.mayHave(file) }))
}

func presenceOf(listens bool) Presence {
	if listens {
		return Listening
	}
	return Vacant
}

// mayHave reports whether a socket's file is that of the listener. The table has the name as the server has given it, so of a
// relative name only the last element can be compared.
func (l unixListener) mayHave(file os.FileInfo) bool {
	if !filepath.IsAbs(l.name) {
		return filepath.Base(l.name) == file.Name()
	}
	own, err := os.Stat(l.name)
	return err == nil && os.SameFile(own, file)
}

// Network describes the machine as it was at the first call.
var Network = sync.OnceValue(func() (network wire.MachineNetwork) {
	for _, address := range ownNames().addresses {
		if address.IsGlobalUnicast() {
			network.Addresses = append(network.Addresses, address.String())
		}
	}
	for _, l := range NewTable().unixByName() {
		isReachable := filepath.IsAbs(l.name) || strings.HasPrefix(l.name, "@")
		if l.isStream && isReachable {
			network.UnixListeners = append(network.UnixListeners, l.name)
		}
	}
	return network
})
