package pod

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

//go:linkname startHook syscall.vmreplayStart
var startHook func(path string, args []string, attr *syscall.ProcAttr, start view.Starter) (int, error)

//go:linkname execHook syscall.vmreplayExec
var execHook func(path string) error

//go:linkname signalHook os.vmreplaySignal
var signalHook func(pid int) error

// IsolatesPrograms reports whether vmreplay has told the child with these variables to isolate the programs that it starts.
func IsolatesPrograms(env []string) bool {
	isTold := slices.ContainsFunc(env, func(variable string) bool { return strings.HasPrefix(variable, envPrograms+"=") })
	policy := lastValue(env, envPrograms)
	return isTold && policy != programsOnHost && policy != programsRefused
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

func (p *programs) start(path string, args []string, given *syscall.ProcAttr, start view.Starter) (pid int, err error) {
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
	ipc.KillWithParent(&sys)
	attr.Sys = &sys
	if podFiles != nil && filepath.IsAbs(path) {
		tracing.RecordRead(protocol.Read{Source: protocol.ReadProgram, Name: name, Found: hostfile.Exists(podFiles.path(useRead, path))})
	}
	if p.policy == programsOnHost {
		pid, err = p.startOnHost(path, args, attr, start)
	} else {
		pid, err = p.startIsolated(path, args, attr, start)
	}
	if why, isRefused := err.(view.UnavailableError); isRefused { //nolint:errorlint // it is never wrapped
		p.uses.recordRefusal(name, why)
		return 0, view.UnavailableError("vmreplay starts no program that it cannot isolate: " + why.Error())
	}
	p.uses.record("program", name)
	if err == nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.started[pid] = true
	}
	return pid, err
}

func (p *programs) startOnHost(path string, args []string, attr syscall.ProcAttr, start view.Starter) (int, error) {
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

func (p *programs) startIsolated(path string, args []string, attr syscall.ProcAttr, start view.Starter) (int, error) {
	s, err := view.SystemIsolator()
	if err != nil {
		return 0, err
	}
	files := podFiles.view()
	files.Shared = append(files.Shared, view.Placement{Path: podFiles.private, Source: podFiles.private})
	if templateFolder != "" {
		files.Shared = append(files.Shared, view.Placement{Path: templateFolder, Source: podFiles.private})
	}
	files.Store = p.newStore(podFiles.private)
	attr.Dir = podFiles.absolute(cmp.Or(attr.Dir, "."))
	return s.Start(files, path, args, attr, start)
}

// newStore returns an unused path in a folder. os.MkdirTemp would draw one of the program's random numbers.
func (p *programs) newStore(folder string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		p.views++
		if store := filepath.Join(folder, ".views", strconv.Itoa(p.views)); !hostfile.Exists(store) {
			return store
		}
	}
}

// view describes the files that the operator sees now, for a program that it is about to start.
func (m *mounts) view() *view.FileView {
	m.removed.expectMarks()
	removed, _ := m.removed.state()
	v := &view.FileView{Copies: m.copies(), Hidden: slices.Concat(m.hidden, removed)}
	for _, name := range slices.Sorted(maps.Keys(m.image)) {
		if name != "/" && !hostfile.IsBelowAny(name, removed) {
			v.Image = append(v.Image, view.Placement{Path: name, Source: m.image[name]})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.hostPaths)) {
		isInOuterMount := resolveUnder(m.hostPaths, filepath.Dir(name)) == filepath.Dir(m.hostPaths[name])
		if !isInOuterMount {
			v.Shared = append(v.Shared, view.Placement{Path: name, Source: m.hostPaths[name]})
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
func guardProcessGroup(start view.Starter) {
	var lifeline [2]int
	if view.IsInView() { // the kernel kills the programs
		return
	}
	if syscall.Getpgrp() != os.Getpid() || syscall.Pipe(lifeline[:]) != nil {
		return
	}
	defer syscall.Close(lifeline[0])
	syscall.CloseOnExec(lifeline[0])
	syscall.CloseOnExec(lifeline[1]) // stays open until this process ends
	// Without a shell, only the parent and ipc.KillWithParent end the programs.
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
