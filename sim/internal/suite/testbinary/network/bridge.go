package network

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Bridge joins the in-memory network and the real loopback interface while programs run. It lets helm reach the simulated
// API server, and git reach an httptest server. It uses system calls, because package net leads to the in-memory network.
type Bridge struct {
	host    journal.Remarker
	network *LoopbackNetwork
	// sockets holds a real listening socket for each in-memory listener, by port, or -1 if there can be none. It is nil
	// while the bridge is closed.
	sockets map[int]int
	// Connections counts the open connections from programs.
	Connections int
	// IsUsed reports that either side has tried to connect since the bridge was opened.
	IsUsed bool
	// wasOpened reports that the suite has started a program, which may have left a server behind.
	wasOpened bool
	// machine is nil unless the suite has a network namespace of its own.
	machine *wire.MachineNetwork
}

// NewBridge returns a closed bridge. Only an isolated suite may connect to real ports, because on the host's loopback
// interface such a port could belong to the user's cluster.
func NewBridge(h journal.Remarker, n *LoopbackNetwork, isolated bool, machine wire.MachineNetwork) *Bridge {
	b := &Bridge{host: h, network: n}
	if isolated {
		b.machine = &machine
	}
	n.dialProgram = func(ip net.IP, port int) net.Conn {
		if !b.wasOpened {
			return nil
		}
		if !isolated || b.sockets == nil || areDistinct(ip, loopback) {
			h.Remark(wire.ProgramPort, (&net.TCPAddr{IP: ip, Port: port}).String())
			return nil
		}
		b.IsUsed = true
		fd, err := newSocket(syscall.AF_INET, func(fd int) error { return syscall.Connect(fd, socketAddress(port)) })
		if err != nil {
			return nil
		}
		return &conn{os.NewFile(uintptr(fd), "socket"), clientAddress, &net.TCPAddr{IP: loopback, Port: port}}
	}
	return b
}

// Open makes the real sockets match the in-memory listeners.
func (b *Bridge) Open() {
	b.wasOpened = true
	b.network.holdsRealPorts = b.machine == nil
	if b.machine != nil {
		b.network.programs.start(*b.machine, b.network.usedPaths)
	}
	if b.sockets == nil {
		b.sockets = map[int]int{}
	}
	for port, fd := range b.sockets {
		if !b.network.Open[port] {
			syscall.Close(fd)
			delete(b.sockets, port)
		}
	}
	for port := range b.network.Open {
		if _, has := b.sockets[port]; has {
			continue
		}
		fd, err := newSocket(syscall.AF_INET, func(fd int) error {
			_ = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1) // on failure, Bind may fail
			if err := syscall.Bind(fd, socketAddress(port)); err != nil {
				return err
			}
			return syscall.Listen(fd, syscall.SOMAXCONN)
		})
		b.sockets[port] = fd
		if err != nil {
			go b.host.Remark(wire.PortTaken, fmt.Sprintf("%d (%v)", port, err))
		}
	}
}

// Close closes the real sockets.
func (b *Bridge) Close() {
	for _, fd := range b.sockets {
		syscall.Close(fd)
	}
	b.sockets = nil
	b.IsUsed = false
	b.network.holdsRealPorts = false
}

// Accept forwards the connections that programs have opened.
func (b *Bridge) Accept() {
	b.Open()
	b.network.programs.collect()
	for port, socket := range b.sockets {
		fd, _, err := syscall.Accept(socket)
		if err != nil {
			continue
		}
		syscall.CloseOnExec(fd)
		_ = syscall.SetNonblock(fd, true) // fails only for a bad descriptor
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
		b.IsUsed = true
		b.Connections++
		go func() {
			b.forward(&conn{stream: os.NewFile(uintptr(fd), "socket")}, port)
			b.Connections--
		}()
	}
}

// forward copies data in both directions until either side closes its connection.
func (b *Bridge) forward(program net.Conn, port int) {
	defer program.Close()
	suite, err := b.network.dialInMemory(context.Background(), "tcp", "localhost:"+strconv.Itoa(port))
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(suite, program)
		suite.Close()
	}()
	_, _ = io.Copy(program, suite)
}

// newSocket returns a stream socket that does not block, or -1 if setUp fails.
func newSocket(family int, setUp func(fd int) error) (int, error) {
	fd, err := syscall.Socket(family, syscall.SOCK_STREAM, 0)
	if err != nil {
		return -1, err
	}
	syscall.CloseOnExec(fd)
	err = setUp(fd)
	if err == nil {
		err = syscall.SetNonblock(fd, true)
	}
	if err != nil {
		syscall.Close(fd)
		return -1, err
	}
	return fd, nil
}

func socketAddress(port int) syscall.Sockaddr {
	return &syscall.SockaddrInet4{Port: port, Addr: [4]byte(loopback.To4())}
}

var clientAddress = &net.TCPAddr{IP: loopback, Port: 65000}

// A conn gives the file of a real socket its addresses.
type conn struct {
	stream
	local, remote net.Addr
}

// A stream is what a net.Conn and an os.File have in common.
type stream interface {
	io.ReadWriteCloser
	SetDeadline(time.Time) error
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

func (c *conn) LocalAddr() net.Addr  { return c.local }
func (c *conn) RemoteAddr() net.Addr { return c.remote }
