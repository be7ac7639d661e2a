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
