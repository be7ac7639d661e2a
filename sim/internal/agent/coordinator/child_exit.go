package coordinator

import (
	"errors"
	"io"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
)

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
	defer c.socket.Close() // only fails for nil
	own := c.awaitExit(err)
	d := childExit{text: c.describeExit(own), selfExit: own && c.status.Exited()}
	if why := describePipeError(err, own); why != "" {
		d.text = why + ": " + d.text
		d.selfExit = d.selfExit && isClosedOrTimeout(err)
	}
	output := c.output.crashOutput()
	if !own {
		output = c.output.runningStacks()
	}
	if output != "" {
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
	case c.status == 0 && c.hasSurvivor:
		return "exit status 0, and a program that it started lives on"
	case c.status.Exited():
		return "exit status " + strconv.Itoa(c.status.ExitStatus())
	case c.status.Signal() == syscall.SIGKILL:
		return "it was killed from outside (SIGKILL), possibly because the system ran out of memory"
	}
	return "signal: " + c.status.Signal().String()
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
	_ = c.process.Signal(syscall.SIGQUIT)
	if !c.exitsWithin(quitTimeout) {
		_ = c.process.Kill()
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
	_ = c.process.Kill()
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
