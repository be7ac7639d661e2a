package goroot

// podEdits let a program's own main function run as in a pod, whichever libraries it uses: they
// redirect its files, give it an in-memory network and intercept its exit. The hooks are nil unless
// lockstep.Main sets them, and with nil hooks the standard library behaves as usual.
var podEdits = []edit{
	{"net/http/roundtrip.go", "\nfunc (t *Transport) RoundTrip(req *Request) (*Response, error) {\n", "\nfunc (t *Transport) RoundTrip(req *Request) (*Response, error) {\n\tif vmreplayAnswer != nil {\n\t\tif by := vmreplayAnswer(req); by != nil {\n\t\t\treturn by.RoundTrip(req)\n\t\t}\n\t}\n"},
	{"net/dial.go", "\nfunc (lc *ListenConfig) Listen(ctx context.Context, network, address string) (Listener, error) {\n", "\nfunc (lc *ListenConfig) Listen(ctx context.Context, network, address string) (Listener, error) {\n\tif vmreplayListen != nil {\n\t\treturn asTCPListener(vmreplayListen(network, address))\n\t}\n"},
	// Programs assume that a TCP listener is a *TCPListener, and some call AcceptTCP for a
	// *TCPConn. Accept returns the in-memory connection itself, because gRPC would read directly
	// from the socket of a *TCPConn.
	{"net/tcpsock.go", "\nfunc (l *TCPListener) Accept() (Conn, error) {\n", "\nfunc (l *TCPListener) Accept() (Conn, error) {\n\tif l.ok() && l.fd.listener != nil {\n\t\treturn l.fd.listener.Accept()\n\t}\n"},
	{"net/fd_posix.go", "\ntype netFD struct {\n", "\ntype netFD struct {\n\tlistener Listener\n\tconn Conn\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) Close() error {\n", "\nfunc (fd *netFD) Close() error {\n\tif fd.conn != nil {\n\t\treturn fd.conn.Close()\n\t}\n\tif fd.listener != nil {\n\t\treturn fd.listener.Close()\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) shutdown(how int) error {\n", "\nfunc (fd *netFD) shutdown(how int) error {\n\tif fd.conn != nil {\n\t\treturn fd.podShutdown(how)\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) Read(p []byte) (n int, err error) {\n", "\nfunc (fd *netFD) Read(p []byte) (n int, err error) {\n\tif fd.conn != nil {\n\t\treturn fd.conn.Read(p)\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) Write(p []byte) (nn int, err error) {\n", "\nfunc (fd *netFD) Write(p []byte) (nn int, err error) {\n\tif fd.conn != nil {\n\t\treturn fd.conn.Write(p)\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) SetDeadline(t time.Time) error {\n", "\nfunc (fd *netFD) SetDeadline(t time.Time) error {\n\tif fd.conn != nil {\n\t\treturn fd.conn.SetDeadline(t)\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) SetReadDeadline(t time.Time) error {\n", "\nfunc (fd *netFD) SetReadDeadline(t time.Time) error {\n\tif fd.conn != nil {\n\t\treturn fd.conn.SetReadDeadline(t)\n\t}\n"},
	{"net/fd_posix.go", "\nfunc (fd *netFD) SetWriteDeadline(t time.Time) error {\n", "\nfunc (fd *netFD) SetWriteDeadline(t time.Time) error {\n\tif fd.conn != nil {\n\t\treturn fd.conn.SetWriteDeadline(t)\n\t}\n"},
	{"net/fd_unix.go", "\nfunc (fd *netFD) accept() (netfd *netFD, err error) {\n", "\nfunc (fd *netFD) accept() (netfd *netFD, err error) {\n\tif fd.listener != nil {\n\t\treturn acceptedFD(fd.listener.Accept())\n\t}\n"},
	{"net/tcpsock_posix.go", "\nfunc (c *TCPConn) readFrom(r io.Reader) (int64, error) {\n", "\nfunc (c *TCPConn) readFrom(r io.Reader) (int64, error) {\n\tif c.fd.conn != nil {\n\t\treturn genericReadFrom(c, r)\n\t}\n"},
	{"net/tcpsock_posix.go", "\nfunc (c *TCPConn) writeTo(w io.Writer) (int64, error) {\n", "\nfunc (c *TCPConn) writeTo(w io.Writer) (int64, error) {\n\tif c.fd.conn != nil {\n\t\treturn genericWriteTo(c, w)\n\t}\n"},
	{"internal/poll/fd_unix.go", "\ntype FD struct {\n", "\ntype FD struct {\n\tInMemory bool // socket options are ignored\n"},
	{"internal/poll/sockopt.go", "\nfunc (fd *FD) SetsockoptInt(level, name, arg int) error {\n", "\nfunc (fd *FD) SetsockoptInt(level, name, arg int) error {\n\tif fd.InMemory {\n\t\treturn nil\n\t}\n"},
	{"internal/poll/sockopt.go", "\nfunc (fd *FD) SetsockoptLinger(level, name int, l *syscall.Linger) error {\n", "\nfunc (fd *FD) SetsockoptLinger(level, name int, l *syscall.Linger) error {\n\tif fd.InMemory {\n\t\treturn nil\n\t}\n"},
	{"net/tcpsock.go", "\nfunc (c *TCPConn) SyscallConn() (syscall.RawConn, error) {\n", "\nfunc (c *TCPConn) SyscallConn() (syscall.RawConn, error) {\n\tif c.ok() && c.fd.conn != nil {\n\t\treturn nil, syscall.EINVAL\n\t}\n"},
	{"net/dial.go", "\nfunc (d *Dialer) DialContext(ctx context.Context, network, address string) (Conn, error) {\n", "\nfunc (d *Dialer) DialContext(ctx context.Context, network, address string) (Conn, error) {\n\tif vmreplayDial != nil {\n\t\treturn vmreplayDial(ctx, network, address)\n\t}\n"},
	{"net/lookup.go", "\nfunc (r *Resolver) lookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {\n", "\nfunc (r *Resolver) lookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {\n\tif vmreplayLookup != nil {\n\t\treturn vmreplayLookup(host)\n\t}\n"},
	{"net/lookup.go", "\nfunc (r *Resolver) LookupHost(ctx context.Context, host string) (addrs []string, err error) {\n", "\nfunc (r *Resolver) LookupHost(ctx context.Context, host string) (addrs []string, err error) {\n\tif vmreplayLookup != nil {\n\t\treturn vmreplayLookupHost(host)\n\t}\n"},
	// DNS lookups of anything but addresses find no records.
	{"net/dnsclient_unix.go", "\nfunc (r *Resolver) lookup(ctx context.Context, name string, qtype dnsmessage.Type, conf *dnsConfig) (dnsmessage.Parser, string, error) {\n", "\nfunc (r *Resolver) lookup(ctx context.Context, name string, qtype dnsmessage.Type, conf *dnsConfig) (dnsmessage.Parser, string, error) {\n\tif vmreplayLookup != nil {\n\t\treturn dnsmessage.Parser{}, \"\", newDNSError(errNoSuchHost, name, \"\")\n\t}\n"},
	{"database/sql/sql.go", "\nfunc OpenDB(c driver.Connector) *DB {\n", "\nfunc OpenDB(c driver.Connector) *DB {\n\tif vmreplayDatabase != nil {\n\t\tc = vmreplayDatabase(c)\n\t}\n"},
	{"os/file.go", "\nfunc OpenFile(name string, flag int, perm FileMode) (*File, error) {\n", "\nfunc OpenFile(name string, flag int, perm FileMode) (*File, error) {\n\tname = podOpenPath(name, flag)\n"},
	{"os/file.go", "\nfunc openDir(name string) (*File, error) {\n", "\nfunc openDir(name string) (*File, error) {\n\tname = podPath(podRead, name)\n"},
	{"os/file.go", "\nfunc Mkdir(name string, perm FileMode) error {\n", "\nfunc Mkdir(name string, perm FileMode) error {\n\tname = podPath(podWriteEntry, name)\n"},
	{"os/file.go", "\nfunc Rename(oldpath, newpath string) error {\n", "\nfunc Rename(oldpath, newpath string) error {\n\toldpath, newpath = podPath(podWriteEntry, oldpath), podPath(podWriteEntry, newpath)\n"},
	{"os/file.go", "\nfunc Readlink(name string) (string, error) {\n", "\nfunc Readlink(name string) (string, error) {\n\tname = podPath(podReadEntry, name)\n"},
	{"os/path.go", "\nfunc RemoveAll(path string) error {\n", "\nfunc RemoveAll(path string) error {\n\tpath = podPath(podWriteEntry, path)\n"},
	{"os/file_unix.go", "\nfunc Remove(name string) error {\n", "\nfunc Remove(name string) error {\n\tname = podPath(podWriteEntry, name)\n"},
	{"os/file_unix.go", "\nfunc Truncate(name string, size int64) error {\n", "\nfunc Truncate(name string, size int64) error {\n\tname = podPath(podWrite, name)\n"},
	{"os/file_unix.go", "\nfunc Link(oldname, newname string) error {\n", "\nfunc Link(oldname, newname string) error {\n\toldname, newname = podPath(podWriteEntry, oldname), podPath(podWriteEntry, newname)\n"},
	{"os/file_unix.go", "\nfunc Symlink(oldname, newname string) error {\n", "\nfunc Symlink(oldname, newname string) error {\n\tnewname = podPath(podWriteEntry, newname)\n"},
	{"os/file_posix.go", "\nfunc chmod(name string, mode FileMode) error {\n", "\nfunc chmod(name string, mode FileMode) error {\n\tname = podPath(podWrite, name)\n"},
	{"os/file_posix.go", "\nfunc Chown(name string, uid, gid int) error {\n", "\nfunc Chown(name string, uid, gid int) error {\n\tname = podPath(podWrite, name)\n"},
	{"os/file_posix.go", "\nfunc Lchown(name string, uid, gid int) error {\n", "\nfunc Lchown(name string, uid, gid int) error {\n\tname = podPath(podWriteEntry, name)\n"},
	{"os/file_posix.go", "\nfunc Chtimes(name string, atime time.Time, mtime time.Time) error {\n", "\nfunc Chtimes(name string, atime time.Time, mtime time.Time) error {\n\tname = podPath(podWrite, name)\n"},
	{"os/stat.go", "\nfunc Stat(name string) (FileInfo, error) {\n", "\nfunc Stat(name string) (FileInfo, error) {\n\tname = podPath(podRead, name)\n"},
	{"os/stat.go", "\nfunc Lstat(name string) (FileInfo, error) {\n", "\nfunc Lstat(name string) (FileInfo, error) {\n\tname = podPath(podReadEntry, name)\n"},
	{"os/file.go", "\nfunc (f *File) Write(b []byte) (n int, err error) {\n", "\nfunc (f *File) Write(b []byte) (n int, err error) {\n\tif vmreplayPrint != nil && (f == Stdout || f == Stderr) {\n\t\tvmreplayPrint(b)\n\t\treturn len(b), nil\n\t}\n"},
	{"syscall/syscall_linux.go", "\nfunc Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n", "\nfunc Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n\tif trap == SYS_INOTIFY_ADD_WATCH && vmreplayWatched != nil {\n\t\ta2 = hostWatchPath(a2)\n\t}\n"},
	{"internal/poll/fd_unix.go", "\nfunc (fd *FD) Read(p []byte) (int, error) {\n", "\nfunc (fd *FD) Read(p []byte) (int, error) {\n\tif vmreplayReads != nil && fd.isFile && fd.pd.pollable() {\n\t\tvmreplayReads(fd.Sysfd)\n\t}\n"},
	{"os/sys.go", "\treturn hostname()\n", "\tif name := Getenv(\"VMREPLAY_HOSTNAME\"); name != \"\" {\n\t\treturn name, nil\n\t}\n\tif vmreplayMounted != nil || vmreplayPath != nil {\n\t\treturn \"pod\", nil\n\t}\n\treturn hostname()\n"},
	{"os/proc.go", "\nfunc Exit(code int) {\n", "\nfunc Exit(code int) {\n\tif vmreplayExit != nil {\n\t\tvmreplayExit(code)\n\t}\n"},
	{"os/proc.go", "\tArgs = runtime_args()\n", "\tArgs = podArguments(runtime_args())\n"},
	{"testing/testing.go", "\t// TestMain may have already called flag.Parse.\n", "\tparseTestFlags()\n"},
	// The real Notify starts a goroutine that never counts as blocked.
	{"os/signal/signal.go", "\t\tpanic(\"os/signal: Notify using nil channel\")\n\t}\n", "\t\tpanic(\"os/signal: Notify using nil channel\")\n\t}\n\tif vmreplayNoSignals {\n\t\treturn\n\t}\n"},

	// Every other way to open a socket, such as DialTCP or ListenPacket, ends in this function.
	prepend("net/sock_posix.go", "socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, ctrlCtxFn func(context.Context, string, string, syscall.RawConn) error) (fd *netFD, err error)", "if vmreplayPacket != nil { return podSocket(ctx, net, family, sotype, laddr, raddr) }"),
	prepend("net/ipsock_posix.go", "(p *ipStackCapabilities) probe()", "if vmreplayPacket != nil { p.ipv4Enabled, p.ipv6Enabled, p.ipv4MappedIPv6Enabled = true, true, true; return }"),
	{"net/unixsock_posix.go", " && ln.unlink {\n", " && ln.unlink && ln.fd.listener == nil {\n"},
	prepend("net/udpsock_posix.go", "listenIPv4MulticastUDP(c *UDPConn, ifi *Interface, ip IP) error", "if c.fd.conn != nil { return nil }"),
	prepend("net/udpsock_posix.go", "listenIPv6MulticastUDP(c *UDPConn, ifi *Interface, ip IP) error", "if c.fd.conn != nil { return nil }"),
	inMemory("readFrom(p []byte) (n int, sa syscall.Sockaddr, err error)", "return fd.podReceive(p, nil)"),
	inMemory("readFromInet4(p []byte, from *syscall.SockaddrInet4) (n int, err error)", "n, _, err = fd.podReceive(p, from); return"),
	inMemory("readFromInet6(p []byte, from *syscall.SockaddrInet6) (n int, err error)", "n, _, err = fd.podReceive(p, from); return"),
	inMemory("readMsg(p []byte, oob []byte, flags int) (n, oobn, retflags int, sa syscall.Sockaddr, err error)", "n, sa, err = fd.podReceive(p, nil); return"),
	inMemory("readMsgInet4(p []byte, oob []byte, flags int, sa *syscall.SockaddrInet4) (n, oobn, retflags int, err error)", "n, _, err = fd.podReceive(p, sa); return"),
	inMemory("readMsgInet6(p []byte, oob []byte, flags int, sa *syscall.SockaddrInet6) (n, oobn, retflags int, err error)", "n, _, err = fd.podReceive(p, sa); return"),
	inMemory("writeTo(p []byte, sa syscall.Sockaddr) (n int, err error)", "return fd.podSend(p, sa)"),
	inMemory("writeToInet4(p []byte, sa *syscall.SockaddrInet4) (n int, err error)", "return fd.podSend(p, sa)"),
	inMemory("writeToInet6(p []byte, sa *syscall.SockaddrInet6) (n int, err error)", "return fd.podSend(p, sa)"),
	inMemory("writeMsg(p []byte, oob []byte, sa syscall.Sockaddr) (n int, oobn int, err error)", "n, err = fd.podSend(p, sa); return"),
	inMemory("writeMsgInet4(p []byte, oob []byte, sa *syscall.SockaddrInet4) (n int, oobn int, err error)", "n, err = fd.podSend(p, sa); return"),
	inMemory("writeMsgInet6(p []byte, oob []byte, sa *syscall.SockaddrInet6) (n int, oobn int, err error)", "n, err = fd.podSend(p, sa); return"),
	// These two lookups may use the C library's resolver.
	prepend("net/lookup_unix.go", "(r *Resolver) lookupCNAME(ctx context.Context, name string) (string, error)", "if vmreplayLookup != nil { return podLookupCNAME(name) }"),
	prepend("net/lookup_unix.go", "(r *Resolver) lookupAddr(ctx context.Context, addr string) ([]string, error)", "if vmreplayLookup != nil { return podLookupAddr(addr) }"),
	prepend("net/interface_linux.go", "interfaceTable(ifindex int) ([]Interface, error)", podInterfaces),
	prepend("net/interface_bsd.go", "interfaceTable(ifindex int) ([]Interface, error)", podInterfaces),
	prepend("net/interface_linux.go", "interfaceAddrTable(ifi *Interface) ([]Addr, error)", podAddresses),
	prepend("net/interface_bsd.go", "interfaceAddrTable(ifi *Interface) ([]Addr, error)", podAddresses),
	prepend("net/interface.go", "(ifi *Interface) MulticastAddrs() ([]Addr, error)", "if vmreplayInterfaces != nil && ifi != nil { return nil, nil }"),

	// File watchers look for changes only after a write.
	prepend("os/file_posix.go", "(f *File) write(b []byte) (n int, err error)", "f.countChange()"),
	prepend("os/file_posix.go", "(f *File) pwrite(b []byte, off int64) (n int, err error)", "f.countChange()"),
	prepend("os/file_posix.go", "(f *File) chmod(mode FileMode) error", "f.countChange()"),
	prepend("os/file_posix.go", "(f *File) Truncate(size int64) error", "f.countChange()"),
	prepend("os/file.go", "(f *File) ReadFrom(r io.Reader) (n int64, err error)", "f.countChange()"),

	prepend("os/file.go", "Chdir(dir string) error", "dir = podPath(podRead, dir)"),
	// A file that is open only for reading is the host's, but its mode and owner can be changed.
	prepend("os/file_posix.go", "(f *File) chmod(mode FileMode) error", "if own := f.podCopy(); own != \"\" { return Chmod(own, mode) }"),
	prepend("os/file_posix.go", "(f *File) Chown(uid, gid int) error", "if own := f.podCopy(); own != \"\" { return Chown(own, uid, gid) }"),
	// A Root works on a file descriptor. In a pod, its methods call the functions that take a path.
	prepend("os/root.go", "OpenRoot(name string) (*Root, error)", "if vmreplayPath != nil { return podOpenRoot(name) }"),
	inRoot("OpenRoot(name string) (*Root, error)", "podGet(r, name, podRead, OpenRoot)"),
	inRoot("OpenFile(name string, flag int, perm FileMode) (*File, error)", "podGet(r, name, podRead, func(p string) (*File, error) { return OpenFile(p, flag, perm) })"),
	inRoot("Stat(name string) (FileInfo, error)", "podGet(r, name, podRead, Stat)"),
	inRoot("Lstat(name string) (FileInfo, error)", "podGet(r, name, podReadEntry, Lstat)"),
	inRoot("Readlink(name string) (string, error)", "podGet(r, name, podReadEntry, Readlink)"),
	inRoot("Chmod(name string, mode FileMode) error", "r.podDo(name, podWrite, func(p string) error { return Chmod(p, mode) })"),
	inRoot("Chown(name string, uid, gid int) error", "r.podDo(name, podWrite, func(p string) error { return Chown(p, uid, gid) })"),
	inRoot("Lchown(name string, uid, gid int) error", "r.podDo(name, podWriteEntry, func(p string) error { return Lchown(p, uid, gid) })"),
	inRoot("Chtimes(name string, atime time.Time, mtime time.Time) error", "r.podDo(name, podWrite, func(p string) error { return Chtimes(p, atime, mtime) })"),
	inRoot("Mkdir(name string, perm FileMode) error", "r.podDo(name, podWriteEntry, func(p string) error { return Mkdir(p, perm) })"),
	inRoot("MkdirAll(name string, perm FileMode) error", "r.podDo(name, podWrite, func(p string) error { return MkdirAll(p, perm) })"),
	inRoot("Remove(name string) error", "r.podDo(name, podWriteEntry, Remove)"),
	inRoot("RemoveAll(name string) error", "r.podDo(name, podWriteEntry, RemoveAll)"),
	inRoot("Rename(oldname, newname string) error", "r.podDoBoth(oldname, newname, Rename)"),
	inRoot("Link(oldname, newname string) error", "r.podDoBoth(oldname, newname, Link)"),
	inRoot("Symlink(oldname, newname string) error", "r.podDo(newname, podWriteEntry, func(p string) error { return Symlink(oldname, p) })"),

	prepend("os/exec.go", "(p *Process) Signal(sig Signal) error", "if vmreplaySignal != nil { if err := vmreplaySignal(p.Pid); err != nil { return err } }"),
	prepend("syscall/env_unix.go", "Getenv(key string) (value string, found bool)", "if vmreplayGetenv != nil { vmreplayGetenv(key) }"),
	prepend("syscall/exec_unix.go", "Exec(argv0 string, argv []string, envv []string) (err error)", "if vmreplayExec != nil { if err := vmreplayExec(argv0); err != nil { return err } }"),
	{"syscall/exec_unix.go", "\nfunc forkExec(argv0 string, ", "\nfunc hostForkExec(argv0 string, "},
}

const (
	podInterfaces = "if vmreplayInterfaces != nil { return podInterfaces(ifindex), nil }"
	podAddresses  = "if vmreplayInterfaces != nil { return podAddresses(ifi), nil }"
)

// prepend inserts statements at the start of the function that has the signature.
func prepend(file, signature, statements string) edit {
	start := "\nfunc " + signature + " {\n"
	return edit{file, start, start + "\t" + statements + "\n"}
}

// inMemory makes a method of a socket run the statements if the socket is simulated.
func inMemory(method, statements string) edit {
	return prepend("net/fd_posix.go", "(fd *netFD) "+method, "if fd.conn != nil { "+statements+" }")
}

// inRoot makes a method of os.Root return the result of the call in a pod.
func inRoot(method, call string) edit {
	return prepend("os/root.go", "(r *Root) "+method, "if vmreplayPath != nil { return "+call+" }")
}
