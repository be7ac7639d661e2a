package lockstep

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname
)

// A starter starts a program on the host, and returns its process ID.
type starter = func(path string, args []string, attr *syscall.ProcAttr) (int, error)

//go:linkname startHook syscall.vmreplayStart
var startHook func(path string, args []string, attr *syscall.ProcAttr, start starter) (int, error)

//go:linkname execHook syscall.vmreplayExec
var execHook func(path string) error

//go:linkname signalHook os.vmreplaySignal
var signalHook func(pid int) error

// An isolator runs programs apart from the host's network, files and processes.
type isolator interface {
	// start returns an unavailableError if the system does not allow the isolation.
	start(path string, args []string, attr syscall.ProcAttr, start starter, uses *useLog) (int, error)
	// supervise is the main function of the process that start creates. It does not return.
	supervise(args []string)
	// raiseLoopback lets the processes of a new network namespace connect to each other. On failure they cannot.
	raiseLoopback()
}

// namespaces is an isolator on Linux. Elsewhere it has no methods.
type namespaces struct{}

// supervisorName is os.Args[0] of a process that calls isolator.supervise.
const supervisorName = "vmreplay-supervisor"

// An unavailableError says why the system cannot isolate a program.
type unavailableError string

func (e unavailableError) Error() string { return string(e) }

// programs starts the programs that the operator runs, such as git or helm.
type programs struct {
	policy string // the value of envPrograms
	uses   *useLog
	guard  sync.Once

	mu      sync.Mutex
	started map[int]bool // the processes that the operator may signal
}

func (p *programs) start(path string, args []string, given *syscall.ProcAttr, start starter) (pid int, err error) {
	if p.policy == "refused" {
		p.uses.record("refused", filepath.Base(path))
		return 0, syscall.EPERM
	}
	p.uses.record("program", filepath.Base(path))
	var attr syscall.ProcAttr
	var sys syscall.SysProcAttr
	if given != nil {
		attr = *given
	}
	if attr.Sys != nil {
		sys = *attr.Sys
	}
	killWithParent(&sys)
	if attr.Sys = &sys; podFiles != nil {
		if filepath.IsAbs(path) {
			path = podFiles.path(useRead, path)
			recordRead(Read{Source: readProgram, Name: filepath.Base(path), Found: exists(path)})
		}
		attr.Dir, attr.Env, args = podFiles.programDir(attr.Dir), withHostHome(attr.Env), withHostHome(args)
	}
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if err == nil {
			p.started[pid] = true
		}
	}()
	if p.policy == "isolated" {
		why := unavailableError(runtime.GOOS + " has no network namespaces")
		if s, ok := any(namespaces{}).(isolator); ok {
			if pid, err = s.start(path, args, attr, start, p.uses); !errors.As(err, &why) {
				return pid, err
			}
		}
		p.uses.record("network", why.Error())
	}
	p.guard.Do(func() { guardProcessGroup(start) })
	return start(path, args, &attr)
}

// withHostHome replaces the pod's home in arguments or variables with the directory that holds its
// files, because a started program does not pass through package os.
func withHostHome(texts []string) (replaced []string) {
	home := podFiles.programDir(podHome)
	for _, text := range texts {
		replaced = append(replaced, strings.ReplaceAll(text, podHome, home))
	}
	return replaced
}

// guardProcessGroup starts a shell that kills this process's group when this process has ended. The
// parent does the same, but not if it was killed itself.
func guardProcessGroup(start starter) {
	var lifeline [2]int
	if syscall.Getpgrp() != os.Getpid() || syscall.Pipe(lifeline[:]) != nil {
		return
	}
	defer syscall.Close(lifeline[0])
	syscall.CloseOnExec(lifeline[0])
	syscall.CloseOnExec(lifeline[1]) // stays open until this process ends
	// Without a shell, only the parent and killWithParent end the programs.
	_, _ = start("/bin/sh", []string{"sh", "-c", "read line; kill -s KILL 0"}, &syscall.ProcAttr{Files: []uintptr{uintptr(lifeline[0])}})
}

// exec refuses to replace the process where the new program would escape the isolation.
func (p *programs) exec(string) error {
	if p.policy == "isolated" || p.policy == "refused" {
		return syscall.EPERM
	}
	return nil
}

// signal hides the host's processes, as a container does.
func (p *programs) signal(pid int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.started[pid] {
		return os.ErrProcessDone
	}
	return nil
}
