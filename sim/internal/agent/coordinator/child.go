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
	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
)

// The parent's timeouts.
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
	process *os.Process
	launch  launch
	wire    *ipc.Wire
	from    *os.File // the read end of the pipe from the child
	to      *os.File
	// socket passes pipes to a child that may become a template. It is nil for any other child.
	socket *os.File
	output outputTail
	// tempDir is the child's TMPDIR. It is removed when the child exits.
	tempDir string
	// folderVariables holds "NAME=" for each variable that names tempDir, if the child may become a template.
	folderVariables []string

	programs  []string
	env       []string // the environment in which to start further children of this program
	leaks     string   // signature of the goroutines that the child's last run leaked
	leakyRuns int      // number of runs that leaked goroutines

	interrupted atomic.Bool
	ended       chan struct{} // closed when the process has exited, after the next two fields are set
	status      syscall.WaitStatus
	// hasSurvivor reports that a program which the child has started kept the child's output open.
	hasSurvivor bool
}

// childEnds holds the ends of a child's pipes that the parent closes once the child has them.
type childEnds struct{ fromParent, toParent *os.File }

func (e childEnds) close() {
	e.fromParent.Close()
	e.toParent.Close()
}

// newChild makes the pipes and the folder of a child that has no process yet. output, if not nil, receives a copy of the child's output.
func newChild(as launch, output io.Writer) (c *child, ends childEnds, err error) {
	c = &child{launch: as, ended: make(chan struct{})}
	c.output.copy = output
	if ends.fromParent, c.to, err = os.Pipe(); err == nil {
		c.from, ends.toParent, err = os.Pipe()
	}
	if err == nil {
		c.tempDir, err = os.MkdirTemp("", "vmreplay")
	}
	if err != nil {
		ends.close()
		c.discard()
		return nil, ends, err
	}
	c.wire = ipc.WireOverPipes(c.from, c.to)
	return c, ends, nil
}

// discard frees a child that has got no process.
func (c *child) discard() {
	c.from.Close()
	c.to.Close()
	c.socket.Close()
	os.RemoveAll(c.tempDir)
}

// startChild starts the command and waits for its first frame. output, if not nil, receives a copy
// of the child's output.
func startChild(cmd *exec.Cmd, inPod bool, as launch, output io.Writer) (*child, error) {
	c, ends, err := newChild(as, output)
	if err != nil {
		return nil, err
	}
	err = c.start(cmd, inPod, ends)
	ends.close() // so that the read of the first frame fails when the child exits
	if err != nil {
		c.discard()
		return nil, err
	}
	return c, c.readHello()
}

func (c *child) start(cmd *exec.Cmd, inPod bool, ends childEnds) (err error) {
	cmd.ExtraFiles = []*os.File{ends.fromParent, ends.toParent} // ipc.ConnectToParent expects this order
	if cmd.Stdout == nil || cmd.Stderr == nil {
		cmd.Stdout, cmd.Stderr = &c.output, &c.output
	}
	cmd.WaitDelay = drainTimeout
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
	if inPod {
		if cmd.Env, err = pod.Prepare(cmd.Env, c.tempDir); err != nil {
			return err
		}
		defer c.offerSocket(cmd).Close()
	}
	cmd.Env = childEnv(cmd.Env, c.launch)
	started := make(chan error)
	go c.run(cmd, started)
	return <-started
}

// run starts the process and waits for it, on a thread that lives at least as long: see ipc.KillWithParent.
func (c *child) run(cmd *exec.Cmd, started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := cmd.Start()
	c.process = cmd.Process
	if started <- err; err != nil {
		return
	}
	c.hasSurvivor = errors.Is(cmd.Wait(), exec.ErrWaitDelay)
	c.status = cmd.ProcessState.Sys().(syscall.WaitStatus)
	if cmd.SysProcAttr.Setpgid {
		c.killPrograms()
	}
	c.markEnded()
}

// killPrograms kills the programs that a child with its own process group has started.
func (c *child) killPrograms() { _ = syscall.Kill(-c.process.Pid, syscall.SIGKILL) }

// markEnded cleans up after the process has exited. It sets a read deadline in case another process keeps the pipe open.
func (c *child) markEnded() {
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
	f, err := c.receiveInTime()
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

// receiveInTime receives a frame outside any run.
func (c *child) receiveInTime() (*ipc.Frame, error) {
	defer watchdog.Watch(startingChild{c})()
	return c.wire.Receive()
}

// A startingChild lets the watchdog limit the wait for a frame outside any run, such as a child's first. The watchdog counts CPU time while the child
// works, so a busy machine does not turn a slow initialization into a hang.
type startingChild struct{ *child }

func (startingChild) Progress() uint64              { return 0 }
func (s startingChild) CPUUsed() time.Duration      { return watchdog.CPUTimeOf(s.process.Pid) }
func (startingChild) Programs() watchdog.ProgramUse { return watchdog.ProgramUse{} }
func (startingChild) Limit() time.Duration          { return startTimeout }
func (s startingChild) Stuck(time.Duration, string) { s.interrupt() }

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
