//go:build linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

// usage is what one invocation of try has used.
type usage struct {
	// own, operator and tools are the CPU time of vmreplay's process, of the operator's processes,
	// and of its other children, such as the go command.
	own, operator, tools time.Duration
	// start is the part of operator that processes need before they reach main.
	start     time.Duration
	processes int    // how many processes of the operator were seen
	binary    string // their executable
	peak      int64  // the largest resident size of vmreplay's process, in bytes
	found     bool   // it has printed a finding
	// report and log are its standard output and standard error, if it ran to its end.
	report, log []byte
}

func (u usage) total() time.Duration { return u.own + u.operator + u.tools }

// An end says when the observation of an invocation ends.
type end int

const (
	atExit     end = iota
	atFinding      // or at the exit, if there is no finding
	atOperator     // when the operator has been built and started
)

// pollInterval is shorter than the life of an operator's process.
const pollInterval = 10 * time.Millisecond

// observe runs a command in dir, and interrupts it once the end is reached. If patience is not 0, observe also interrupts
// the command after that time, and counts what it has done until then.
func observe(dir string, args []string, until end, patience time.Duration) (usage, error) {
	var out output
	var report bytes.Buffer
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &report, &out
	cmd.Env = proc.UntunedEnv()
	if err := cmd.Start(); err != nil {
		return usage{}, err
	}
	if patience > 0 {
		defer time.AfterFunc(patience, func() { _ = cmd.Process.Signal(os.Interrupt) }).Stop() // fails if it has just exited
	}
	w := watcher{pid: cmd.Process.Pid, children: map[int]bool{}}
	for running := true; running; time.Sleep(pollInterval) {
		w.found = out.hasFinding()
		running = w.poll()
		if running && (until == atFinding && w.found || until == atOperator && w.binary != "") {
			_ = cmd.Process.Signal(os.Interrupt) // fails if it has just exited
			_ = cmd.Wait()                       // the exit code of an interrupted search says nothing
			return w.usage, nil
		}
	}
	err := cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != 0 && code != 1 && code != 3 { // 1 means findings, and 3 no verdict, as when --for is too short
		return usage{}, fmt.Errorf("%s: %s: %w\n%s", dir, strings.Join(args, " "), err, out.text)
	}
	w.found, w.report, w.log = out.hasFinding(), report.Bytes(), out.text
	return w.usage, nil
}

// output collects what a command prints to standard error.
type output struct {
	mu   sync.Mutex
	text []byte
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, p...)
	return len(p), nil
}

// hasFinding reports whether the heading of the first finding has been printed. No format for programs is
// written before the search ends.
func (o *output) hasFinding() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return bytes.Contains(o.text, []byte("\n1. "))
}
