package realtime

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A SandboxProcess is the supervisor of a sandbox, and the program that it starts.
type SandboxProcess struct {
	cmd     *exec.Cmd
	mu      sync.Mutex // one request at a time on control
	control *net.UnixConn
}

// The requests to the supervisor. It answers each with an error text, or with accepted and the result, if any.
const (
	requestSocket = 's'
	requestStart  = 'r'
	requestCPU    = 'c'
	accepted      = "ok:"
)

// nonRoot is the user and group of the program, as in distroless images.
const nonRoot = 65532

// CreateSandbox prepares a sandbox. The program runs only after Start, so that the caller can listen first. The caller must
// call Wait.
func CreateSandbox(s *SandboxSpec) (*SandboxProcess, error) {
	spec, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "control"), os.NewFile(uintptr(pair[1]), "control")
	defer ours.Close()
	control, err := net.FileConn(ours)
	if err != nil {
		theirs.Close()
		return nil, err
	}
	p := &SandboxProcess{control: control.(*net.UnixConn), cmd: &exec.Cmd{
		Path: "/proc/self/exe", Args: []string{supervisorName, string(spec)}, Env: []string{}, Stdout: s.Output, Stderr: s.Output, ExtraFiles: []*os.File{theirs},
		SysProcAttr: &syscall.SysProcAttr{
			Pdeathsig: syscall.SIGKILL, Setsid: true,
			Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNET | unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS,
			UidMappings: []syscall.SysProcIDMap{{ContainerID: nonRoot, HostID: os.Geteuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{ContainerID: nonRoot, HostID: os.Getegid(), Size: 1}},
			AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_SYS_CHROOT, unix.CAP_NET_BIND_SERVICE},
		},
	}}
	err = p.cmd.Start()
	theirs.Close()
	if err != nil {
		control.Close()
		return nil, fmt.Errorf("%w: %w", ErrNoSandbox, err)
	}
	if _, _, err := p.answer(); err != nil {
		p.Kill()
		_ = p.Wait() // the supervisor has already said what failed
		return nil, fmt.Errorf("%w: %w", ErrNoSandbox, err)
	}
	return p, nil
}

// Start starts the program.
func (p *SandboxProcess) Start() error {
	_, _, err := p.ask(requestStart)
	return err
}

// Wait waits until the program has ended and its output is written. The error has the program's exit code.
func (p *SandboxProcess) Wait() error {
	defer p.control.Close()
	return p.cmd.Wait()
}

// Kill ends the program and everything that it has started.
func (p *SandboxProcess) Kill() { _ = p.cmd.Process.Kill() } // fails if the program has ended

// Listen listens on a loopback address inside the sandbox.
func (p *SandboxProcess) Listen(address [4]byte, port int) (net.Listener, error) {
	_, socket, err := p.ask(requestSocket)
	if err != nil {
		return nil, err
	}
	defer socket.Close()
	fd := int(socket.Fd())
	if err := errors.Join(unix.Bind(fd, &unix.SockaddrInet4{Addr: address, Port: port}), unix.Listen(fd, unix.SOMAXCONN)); err != nil {
		return nil, err
	}
	return net.FileListener(socket)
}

// Dial connects to a port of the program.
func (p *SandboxProcess) Dial(port int) (net.Conn, error) {
	_, socket, err := p.ask(requestSocket)
	if err != nil {
		return nil, err
	}
	defer socket.Close()
	if err := unix.Connect(int(socket.Fd()), &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port}); err != nil {
		return nil, err
	}
	return net.FileConn(socket)
}

// CPUTime returns the processor time that the program has used, or 0 if it does not run.
func (p *SandboxProcess) CPUTime() time.Duration {
	result, _, _ := p.ask(requestCPU) // the result is empty after an error
	used, _ := time.ParseDuration(result)
	return used
}

func (p *SandboxProcess) ask(request byte) (result string, socket *os.File, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, err := p.control.Write([]byte{request}); err != nil {
		return "", nil, err
	}
	return p.answer()
}

// answer reads an answer of the supervisor, and the socket that comes with it, if any.
func (p *SandboxProcess) answer() (result string, socket *os.File, _ error) {
	text, rights := make([]byte, 4096), make([]byte, unix.CmsgSpace(4))
	n, m, _, _, err := p.control.ReadMsgUnix(text, rights)
	if err != nil {
		return "", nil, err
	}
	result, ok := strings.CutPrefix(string(text[:n]), accepted)
	if !ok {
		return "", nil, errors.New(result)
	}
	if messages, _ := unix.ParseSocketControlMessage(rights[:m]); len(messages) == 1 {
		if fds, _ := unix.ParseUnixRights(&messages[0]); len(fds) == 1 {
			socket = os.NewFile(uintptr(fds[0]), "socket")
		}
	}
	return result, socket, nil
}
