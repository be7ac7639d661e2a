package machine

import (
	"bytes"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// maxOrphanTime is for how long an orphan holds the suite to real time. One that stays for longer is a daemon, such as gpg-agent.
const maxOrphanTime = 5 * time.Second

// A process is a running child of the suite. It is either a program that the suite has started, or an orphan: a process that has
// outlived its parent, as a shell's background job does. The suite adopts orphans, so that it sees when they end.
type process struct {
	isOrphan bool
	// began is the programState.elapsed at which the process was started or adopted. undisturbedSince is that time too, until the
	// suite sends a signal, to which the process may need a moment to respond.
	began, undisturbedSince time.Duration
	// isAwaited reports that a goroutine outside the bubble waits for the process. That goroutine sets hasExited.
	isAwaited bool
	hasExited atomic.Bool
}

// A processTable follows the children of the suite.
type processTable struct {
	outside *Outside
	// running holds the processes for which the suite's clock waits, by their IDs.
	running map[int]*process
	// known holds the IDs of all children but new orphans.
	known map[int]bool
}

func (t *processTable) add(pid int, now time.Duration) *process {
	t.running[pid] = &process{began: now, undisturbedSince: now}
	t.known[pid] = true
	return t.running[pid]
}

// removeEnded reports whether a process has ended. Finding that out is costlier if nobody waits for the process, and is then done
// only with isThorough.
func (t *processTable) removeEnded(now time.Duration, isThorough bool) (hasRemoved bool) {
	for pid, p := range t.running {
		hasEnded := p.hasExited.Load()
		if isThorough && !p.isAwaited {
			hasEnded = isZombie(pid)
		}
		if !hasEnded {
			continue
		}
		hasRemoved = true
		countProgramTime(p, now)
		delete(t.running, pid)
		if p.isOrphan {
			delete(t.known, pid)
		}
	}
	return hasRemoved
}

// adoptOrphans finds none on a system without /proc. The kernel gives an orphan to the main thread before it reports the end of
// the parent, so none is missed in between.
func (t *processTable) adoptOrphans(now time.Duration) {
	for child := range strings.FieldsSeq(string(readProc("self/task/" + strconv.Itoa(os.Getpid()) + "/children"))) {
		pid, err := strconv.Atoi(child)
		if err != nil || t.known[pid] {
			continue
		}
		orphan := t.add(pid, now)
		orphan.isOrphan = true
		orphan.isAwaited = true
		t.outside.begin(func() {
			reap(pid)
			orphan.hasExited.Store(true)
		})
	}
}

// releaseDaemons stops waiting for the orphans that have exceeded maxOrphanTime, and returns their names.
func (t *processTable) releaseDaemons(now time.Duration) (names []string) {
	for pid, p := range t.running {
		if p.isOrphan && now-p.began > maxOrphanTime {
			delete(t.running, pid)
			names = append(names, strings.TrimSpace(string(readProc(strconv.Itoa(pid)+"/comm"))))
		}
	}
	return names
}

// hasSlowProcess reports whether a process has exceeded the patience.
func (t *processTable) hasSlowProcess(now time.Duration) bool {
	for _, p := range t.running {
		if now-p.undisturbedSince >= patience {
			return true
		}
	}
	return false
}

// reap waits for an orphan, as process 1 does under go test. A test would take a zombie for a process that still runs.
func reap(pid int) {
	for {
		if _, err := syscall.Wait4(pid, nil, 0, nil); !errors.Is(err, syscall.EINTR) {
			return
		}
	}
}

// isZombie reports whether a program that nobody waits for has ended. On macOS, a zombie has no process group.
func isZombie(pid int) bool {
	_, err := syscall.Getpgid(pid)
	return err != nil || bytes.Contains(readProc(strconv.Itoa(pid)+"/stat"), []byte(") Z "))
}

// readProc returns a file below /proc, or nothing if the system lacks it. It avoids package os, whose reads wake other goroutines.
func readProc(name string) (text []byte) {
	descriptor, err := syscall.Open("/proc/"+name, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(descriptor)
	var buffer [2048]byte
	for {
		n, _ := syscall.Read(descriptor, buffer[:]) // fails if the process has just ended
		if n <= 0 {
			return text
		}
		text = append(text, buffer[:n]...)
	}
}
