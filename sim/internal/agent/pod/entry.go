package pod

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
)

// The variables by which sim/internal/operator/isolation configures a child.
const (
	// envHidden lists the host's files that the pod does not have, one on each line.
	envHidden = "VMREPLAY_HIDDEN"
	// envUses names a directory in which the child records what the program uses of the host.
	envUses = "VMREPLAY_USES"
	// envPrograms says how the programs that the operator starts run. They are isolated unless it has
	// one of the next two values.
	envPrograms     = "VMREPLAY_PROGRAMS"
	programsOnHost  = "host"
	programsRefused = "refused"
)

// refusalFile is the file in the directory envUses that says why a program could not be isolated.
const refusalFile = "refusal"

// podHome is the home directory in a pod. Like any directory outside the mounts, it is private.
const podHome = "/home/vmreplay"

//go:linkname pathUseHook os.vmreplayPath
var pathUseHook func(use int, name string) string

//go:linkname getenvHook syscall.vmreplayGetenv
var getenvHook func(name string)

// podFiles is the file system that the program sees, from before its packages are initialized.
var podFiles *mounts

// The only call of enterPod is in the code that vmreplay adds to a build.
var _ = enterPod

// enterPod isolates the initialization of the program's packages. vmreplay makes the patched
// package os call it, so it runs before this package and most others are initialized. The function
// and the hooks that it installs must therefore not use a package variable that has an initializer.
func enterPod() {
	s, unavailable := view.SystemIsolator()
	isLinux := unavailable == nil
	if isLinux && len(os.Args) > 0 && os.Args[0] == view.SupervisorName {
		s.Supervise(os.Args[1:])
	}
	if !self.IsChild() {
		return
	}
	if isLinux {
		_ = s.MoveIntoMemory() // after a failure, the start of a program is refused
	}
	uses := &useLog{folder: os.Getenv(envUses), seen: map[string]bool{}}
	p := &programs{policy: os.Getenv(envPrograms), uses: uses, started: map[int]bool{os.Getpid(): true}}
	startHook, execHook = p.start, p.exec
	private := os.Getenv(envAccount)
	if private == "" { // a binding, which has the host's variables and network, and reads all its files
		m := copiesOfHost(os.TempDir())
		m.install(p.policy, m.path)
		getenvHook = uses.recordLookup
		return
	}
	m := &mounts{private: private, hostPaths: map[string]string{serviceAccount: private}, hidden: hiddenFiles()}
	m.install(p.policy, m.recordedPath)
	network.InstallForInit()
	signalHook = p.signal
	if p.policy != programsOnHost { // a program on the host would reach the template's folder
		self.AfterFork = p.afterFork
	}
	names, known := os.LookupEnv(envPodNames)
	if !known { // the process will re-execute itself, which the guard would take for its end
		p.guard.Do(func() {})
		return
	}
	own := strings.Split(names, "=")
	getenvHook = func(name string) {
		if !strings.HasPrefix(name, "VMREPLAY_") {
			tracing.RecordRead(protocol.Read{Source: protocol.ReadVariable, Name: name})
		}
		if !slices.Contains(own, name) {
			uses.record("variable", name)
		}
	}
}

// install makes package os and the started programs use these files. policy is the value of envPrograms.
func (m *mounts) install(policy string, hostPath func(use int, name string) string) {
	m.sharesHost = policy == programsOnHost
	podFiles = m
	pathUseHook = func(use int, name string) string {
		there := hostPath(use, name)
		if at, _ := syscall.Getwd(); !filepath.IsAbs(name) && there == filepath.Join(at, name) {
			return name // errors keep the name that the program gave
		}
		return there
	}
}

// copiesOfHost returns the files of a binding or a suite: those of the host, with the copies in a folder.
func copiesOfHost(private string) *mounts {
	if resolved, err := filepath.EvalSymlinks(private); err == nil {
		private = resolved
	}
	return &mounts{private: private, followsHostLinks: true}
}

func hiddenFiles() []string {
	return strings.FieldsFunc(os.Getenv(envHidden), func(r rune) bool { return r == '\n' })
}

// A useLog records what the program uses of the host, as empty files named "KIND NAME" in a
// directory that all children share. Unlike a report at the end of the run, that survives a crash.
type useLog struct {
	folder string
	mu     sync.Mutex
	seen   map[string]bool
}

func (l *useLog) record(kind, name string) {
	key := kind + " " + name
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.folder != "" && !l.seen[key] {
		l.seen[key] = true
		l.create(kind, name)
	}
}

// recordLookup tells the command to mask a variable that a binding reads. It takes no lock and fills no map, because either
// could change the run.
func (l *useLog) recordLookup(name string) { l.create("lookup", name) }

func (l *useLog) create(kind, name string) {
	if l.folder == "" {
		return
	}
	// Package os would redirect the write. A failure does not change the run.
	file := kind + " " + strings.ReplaceAll(name, "/", "\x1f")
	if fd, err := syscall.Open(filepath.Join(l.folder, file), syscall.O_CREAT|syscall.O_RDONLY|syscall.O_CLOEXEC, 0o600); err == nil {
		syscall.Close(fd)
	}
}

// recordRefusal tells the command that a program has not started, because the system cannot isolate it.
func (l *useLog) recordRefusal(program string, why error) {
	if l.folder == "" {
		return
	}
	// The rename keeps the command from reading half a text. After a failure, the operator still gets its error.
	draft := filepath.Join(l.folder, "draft"+strconv.Itoa(os.Getpid()))
	if hostfile.Write(draft, program+"\n"+why.Error()) == nil {
		_ = syscall.Rename(draft, filepath.Join(l.folder, refusalFile))
	}
}
