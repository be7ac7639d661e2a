package network

import (
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// programAttempts notices what started programs try to reach. They share the suite's network namespace, so nothing here touches
// the network of the real machine.
//
//   - For TCP and UDP, taps read the packets with which the kernel refuses a program. They occupy no port.
//   - The kernel refuses a Unix socket without a trace, so decoys take the names of those that the programs cannot reach.
type programAttempts struct {
	log       *refusalLog
	isStarted bool
	taps      []tap
	decoys    []decoy
}

// A decoy listens in place of a Unix socket of the real machine, and closes each connection.
type decoy struct {
	descriptor int
	name       string
}

// start needs a process with a network namespace of its own. ownPaths holds the Unix sockets of the suite itself.
func (p *programAttempts) start(machine wire.MachineNetwork, ownPaths map[string]bool) {
	if p.isStarted {
		return
	}
	p.isStarted = true
	p.taps = openTaps(machine.Addresses)
	for _, name := range machine.UnixListeners {
		if ownPaths[name] {
			continue
		}
		if descriptor, isOpen := openDecoy(name); isOpen {
			p.decoys = append(p.decoys, decoy{descriptor: descriptor, name: name})
		}
	}
}

// openDecoy leaves out the sockets that programs do reach. An abstract name belongs to a network namespace, whereas a file is
// out of reach only in a view, where its replacement is private.
func openDecoy(name string) (descriptor int, isOpen bool) {
	if !strings.HasPrefix(name, "@") {
		var info syscall.Stat_t
		isSocket := syscall.Lstat(name, &info) == nil && info.Mode&syscall.S_IFMT == syscall.S_IFSOCK
		if !view.IsInView() || !isSocket || syscall.Unlink(name) != nil {
			return -1, false
		}
	}
	descriptor, err := newSocket(syscall.AF_UNIX, func(fd int) error {
		if err := syscall.Bind(fd, &syscall.SockaddrUnix{Name: name}); err != nil {
			return err
		}
		return syscall.Listen(fd, syscall.SOMAXCONN)
	})
	return descriptor, err == nil
}

// collect enters the attempts since its last call into the log. It never waits.
func (p *programAttempts) collect() {
	for _, t := range p.taps {
		t.drain(p.log)
	}
	for _, d := range p.decoys {
		for {
			connection, _, err := syscall.Accept(d.descriptor)
			if err != nil {
				break
			}
			syscall.Close(connection)
			p.log.refuseUnix(d.name)
		}
	}
}
