package pod

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

//go:linkname unlinkHook net.vmreplayUnlink
var unlinkHook func(path string)

// unixSockets gives a suite's Unix listeners their files. The connections stay in memory. As in the kernel, a listener
// belongs to the inode of its file, so a link or a new name leads to the listener, and a removed name does not.
type unixSockets struct {
	network *network.Network
	// files is nil unless the suite writes to private copies.
	files *mounts
	// listeners holds the latest listener of each socket. It may be closed.
	listeners map[socketID]*network.Listener
	opened    int
}

// A socketID is either an abstract name or a file.
type socketID struct {
	abstract      string
	device, inode uint64
}

// installSuiteSockets sets the hooks for listeners and connections, which leave all but Unix sockets to the network.
func installSuiteSockets(n *network.Network, files *mounts) {
	u := &unixSockets{network: n, files: files, listeners: map[socketID]*network.Listener{}}
	network.ListenHook = u.listen
	network.DialHook = u.dial
	unlinkHook = u.unlink
}

func isAbstract(name string) bool {
	return strings.HasPrefix(name, "@") || strings.HasPrefix(name, "\x00")
}

func (u *unixSockets) hostPath(use int, name string) string {
	if u.files == nil {
		return name
	}
	return u.files.path(use, name)
}

func (u *unixSockets) identify(name string) (socketID, error) {
	if isAbstract(name) {
		return socketID{abstract: name[1:]}, nil
	}
	var info syscall.Stat_t
	if err := syscall.Stat(u.hostPath(useRead, name), &info); err != nil {
		return socketID{}, err
	}
	if info.Mode&syscall.S_IFMT != syscall.S_IFSOCK {
		return socketID{}, syscall.ECONNREFUSED
	}
	return socketID{device: uint64(info.Dev), inode: info.Ino}, nil //nolint:unconvert // the type differs on macOS
}

// listenerAt returns the open listener of a name, or the error of connect(2).
func (u *unixSockets) listenerAt(name string) (*network.Listener, error) {
	id, err := u.identify(name)
	if err != nil {
		return nil, err
	}
	l := u.listeners[id]
	if l == nil || !l.IsOpen() {
		return nil, syscall.ECONNREFUSED
	}
	return l, nil
}

func (u *unixSockets) dial(ctx context.Context, kind, name string) (net.Conn, error) {
	if kind != "unix" {
		return u.network.Dial(ctx, kind, name)
	}
	l, err := u.listenerAt(name)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: kind, Addr: &net.UnixAddr{Name: name, Net: kind}, Err: os.NewSyscallError("connect", err)}
	}
	return l.Connect(ctx)
}

func (u *unixSockets) listen(kind, name string) (net.Listener, error) {
	if kind != "unix" {
		return u.network.Listen(kind, name)
	}
	u.opened++
	automaticName := fmt.Sprintf("@%05x", u.opened)
	address := &net.UnixAddr{Name: cmp.Or(name, automaticName), Net: kind}
	id, err := u.bind(address.Name)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: kind, Addr: address, Err: os.NewSyscallError("bind", err)}
	}
	l, err := u.network.ListenAs(automaticName, address) // two open listeners may have had the same path
	if err != nil {
		return nil, err
	}
	u.listeners[id] = l
	return l, nil
}

// bind takes a name, or returns the error of bind(2).
func (u *unixSockets) bind(name string) (socketID, error) {
	if isAbstract(name) {
		if _, err := u.listenerAt(name); err == nil {
			return socketID{}, syscall.EADDRINUSE
		}
		return u.identify(name)
	}
	// A write to a private copy would create the missing folders.
	if err := syscall.Stat(u.hostPath(useRead, filepath.Dir(name)), new(syscall.Stat_t)); err != nil {
		return socketID{}, err
	}
	if view.IsInView() {
		u.removeForeign(name)
	}
	if err := makeSocketFile(u.hostPath(useWriteEntry, name)); err != nil {
		return socketID{}, err
	}
	filewatch.FileChanges.Add(1)
	if u.files != nil {
		u.hideOnHost(name)
	}
	return u.identify(name)
}

// removeForeign removes from a view the socket that a plain run of the same suite may have at a path. The host keeps it.
func (u *unixSockets) removeForeign(name string) {
	if id, err := u.identify(name); err == nil && u.listeners[id] == nil {
		_ = syscall.Unlink(name) // on failure, the address is in use
	}
}

// hideOnHost hides the socket that a plain run of the same suite may have at a path. That socket would appear when the
// private one is removed.
func (u *unixSockets) hideOnHost(name string) {
	entry, ok := u.files.followLinks(u.files.absolute(name), false)
	if ok && !u.files.isHidden(entry.name) {
		u.files.hidden = append(u.files.hidden, entry.name)
	}
}

func (u *unixSockets) unlink(name string) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	_ = syscall.Unlink(u.hostPath(useWriteEntry, name)) // package net ignores the error too
	filewatch.FileChanges.Add(1)
}

// makeSocketFile creates a socket on which nobody listens. It binds the socket from within its folder, because an address
// holds only about 100 bytes, and a suite's temporary folder and private copies have longer paths than under go test.
// No other goroutine of the suite runs meanwhile.
func makeSocketFile(hostPath string) error {
	socket, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(socket)
	workingDir, err := syscall.Open(".", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(workingDir)
	folder, base := filepath.Split(hostPath)
	if err := syscall.Chdir(cmp.Or(folder, ".")); err != nil {
		return err
	}
	err = syscall.Bind(socket, &syscall.SockaddrUnix{Name: "./" + base})
	return cmp.Or(err, syscall.Fchdir(workingDir))
}
