package lockstep

import (
	"cmp"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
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
	// start starts a program in a view. It returns an unavailableError if the system does not allow the isolation.
	start(view *fileView, path string, args []string, attr syscall.ProcAttr, start starter) (int, error)
	// supervise is the main function of the process that start creates. It does not return.
	supervise(args []string)
	// checkForPods returns why start would fail for an operator, or nil.
	checkForPods() error
	// prepareMemory lets a child keep its temporary folder in memory, if that is the only way to isolate its programs.
	prepareMemory(cmd *exec.Cmd, folder string)
	// moveIntoMemory does so in that child. It does nothing in any other process.
	moveIntoMemory() error
	// wrap makes a command run in a view, or returns why the system does not allow that.
	wrap(cmd *exec.Cmd, view *fileView) error
	// raiseLoopback lets the processes of a new network namespace connect to each other. On failure they cannot.
	raiseLoopback()
	isOpaque(hostPath string) bool
}

// namespaces is an isolator on Linux. Elsewhere it has no methods.
type namespaces struct{}

// supervisorName is os.Args[0] of a process that calls isolator.supervise.
const supervisorName = "vmreplay-supervisor"

// isolatesPrograms reports whether vmreplay has told the child with these variables to isolate the programs that it starts.
func isolatesPrograms(env []string) bool {
	for _, variable := range slices.Backward(env) { // the last value applies
		if policy, is := strings.CutPrefix(variable, envPrograms+"="); is {
			return policy != programsOnHost && policy != programsRefused
		}
	}
	return false
}

// programs starts the programs that the operator runs, such as git or helm.
type programs struct {
	policy string // the value of envPrograms
	uses   *useLog
	guard  sync.Once

	mu      sync.Mutex
	started map[int]bool // the processes that the operator may signal
	views   int
}

func (p *programs) start(path string, args []string, given *syscall.ProcAttr, start starter) (pid int, err error) {
	name := filepath.Base(path)
	if p.policy == programsRefused {
		p.uses.record("refused", name)
		return 0, syscall.EPERM
	}
	var attr syscall.ProcAttr
	var sys syscall.SysProcAttr
	if given != nil {
		attr = *given
	}
	if attr.Sys != nil {
		sys = *attr.Sys
	}
	killWithParent(&sys)
	attr.Sys = &sys
	if podFiles != nil && filepath.IsAbs(path) {
		recordRead(Read{Source: readProgram, Name: name, Found: exists(podFiles.path(useRead, path))})
	}
	if p.policy == programsOnHost {
		pid, err = p.startOnHost(path, args, attr, start)
	} else {
		pid, err = p.startIsolated(path, args, attr, start)
	}
	if why, isRefused := err.(unavailableError); isRefused { //nolint:errorlint // it is never wrapped
		p.uses.recordRefusal(name, why)
		return 0, unavailableError("vmreplay starts no program that it cannot isolate: " + why.Error())
	}
	p.uses.record("program", name)
	if err == nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.started[pid] = true
	}
	return pid, err
}

func (p *programs) startOnHost(path string, args []string, attr syscall.ProcAttr, start starter) (int, error) {
	if podFiles != nil {
		if filepath.IsAbs(path) {
			path = podFiles.path(useRead, path)
		}
		attr.Dir = podFiles.programDir(attr.Dir)
		attr.Env = withHostHome(attr.Env)
		args = withHostHome(args)
	}
	p.guard.Do(func() { guardProcessGroup(start) })
	return start(path, args, &attr)
}

func (p *programs) startIsolated(path string, args []string, attr syscall.ProcAttr, start starter) (int, error) {
	s, err := systemIsolator()
	if err != nil {
		return 0, err
	}
	view := podFiles.view()
	view.shared = append(view.shared, placement{podFiles.private, podFiles.private})
	view.store = p.newStore(podFiles.private)
	attr.Dir = podFiles.absolute(cmp.Or(attr.Dir, "."))
	return s.start(view, path, args, attr, start)
}

// newStore returns an unused path in a folder. os.MkdirTemp would draw one of the program's random numbers.
func (p *programs) newStore(folder string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		p.views++
		if store := filepath.Join(folder, ".views", strconv.Itoa(p.views)); !exists(store) {
			return store
		}
	}
}

// view describes the files that the operator sees now, for a program that it is about to start.
func (m *mounts) view() *fileView {
	m.removed.expectMarks()
	removed, _ := m.removed.state()
	v := &fileView{copies: m.copies(), hidden: slices.Concat(m.hidden, removed)}
	for _, name := range slices.Sorted(maps.Keys(m.image)) {
		if name != "/" && !isBelowAny(name, removed) {
			v.image = append(v.image, placement{name, m.image[name]})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.hostPaths)) {
		isInOuterMount := resolveUnder(m.hostPaths, filepath.Dir(name)) == filepath.Dir(m.hostPaths[name])
		if !isInOuterMount {
			v.shared = append(v.shared, placement{name, m.hostPaths[name]})
		}
	}
	return v
}

// withHostHome replaces the pod's home in arguments or variables with the directory that holds its
// files, because a program on the host does not pass through package os.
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
	if isInView() { // the kernel kills the programs
		return
	}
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
	if p.policy != programsOnHost {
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
