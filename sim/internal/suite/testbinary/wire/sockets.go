package wire

// A SocketProtocol says in which of the kernel's tables a socket is.
type SocketProtocol string

// The values of SocketProtocol.
const (
	TCP  SocketProtocol = "tcp"
	UDP  SocketProtocol = "udp"
	Unix SocketProtocol = "unix"
)

// A SocketAddress is an address to which a suite or one of its programs has tried to connect or to send.
type SocketAddress struct {
	Protocol SocketProtocol
	// Name is a host name or an IP address. For a Unix socket it is an absolute path, or an abstract name that begins with @.
	Name string
	Port int `json:",omitempty"`
}

// SocketNews is what has happened in a suite's network since the last GuestEvent.
type SocketNews struct {
	// Refused holds the addresses at which the suite's own network had no listener.
	Refused []SocketAddress `json:",omitempty"`
	// Served holds the TCP ports that were refused earlier, and on which the suite or one of its programs listens by now.
	Served []int `json:",omitempty"`
	// Bound holds the TCP addresses at which the suite has asked to listen, with a port of its own choice. The Name of one that
	// stands for all addresses is "".
	Bound []SocketAddress `json:",omitempty"`
	// Connections holds remarks of the kinds OwnConn and LibraryConn.
	Connections []Remark `json:",omitempty"`
}

// MachineNetwork is what a binary must know of the real machine to notice what its programs try to reach there.
type MachineNetwork struct {
	// Addresses are those of the interfaces other than the loopback.
	Addresses []string
	// UnixListeners holds the names of the listening Unix sockets of the type SOCK_STREAM, in the form of SocketAddress.Name.
	UnixListeners []string
}

// The kinds of Remark that the host makes for SocketNews.Refused. The subject is an address of the real machine.
const (
	// HiddenListener says that the machine listens at the address, so that go test would have reached it.
	HiddenListener RemarkKind = "hidden-listener"
	// NoListener says that go test would have been refused too, for as long as no server starts there.
	NoListener RemarkKind = "no-listener"
)

// BusyPort is the kind of Remark that the host makes for an address of SocketNews.Bound that a listener of the real machine has.
const BusyPort RemarkKind = "busy-port"

// The kinds of Remark about the types of simulated connections.
const (
	// OwnConn says that the user's code has dialed or accepted a connection. The subject is the type that package net would have
	// returned, such as *net.TCPConn.
	OwnConn RemarkKind = "own-conn"
	// LibraryConn is the like for a library, which may pass the connection to a callback. Only a suite without a cluster reports it.
	LibraryConn RemarkKind = "library-conn"
	// ConnTypeCheck comes from the host. It names a line of the user's that may have asked such a connection for its type.
	ConnTypeCheck RemarkKind = "conn-type-check"
)
