package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var memorySockets = &patch.Patch{
	Name:      "memory-sockets",
	Purpose:   "gives the program a network in memory, whichever libraries it uses",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("net/fd_posix.go", "netFD").AddFields(`
			listener Listener
			conn Conn`),
		patch.Func("net/dial.go", "ListenConfig.Listen").Prepend(`
			if vmreplayListen != nil {
				return asStandardListener(vmreplayListen(network, address))
			}`),
		patch.Func("net/dial.go", "Dialer.DialContext").Prepend(`
			if vmreplayDial != nil {
				return vmreplayDial(ctx, network, address)
			}`),
		// Every other way to open a socket, such as DialTCP or ListenPacket, ends in this function.
		patch.Func("net/sock_posix.go", "socket").Prepend(`
			if vmreplayPacket != nil {
				return podSocket(ctx, net, family, sotype, laddr, raddr)
			}`),
		// Programs assume that a TCP listener is a *TCPListener, and some call AcceptTCP for a *TCPConn. Accept returns the in-
		// memory connection itself, because gRPC would read directly from the socket of a *TCPConn.
		patch.Func("net/tcpsock.go", "TCPListener.Accept").Prepend(`
			if l.ok() && l.fd.listener != nil {
				return l.fd.listener.Accept()
			}`),
		// An assertion that such a connection is a *TCPConn therefore panics.
		patch.Func("runtime/iface.go", "panicdottypeE").Prepend(`reportBadAssertion(have, want)`),
		patch.Func("net/tcpsock_posix.go", "TCPConn.readFrom").Prepend(`
			if c.fd.conn != nil {
				return genericReadFrom(c, r)
			}`),
		patch.Func("net/tcpsock_posix.go", "TCPConn.writeTo").Prepend(`
			if c.fd.conn != nil {
				return genericWriteTo(c, w)
			}`),
		patch.Func("net/tcpsock.go", "TCPConn.SyscallConn").Prepend(`
			if c.ok() && c.fd.conn != nil {
				c.fd.pfd.NeedsDescriptor("SyscallConn")
				return nil, syscall.EINVAL
			}`),
		patch.Func("net/fd_unix.go", "netFD.accept").Prepend(`
			if fd.listener != nil {
				return acceptedFD(fd.listener.Accept())
			}`),
		patch.Func("net/fd_posix.go", "netFD.Close").Prepend(`
			if fd.conn != nil {
				return fd.conn.Close()
			}
			if fd.listener != nil {
				return fd.listener.Close()
			}`),
		inMemory("shutdown", `return fd.podShutdown(how)`),
		inMemory("Read", `return fd.conn.Read(p)`),
		inMemory("Write", `return fd.conn.Write(p)`),
		inMemory("SetDeadline", `return fd.conn.SetDeadline(t)`),
		inMemory("SetReadDeadline", `return fd.conn.SetReadDeadline(t)`),
		inMemory("SetWriteDeadline", `return fd.conn.SetWriteDeadline(t)`),
		inMemory("readFrom", `return fd.podReceive(p, nil)`),
		inMemory("readFromInet4", `
			n, _, err = fd.podReceive(p, from)
			return`),
		inMemory("readFromInet6", `
			n, _, err = fd.podReceive(p, from)
			return`),
		inMemory("readMsg", `
			n, sa, err = fd.podReceive(p, nil)
			return`),
		inMemory("readMsgInet4", `
			n, _, err = fd.podReceive(p, sa)
			return`),
		inMemory("readMsgInet6", `
			n, _, err = fd.podReceive(p, sa)
			return`),
		inMemory("writeTo", `return fd.podSend(p, sa)`),
		inMemory("writeToInet4", `return fd.podSend(p, sa)`),
		inMemory("writeToInet6", `return fd.podSend(p, sa)`),
		inMemory("writeMsg", `
			n, err = fd.podSend(p, sa)
			return`),
		inMemory("writeMsgInet4", `
			n, err = fd.podSend(p, sa)
			return`),
		inMemory("writeMsgInet6", `
			n, err = fd.podSend(p, sa)
			return`),
		// Listen returns a *UnixListener too, for the sake of SetUnlinkOnClose.
		patch.Struct("net/unixsock.go", "UnixListener").AddFields(`acceptsUnwrapped bool`),
		patch.Func("net/unixsock.go", "UnixListener.Accept").Prepend(`
			if l.ok() && l.acceptsUnwrapped {
				return l.fd.listener.Accept()
			}`),
		patch.Func("net/unixsock_posix.go", "UnixListener.close").Replace(`syscall.Unlink(`, `ln.fd.unlink(`),
		// A socket in memory supports both IP versions, and ignores options.
		patch.Struct("internal/poll/fd_unix.go", "FD").AddFields(`InMemory bool`),
		patch.Func("internal/poll/sockopt.go", "FD.SetsockoptInt").Prepend(`
			if fd.InMemory {
				return nil
			}`),
		patch.Func("internal/poll/sockopt.go", "FD.SetsockoptLinger").Prepend(`
			if fd.InMemory {
				return nil
			}`),
		// These operations fail without a descriptor.
		patch.Func("internal/poll/fd_unix.go", "FD.Dup").Prepend(`fd.NeedsDescriptor("File")`),
		patch.Func("internal/poll/fd_posix.go", "FD.RawControl").Prepend(`fd.NeedsDescriptor("SyscallConn")`),
		patch.Func("internal/poll/fd_unix.go", "FD.RawRead").Prepend(`fd.NeedsDescriptor("SyscallConn")`),
		patch.Func("internal/poll/fd_unix.go", "FD.RawWrite").Prepend(`fd.NeedsDescriptor("SyscallConn")`),
		patch.Func("internal/poll/fd_poll_runtime.go", "setDeadlineImpl").Prepend(`fd.NeedsDescriptor("SetDeadline of a listener")`),
		patch.Func("net/rawconn.go", "rawConn.Control").Prepend(`
			if c.ok() && c.fd.pfd.InMemory && c.fd.sotype == syscall.SOCK_DGRAM {
				return c.fd.podControl(f)
			}`),
		patch.Func("net/ipsock_posix.go", "ipStackCapabilities.probe").Prepend(`
			if vmreplayPacket != nil {
				p.ipv4Enabled = true
				p.ipv6Enabled = true
				p.ipv4MappedIPv6Enabled = true
				return
			}`),
		patch.Func("net/udpsock_posix.go", "listenIPv4MulticastUDP").Prepend(`
			if c.fd.conn != nil {
				return nil
			}`),
		patch.Func("net/udpsock_posix.go", "listenIPv6MulticastUDP").Prepend(`
			if c.fd.conn != nil {
				return nil
			}`),
	},
	Adds: added(
		"net/vmreplay.go",
		"net/vmreplay_socket.go",
		"runtime/vmreplay_sockets.go",
	),
}

// inMemory makes a method of a socket run some statements if the socket is simulated.
func inMemory(method, statements string) patch.SourceEdit {
	return patch.Func("net/fd_posix.go", "netFD."+method).Prepend("if fd.conn != nil { " + statements + " }")
}
