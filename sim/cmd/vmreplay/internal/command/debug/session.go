package debug

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// A Console connects a session to the user.
type Console struct {
	// In and Out belong to Delve's terminal client. Out also receives what the controller logs and prints
	// after the stop. Only that is masked: the client needs the terminal, and shows the variables that the user asks for.
	In, Out *os.File
	// Interactive leaves Ctrl-C to the terminal client, which pauses the controller with it. Otherwise it
	// ends the session.
	Interactive bool
	// Listening is called with the server's address once an editor can connect.
	Listening func(address string)
}

// A SessionEnd says how a session ended.
type SessionEnd struct {
	// Finished is true if the run reached its end. Hash is then its hash.
	Finished bool
	Hash     uint64
}

// An output masks what the controller writes, and discards it until there is a destination.
type output struct {
	mu sync.Mutex
	to io.Writer
	// unfinished is the start of a line, which may end within a secret.
	unfinished []byte
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.to == nil {
		return len(p), nil
	}
	o.unfinished = append(o.unfinished, p...)
	return len(p), o.pass(bytes.LastIndexByte(o.unfinished, '\n') + 1)
}

// pass writes the first n bytes that are held back.
func (o *output) pass(n int) error {
	if n == 0 {
		return nil
	}
	_, err := (&mask.Stream{To: o.to}).Write(o.unfinished[:n])
	o.unfinished = o.unfinished[n:]
	return err
}

func (o *output) sendTo(w io.Writer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.pass(len(o.unfinished)) // the session is over
	o.to = w
}

// A target is what a session runs.
type target interface {
	// run makes the run, and calls pause at the stop or shortly before it. output receives the program's logs.
	run(pause func(pid int), output io.Writer) (SessionEnd, error)
	// setStop sets the breakpoints. If it needs to run the process for that, it calls resume, which ends the pause.
	setStop(delve net.Conn, resume func()) error
}

// A session is a run that waits at its stop, or has passed it.
type session struct {
	*Replay
	Console
	pid     int
	resume  func()
	ended   chan struct{} // closed when the run has ended
	outcome SessionEnd    // valid once ended is closed
	server  *server
	dir     string      // holds the sockets and the client's first command
	talking atomic.Bool // the terminal client is running
}

// Debug runs the scenario up to the stop and hands the controller's process to Delve. It returns when the
// user has quit or, with Options.Listen, when the run has ended. It leaves no process behind.
func (r *Replay) Debug(c Console) (_ SessionEnd, err error) {
	s := &session{Replay: r, Console: c, ended: make(chan struct{})}
	ctx, release := s.untilSignal()
	defer release()
	if err := s.runToStop(); err != nil {
		return SessionEnd{}, err
	}
	if err = s.debug(ctx); ctx.Err() != nil {
		err = nil
	}
	s.end()
	return SessionEnd{Finished: s.outcome.Finished && ctx.Err() == nil && err == nil, Hash: s.outcome.Hash}, err
}

// untilSignal returns a context that a signal cancels.
func (s *session) untilSignal() (_ context.Context, release func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		for received := range signals {
			if received != os.Interrupt || !s.Interactive || !s.talking.Load() {
				cancel()
			}
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		close(signals)
		cancel()
	}
}

// runToStop starts the run, and returns when it waits at the stop.
func (s *session) runToStop() error {
	paused, resumed := make(chan int), make(chan struct{})
	s.resume = sync.OnceFunc(func() { close(resumed) })
	var err error
	go func() {
		defer close(s.ended)
		s.outcome, err = s.target.run(func(pid int) {
			paused <- pid
			<-resumed
		}, &s.output)
	}()
	select {
	case s.pid = <-paused:
		return nil
	case <-s.ended:
		return cmp.Or(err, errors.New("expected the run to repeat, found that it does not reach the same stop again: the controller is nondeterministic; vmreplay run --repeat 10 shows where"))
	}
}

// debug attaches Delve, lets the run continue and waits for the user.
func (s *session) debug(ctx context.Context) (err error) {
	address, shared := s.options.Listen, s.options.Listen != ""
	if !shared {
		if s.dir, err = os.MkdirTemp("", "vmreplay"); err != nil {
			return err
		}
		address = "unix:" + filepath.Join(s.dir, "server")
	}
	// On Linux, Delve lists a process's threads once and then attaches to each. A thread that starts in between is not traced,
	// and kills the process with SIGTRAP when it reaches a breakpoint. The Go runtime starts threads even while the program
	// waits, so the process must stand still until Delve has attached. Other systems stop all threads at once.
	thaw := proctree.Freeze(s.pid)
	if s.server, err = s.delve.attach(s.pid, address, shared); err != nil {
		return err
	}
	resume := sync.OnceFunc(func() {
		thaw()
		s.resume()
	})
	conn, address, err := s.connect(ctx, resume)
	if err != nil {
		return fmt.Errorf("%s cannot debug the controller's process: %w\n%s", s.delve.path, err, s.server.stop())
	}
	s.output.sendTo(s.Out)
	resume() // Delve keeps the process stopped until a client continues it
	if shared {
		conn.Close()
		s.Listening(address)
	} else if err := s.runClient(ctx, conn); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-s.ended:
	}
	select { // let the server tell an editor that the process has exited
	case <-s.server.ended:
	case <-time.After(time.Second):
	}
	return nil
}

// connect connects to the server and sets the breakpoint.
func (s *session) connect(ctx context.Context, resume func()) (conn net.Conn, address string, err error) {
	select {
	case <-ctx.Done():
		return nil, "", ctx.Err()
	case <-s.server.ended:
		return nil, "", errors.New("it has exited")
	case address = <-s.server.address:
	}
	if conn, err = dial(address); err != nil {
		return nil, "", err
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	err = s.target.setStop(conn, resume)
	if err != nil {
		conn.Close()
		select { // a server that cannot attach closes its socket before it says why
		case <-s.server.ended:
		case <-time.After(time.Second):
		}
		return nil, "", err
	}
	return conn, address, nil
}

// runClient runs Delve's terminal client until it exits. The client takes over conn, so that the server
// has only one, and ends with it.
func (s *session) runClient(ctx context.Context, conn net.Conn) error {
	defer conn.Close()
	socket, commands := filepath.Join(s.dir, "client"), filepath.Join(s.dir, "commands")
	if err := os.WriteFile(commands, []byte("continue\n"), 0o600); err != nil {
		return err
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	defer listener.Close()
	go relay(listener, conn)
	cmd := exec.CommandContext(ctx, s.delve.path, "connect", "unix:"+socket, "--init", commands)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.In, s.Out, s.Out
	s.talking.Store(true)
	defer s.talking.Store(false)
	err = cmd.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); exited { // the client has said why
		return nil
	}
	return err
}

// relay connects the listener's first client to a server, until one of them closes its connection.
func relay(listener net.Listener, server net.Conn) {
	client, err := listener.Accept()
	if err != nil {
		return
	}
	defer client.Close()
	go func() { _, _ = io.Copy(server, client) }()
	_, _ = io.Copy(client, server)
}

// end kills what is still running, and waits for the run to notice.
func (s *session) end() {
	select {
	case <-s.ended:
	default:
		_ = syscall.Kill(s.pid, syscall.SIGKILL) // fails if the scenario has restarted the controller
	}
	if s.server != nil {
		s.server.stop()
	}
	s.resume()
	<-s.ended
	s.output.sendTo(nil)
	os.RemoveAll(s.dir)
}
