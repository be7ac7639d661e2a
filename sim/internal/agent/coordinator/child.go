package coordinator

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/pod"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

// The parent's timeouts, in real time.
const (
	startTimeout  = 60 * time.Second // wait for a child's first frame
	watchdogGrace = 3 * time.Second  // extra wait for a frame, beyond the child's own watchdog timeout
	exitTimeout   = 5 * time.Second  // wait for a child to exit after its pipe was closed
	quitTimeout   = time.Second      // wait for a child to exit after SIGQUIT
	// drainTimeout is for the remaining output of a child that has exited. Its pipes stay open
	// while a program that it started is still running.
	drainTimeout = time.Second
)

// A child is an operating system process that serves runs.
type child struct {
	cmd    *exec.Cmd
	launch launch
	wire   *ipc.Wire
	from   *os.File // the read end of the pipe from the child
	to     *os.File
	output outputTail
	// tempDir is the child's TMPDIR. It is removed when the child exits.
	tempDir   string
	programs  []string
	env       []string // the environment in which to start further children of this program
	leaks     string   // signature of the goroutines that the child's last run leaked
	leakyRuns int      // number of runs that leaked goroutines

	interrupted atomic.Bool
	ended       chan struct{} // closed when the process has exited
	waitErr     error         // result of cmd.Wait; valid once ended is closed
}

// startChild starts the command and waits for its first frame. output, if not nil, receives a copy
// of the child's output.
func startChild(cmd *exec.Cmd, inPod bool, as launch, output io.Writer) (*child, error) {
	fromParent, to, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer fromParent.Close()
	from, toParent, err := os.Pipe()
	if err != nil {
		to.Close()
		return nil, err
	}
	defer toParent.Close()
	c := &child{cmd: cmd, launch: as, wire: ipc.WireOverPipes(from, to), from: from, to: to, ended: make(chan struct{})}
	cmd.ExtraFiles = []*os.File{fromParent, toParent} // ipc.ConnectToParent expects this order
	c.output.copy = output
	if cmd.Stdout == nil || cmd.Stderr == nil {
		cmd.Stdout, cmd.Stderr = &c.output, &c.output
	}
	cmd.WaitDelay = drainTimeout
	c.tempDir, err = os.MkdirTemp("", "vmreplay")
	cmd.Env = append(cmd.Environ(), "TMPDIR="+c.tempDir)
	if cmd.SysProcAttr == nil {
		// The child gets its own process group so that Ctrl-C reaches only the parent. The parent
		// collects its children's answers and then stops them by closing their pipes.
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		ipc.KillWithParent(cmd.SysProcAttr)
		if s, unavailable := view.SystemIsolator(); unavailable == nil && pod.IsolatesPrograms(cmd.Env) {
			s.PrepareMemory(cmd, c.tempDir)
		}
	}
	if err == nil && inPod {
		cmd.Env, err = pod.Prepare(cmd.Env, c.tempDir)
	}
	if err == nil {
		cmd.Env = childEnv(cmd.Env, as)
		started := make(chan error)
		go c.run(started)
		err = <-started
	}
	if err != nil {
		from.Close()
		to.Close()
		os.RemoveAll(c.tempDir)
		return nil, err
	}
	toParent.Close() // so that the read below fails when the child exits
	return c, c.readHello()
}

// run starts the process and waits for it, on a thread that lives at least as long: see ipc.KillWithParent.
func (c *child) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := c.cmd.Start()
	if started <- err; err == nil {
		c.wait()
	}
}

// wait waits for the process to exit and cleans up. It sets a read deadline in case another process
// keeps the pipe open.
func (c *child) wait() {
	c.waitErr = c.cmd.Wait()
	if c.cmd.SysProcAttr.Setpgid {
		_ = syscall.Kill(-c.cmd.Process.Pid, syscall.SIGKILL) // kill any programs that the child started
	}
	hostfile.RemoveFolder(c.tempDir)
	close(c.ended)
	// An error means that the pipe is closed, and then no reader is blocked.
	_ = c.from.SetReadDeadline(time.Now().Add(drainTimeout))
}

// interrupt aborts pending reads from and writes to the child. The child cannot be reused.
func (c *child) interrupt() {
	c.interrupted.Store(true)
	now := time.Now()
	// An error means that the pipe is closed, and then nothing is blocked on it.
	_ = c.from.SetReadDeadline(now)
	_ = c.to.SetWriteDeadline(now)
}

// readHello receives the child's first frame.
func (c *child) readHello() error {
	timer := time.AfterFunc(startTimeout, c.interrupt)
	defer timer.Stop()
	f, err := c.wire.Receive()
	switch {
	case err != nil:
		return fmt.Errorf("the program ended before it was ready to serve runs: %s", c.reap(err).text)
	case f.Hello == nil:
		c.kill()
		return errors.New("expected a hello frame first from the program, found another frame")
	case f.Hello.Protocol != ipc.Version:
		c.kill()
		return fmt.Errorf("the program uses another protocol version: expected %d, found %d: rebuild it with this version of vmreplay", ipc.Version, f.Hello.Protocol)
	}
	c.programs, c.env = f.Hello.Programs, f.Hello.Env
	return nil
}

// childEnv adds the settings that a child needs. The GODEBUG settings make Options.Seed and
// synctest work whatever the module's go line is. As in vmreplay itself, garbage collection is
// rare, since a run retains nothing, and GOMAXPROCS is 1, since a child serves one run at a time.
// The user's own values of GOGC, GOMAXPROCS and the launch's variables take precedence.
func childEnv(env []string, as launch) []string {
	debug, own := "randseednop=0,asynctimerchan=0", append([]string{"GOGC=400", "GOMAXPROCS=1"}, as.env()...)
	for _, kv := range env {
		name, value, _ := strings.Cut(kv, "=")
		if name == "GODEBUG" && value != "" {
			debug = value + "," + debug
		}
		own = slices.DeleteFunc(own, func(set string) bool { return strings.HasPrefix(set, name+"=") && value != "" })
	}
	return slices.Concat(env, own, []string{"GODEBUG=" + debug, self.EnvChild + "=1"})
}

// A childExit describes how a child process ended.
type childExit struct {
	text string
	// selfExit is true if the program ended on its own, with a panic or an exit code.
	selfExit bool
}

// reap waits for a child that no longer serves runs to exit, and describes how it ended. err is the
// error from the pipe. A child that does not exit gets SIGQUIT, which prints its goroutines.
func (c *child) reap(err error) childExit {
	c.to.Close()
	defer c.from.Close()
	own := c.awaitExit(err)
	d := childExit{text: c.describeExit(own), selfExit: own}
	var exit *exec.ExitError
	if own && errors.As(c.waitErr, &exit) {
		d.selfExit = exit.Exited() // false if a signal killed the child
	}
	if why := describePipeError(err, own); why != "" {
		d.text = why + ": " + d.text
		d.selfExit = d.selfExit && isClosedOrTimeout(err)
	}
	if output := c.output.crashOutput(); output != "" {
		d.text += "\n" + output
	}
	return d
}

// describeExit describes the exit status. The texts for a child that exited on its own enter the
// IDs of findings and must not change.
func (c *child) describeExit(own bool) string {
	switch {
	case !own:
		return "it did not exit and was killed"
	case errors.Is(c.waitErr, exec.ErrWaitDelay):
		return "exit status 0, and a program that it started lives on"
	case c.waitErr == nil:
		return "exit status 0"
	}
	var exit *exec.ExitError
	if errors.As(c.waitErr, &exit) && exit.Sys().(syscall.WaitStatus).Signal() == syscall.SIGKILL {
		return "it was killed from outside (SIGKILL), possibly because the system ran out of memory"
	}
	return c.waitErr.Error()
}

// awaitExit gives a child time to exit and then kills it. It reports whether the child exited
// without that.
func (c *child) awaitExit(err error) (own bool) {
	timeout := exitTimeout
	if err != nil && !isClosed(err) {
		timeout = 0 // do not wait: the read timed out already, or this error will not make the child exit
	}
	if c.exitsWithin(timeout) {
		return true
	}
	// If the child has just exited, the signal fails and the wait below returns at once.
	_ = c.cmd.Process.Signal(syscall.SIGQUIT)
	if !c.exitsWithin(quitTimeout) {
		_ = c.cmd.Process.Kill()
		<-c.ended
	}
	return false
}

func (c *child) exitsWithin(d time.Duration) bool {
	select {
	case <-c.ended:
		return true
	default:
	}
	select {
	case <-c.ended:
		return true
	case <-time.After(d):
		return false
	}
}

// close shuts down an idle child.
func (c *child) close() { c.reap(nil) }

// kill kills the child immediately.
func (c *child) kill() {
	// Kill fails if the child has already exited.
	_ = c.cmd.Process.Kill()
	c.reap(nil)
}

// isClosed reports whether err means that the other end of the pipe is closed.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.EPIPE)
}

// isClosedOrTimeout reports whether err means that the other end of the pipe is closed or silent.
func isClosedOrTimeout(err error) bool {
	return isClosed(err) || errors.Is(err, os.ErrDeadlineExceeded)
}

// describePipeError returns what a pipe error adds to the child's exit status, or "".
func describePipeError(err error, own bool) string {
	var short *ipc.TruncatedFrameError
	switch {
	case errors.As(err, &short):
		return short.Error()
	case err == nil || isClosed(err):
		return ""
	case !errors.Is(err, os.ErrDeadlineExceeded):
		return err.Error()
	case own:
		return "" // the child has exited, and another program keeps the pipe open
	}
	return "it did not respond"
}
